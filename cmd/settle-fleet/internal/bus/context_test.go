package bus

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestPathsOfAContext(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("HOME", "/home/me")
	t.Setenv("KEYS", "/keys")
	for name, text := range map[string]string{"c.json": `{"url": "a", "creds": "$KEYS/c", "nkey": "~/n", "key": "$KEYS"}`, "$KEYS": ""} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c, err := LoadContext(filepath.Join(dir, "c.json"))
	if err != nil {
		t.Fatal(err)
	}
	if got := c.Credentials(); !slices.Equal(got, []string{"/keys/c", "/home/me/n", filepath.Join(dir, "$KEYS")}) {
		t.Errorf("the files are %q", got)
	}
}
