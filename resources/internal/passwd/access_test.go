package passwd

import (
	"os"
	"path/filepath"
	"slices"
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
		if got := parseGrant(output); got != want {
			t.Errorf("%q: got %d, want %d", output, got, want)
		}
	}
}

func TestTheFirstSettingOfSSHDCounts(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"config": "Include *.conf\r\n#StrictModes yes\r\nstrictmodes=no\r\nAuthorizedKeysFile none\r\n",
		"a.conf": "AuthorizedKeysFile\t.ssh/keys \"/etc/keys/%u\" # two\nMatch User ben\n  AuthorizedKeysFile none\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := readSSHD(filepath.Join(dir, "config"))
	if got := s.KeyFilesOf("ana", "/home/ana", 1); s.StrictModes || !s.Varies || !slices.Equal(got, []string{"/home/ana/.ssh/keys", "/etc/keys/ana"}) {
		t.Errorf("got %+v, %q", s, got)
	}
}
