package sshkeys_test

import (
	"fmt"
	"testing"

	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

func TestWhichKeysAnAccountGains(t *testing.T) {
	const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX"
	const fingerprint = "SHA256:GGngvyD47A77mP6iKiWONHTh8hk1snN7c5YlnlQsdng"
	for _, c := range []struct{ situation, present, next, want string }{
		{"a key with options and a comment", "", `from="a b" ` + key + " old laptop\n", "ana " + fingerprint + " old laptop;"},
		{"a key that stands twice", "", key + "\n" + key + " again", "ana " + fingerprint + " ;"},
		{"a key that only gets another comment", key + " a", key + " b", ""},
		{"a key that loses its options", "restrict " + key, key, "ana " + fingerprint + " ;"},
		{"a key with other options", `from="a" ` + key, `from="a,b" ` + key, "ana " + fingerprint + " ;"},
		{"a key that keeps its options", "restrict " + key + " a", "restrict " + key + " b", ""},
		{"a key that gets options", key, "restrict " + key, ""},
		{"a key that goes", key, "", ""},
		{"lines that are no keys", "", "# " + key + "\nsome text", ""},
	} {
		got := ""
		for _, r := range sshkeys.ListReentries("ana", c.present, c.next) {
			got += fmt.Sprintf("%s %s %s;", r.Account, r.Key, r.Comment)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}
