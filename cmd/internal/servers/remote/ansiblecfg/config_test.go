package ansiblecfg

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestSyntaxIsThatOfAnsible(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"[defaults]\nremote_user = ana":                      "ana",
		"\ufeff[defaults] x\r\n  Remote_User: 'ana' ; x\r\n": "ana",
		"[defaults]\nremote_user = ana # x":                  "ana # x",
		"[defaults]\nremote_user =\n# x\n\n  ana":            "ana",
		"[defaults]\nforks = 1\n remote_user = ana":          "",
		"[DEFAULT]\nremote_user = ana\n[defaults]":           "ana",
		"[default]\nremote_user = ana":                       "",
		"remote_user = ana":                                  "ansible.cfg:1:1: this line comes before the first section",
		"# a\r[defaults]\r":                                  "ansible.cfg:1:1: a line ends with a carriage return",
		"[defaults]\nremote_user":                            "ansible.cfg:2:1: this line is neither a section nor a setting",
		"[defaults]\na=1\nA=2":                               "ansible.cfg:3:1: a is already set in line 2",
		"[defaults]\nhash_behaviour=merge # x":               "ansible.cfg:2:1: hash_behaviour: want replace or merge",
	} {
		write(t, "ansible.cfg", text)
		c, err := Read("ansible.cfg")
		if got := c.Login["ansible_user"].Text; err == nil && got != want || err != nil && (want == "" || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestPathsStartAtTheFile(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("HOME", "/home/ana")
	t.Setenv("STAGE", "live")
	write(t, "site/ansible.cfg", "[defaults]\ninventory = ./a, ${STAGE}/\nvault_password_file = ~/pass\nvault_identity_list = dev@$NO_SUCH, 'b@prompt', c\n")
	c, err := Find("settle.yaml", []string{"site/hosts"})
	got := slices.Concat(c.Inventory, c.VaultIdentities, []string{c.VaultPasswordFile})
	if want := []string{"site/a", "site/live", "dev@site/$NO_SUCH", "b@prompt", "site/c", "/home/ana/pass"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
