package encrypted

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"
)

func TestListPublicGivesKeysThatEncryptTogether(t *testing.T) {
	classic, classicErr := age.GenerateX25519Identity()
	hybrid, hybridErr := age.GenerateHybridIdentity()
	if err := errors.Join(classicErr, hybridErr); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		private []string
		want    string
	}{
		{"a post-quantum key", []string{hybrid.String()}, hybrid.Recipient().String()},
		{"keys of both kinds", []string{hybrid.String(), classic.String()}, classic.Recipient().String()},
	} {
		var o Options
		for _, text := range c.private {
			path := filepath.Join(t.TempDir(), "key")
			if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			o.Files = append(o.Files, path)
		}
		list, _ := NewKeys(o).ListPublic(false)
		recipients, err := parseRecipients(".recipients", list)
		if err == nil {
			_, err = Encrypt([]byte("text"), recipients)
		}
		if list != c.want+"\n" || err != nil {
			t.Errorf("%s: got %.40q, %v", c.name, list, err)
		}
	}
}
