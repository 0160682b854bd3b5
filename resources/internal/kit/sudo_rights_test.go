package kit

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestWhoGainsASudoRight(t *testing.T) {
	parse := func(text string) (grants []model.Grant) {
		for line := range strings.Lines(text) {
			names, rest := splitSudoRule(strings.Fields(line))
			for _, name := range names {
				grants = append(grants, model.Grant{Program: "sudo", Rule: name + " " + rest + " 440 0 0"})
			}
		}
		return grants
	}
	for _, c := range []struct{ situation, present, next, want string }{
		{"all commands", "ben ALL=(ALL) /bin/ls", "ben ALL=(ALL) ALL", "ben"},
		{"one command instead of all", "ben ALL=(ALL) ALL", "ben ALL = (ALL) /bin/ls", ""},
		{"a further command", "ben ALL=/bin/ls", "ben ALL=/bin/ls, /bin/sh", "ben"},
		{"fewer commands", "ben ALL=/bin/ls, /bin/sh", "ben ALL=/bin/sh", ""},
		{"another target user", "ben ALL=(app) ALL", "ben ALL=(root) ALL", "ben"},
		{"no password", "ben ALL=(ALL) ALL", "ben ALL=(ALL) NOPASSWD: ALL", "ben"},
		{"a password", "ben ALL=(ALL) NOPASSWD: ALL", "ben ALL=(ALL) ALL", ""},
		{"an exception ends", "ben ALL=ALL, !/bin/su", "ben ALL=ALL", "ben"},
		{"a rule with an exception ends", "ben ALL=ALL, !/bin/su", "", ""},
		{"a group", "ana ALL=ALL", "ana, %ops ALL=ALL", "%ops"},
		{"a member of an alias", "User_Alias OPS = ana", "User_Alias OPS = ana, ben", "ben"},
		{"a command of an alias", "Cmnd_Alias APP = /bin/ls", "Cmnd_Alias APP = /bin/ls, /bin/sh", "/bin/sh"},
		{"a general setting", "Defaults umask=027", "Defaults umask=022\n@includedir /etc/sudoers.d", ""},
	} {
		if got := strings.Join(listWidenedSudoRules(parse(c.present), parse(c.next)), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.situation, got, c.want)
		}
	}
}
