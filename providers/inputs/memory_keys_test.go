package inputs

import "testing"

func TestStoredKeysAreReadWithoutCredentials(t *testing.T) {
	for key, want := range map[string]string{
		"exec#a db://u:p@h":                        "exec#a db://***@h",
		"exec#a db://h?password=p" + outputsSuffix: "exec#a db://h?password=***" + outputsSuffix,
	} {
		if got := migrateKey(key); got != want {
			t.Errorf("%q becomes %q", key, got)
		}
	}
}
