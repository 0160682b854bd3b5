package passwd

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheLastRuleForAllCommandsDecides(t *testing.T) {
	const head = "Matching Defaults entries for ana on h:\n    env_reset\n\nUser ana may run the following commands on h:\n"
	for output, want := range map[string]Grant{
		"": GrantUnknown,
		"User ana is not allowed to run sudo on h.\n":                  GrantNone,
		head + "    (ALL : ALL) ALL\n":                                 GrantWithPassword,
		head + "    (ALL : ALL) ALL\n    (ALL) NOPASSWD: ALL\n":        GrantWithoutPassword,
		head + "    (ALL) NOPASSWD: ALL\n    (ALL : ALL) ALL\n":        GrantWithPassword,
		head + "    (ALL) ALL\n    (root) NOPASSWD: /usr/bin/id\n":     GrantWithPassword,
		head + "    (root) NOPASSWD: /usr/bin/settle\n":                GrantWithoutPassword,
		"Defaults:\n    env_reset, targetpw\n" + head + " (ALL) ALL\n": GrantWithoutPassword,
	} {
		if got := ParseGrant(output); got != want {
			t.Errorf("%q: got %d, want %d", output, got, want)
		}
	}
}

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
	s := judgeSSHD(readSSHD(filepath.Join(dir, "config"), dir), "ana", nil)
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
		s := judgeSSHD(readSSHD(file, ""), "ana", []string{"ana", "sftp"})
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
		settings := []sshdSetting{{key: strings.ToLower(key), words: strings.Fields(words)}}
		if got := judgeSSHD(resolveHosts(settings, "192.0.2.1"), "ana", nil).Excludes; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestAUserKeepsTheFormerAddresses(t *testing.T) {
	read := func(text string) *reach {
		words := strings.Fields(text)
		return &reach{Access: &Access{settings: []sshdSetting{{key: words[0] + "users", words: words[1:]}}}, user: "ana", keys: []string{"*"}}
	}
	for change, want := range map[string]bool{
		"allow ana > allow ana@10.*":                false,
		"allow ana > allow ana@10.0.0.x":            false,
		"allow ana > deny *@10.0.0.1":               false,
		"allow ana@10.0.0.0/8 > allow ana@10.0.*":   false,
		"allow ana@10.0.0.1,::1 > allow ana@::1":    false,
		"allow ana@10.0.0.* > allow *@10.0.0.0/24":  true,
		"allow ana@10.0.0.0/24 > allow ana":         true,
		"allow ana@a.example > allow ana@*.example": true,
		"allow ana@*,!10.* > deny ana@10.0.0.1":     true,
		"allow ana ben > allow ana ben@10.0.0.1":    true,
	} {
		before, after, _ := strings.Cut(change, ">")
		if read(after).Keeps(read(before).ListSources()) != want {
			t.Errorf("%s: want %v", change, want)
		}
	}
}
