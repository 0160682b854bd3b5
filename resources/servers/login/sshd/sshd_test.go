package sshd

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheFirstSettingOfSSHDCounts(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"config": "Include *.conf\r\n#StrictModes yes\r\nstrictmodes=no\r\nAuthorizedKeysFile none\r\n",
		"a.conf": "AuthorizedKeysFile\t.ssh/keys \"/etc/keys/%u\" # two\nMatch Address 192.0.2.1\n  AuthorizedKeysFile none\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := Read(filepath.Join(dir, "config"), dir).Judge("ana", nil)
	if got := s.KeyFilesOf("ana", "/home/ana", 1); s.StrictModes || !s.Varies || !slices.Equal(got, []string{"/home/ana/.ssh/keys", "/etc/keys/ana"}) {
		t.Errorf("got %+v, %q", s, got)
	}
}

func TestTheSettingsOfSSHDDependOnTheUser(t *testing.T) {
	const usual = ".ssh/authorized_keys"
	for text, want := range map[string]string{
		"AllowUsers root": "AllowUsers",
		"AllowUsers root\nAllowUsers a?a@192.0.2.*":                usual,
		"AllowUsers root\nMatch Address 192.0.2.1\nAllowUsers ana": usual,
		"DenyUsers ana@192.0.2.1":                                  usual,
		"DenyUsers a*":                                             "DenyUsers",
		"AllowGroups admins":                                       "AllowGroups",
		"AllowGroups admins sftp":                                  usual,
		"DenyGroups sftp":                                          "DenyGroups",
		"AuthorizedKeysFile a\nMatch Group web,sftp\nAuthorizedKeysFile b":    "b",
		"AuthorizedKeysFile a\nMatch User *,!ana\nAuthorizedKeysFile b":       "a",
		"Match User ben Group sftp\nDenyUsers *\nMatch all\nAllowGroups sftp": usual,
	} {
		file := filepath.Join(t.TempDir(), "config")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s := Read(file, "").Judge("ana", []string{"ana", "sftp"})
		if got := cmp.Or(s.Excludes, s.KeyFiles[0]); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestTheListsOfUsersDependOnTheClient(t *testing.T) {
	for text, want := range map[string]string{
		"AllowUsers ana@192.0.2.*":                 "",
		"AllowUsers ana@198.51.100.1,192.0.2.0/24": "",
		"AllowUsers ana@*.example.org":             "",
		"AllowUsers ana@192.0.2.10 ben@192.0.2.1":  "AllowUsers",
		"AllowUsers ana@2001:db8::/32":             "AllowUsers",
		"DenyUsers *@192.0.2.1":                    "DenyUsers",
		"DenyUsers ana@198.51.100.0/24":            "",
	} {
		key, words, _ := strings.Cut(text, " ")
		settings := Config{{Key: strings.ToLower(key), words: strings.Fields(words)}}
		if got := settings.ResolveClient("192.0.2.1").Judge("ana", nil).Excludes; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
