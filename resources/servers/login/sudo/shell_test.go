package sudo

import (
	"fmt"
	"testing"
)

func TestWhichUsersShareTheirRules(t *testing.T) {
	const usual = "%wheel ALL=(ALL) ALL\n@includedir /etc/sudoers.d\n"
	for _, c := range []struct {
		name, rules    string
		hasOtherSource bool
		want           string
	}{
		{"only the groups that a rule has count", usual, false, "%wheel"},
		{"a rule names the user", usual + "ana ALL=ALL\n", false, "ana"},
		{"a rule names the user in another case", usual + "ANA ALL=ALL\n", false, "ana"},
		{"a rule names the user by number", usual + "#1000 ALL=ALL\n", false, "ana"},
		{"a comment names no user", usual + "# ana has left\n", false, "%wheel"},
		{"another file is included", usual + "#include /etc/more\n", false, "ana"},
		{"a rule has a netgroup", usual + "+ops ALL=ALL\n", false, "ana"},
		{"a rule has a group by number", usual + "%#27 ALL=ALL\n", false, "ana"},
		{"a rule has an escaped name", usual + `\x61na ALL=ALL`, false, "ana"},
		{"a directory service has rules", usual, true, "ana"},
	} {
		rules := parseRules(c.rules, func() bool { return c.hasOtherSource })
		if got := rules.Classify("ana", 1000, []string{"staff", "wheel"}); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestWhatAListingSaysOfAShell(t *testing.T) {
	for _, c := range []struct {
		name, defaults, rules string
		allowsAll, asks       string // the two results of AllowsAll and of AsksForPassword
		mayBeFree             bool
	}{
		{"all commands with a password", "env_reset", "(ALL : ALL) ALL", "true false", "true false", false},
		{"all commands without one", "env_reset", "(root) NOPASSWD: ALL", "true true", "false false", true},
		{"a later rule asks again", "env_reset", "(ALL) NOPASSWD: ALL\n    (ALL) ALL", "true false", "true false", true},
		{"a later rule takes the shell", "env_reset", "(ALL) ALL\n    (ALL) !/bin/sh", "false false", "true false", false},
		{"all commands as another user", "env_reset", "(postgres) ALL", "false false", "true false", false},
		{"a free shell on a broken line", "env_reset", "(root) NOPASSWD:\n        /bin/bash", "false false", "false false", true},
		{"a free program that is no shell", "env_reset", "(root) NOPASSWD: /bin/sha1sum\n    (ALL) ALL", "true false", "true false", false},
		{"the password of root", "rootpw", "(ALL) ALL", "true false", "true true", false},
		{"no authentication", "!authenticate", "(ALL) ALL", "true false", "false false", false},
	} {
		l := Listing("Matching Defaults entries for ana on h:\n    " + c.defaults + "\n\nUser ana may run the following commands on h:\n    " + c.rules + "\n")
		allowsAll, asks, mayBeFree := fmt.Sprint(l.AllowsAll()), fmt.Sprint(l.AsksForPassword()), l.MayGiveFreeShell()
		if allowsAll != c.allowsAll || asks != c.asks || mayBeFree != c.mayBeFree {
			t.Errorf("%s: got %s, %s, %t; want %s, %s, %t", c.name, allowsAll, asks, mayBeFree, c.allowsAll, c.asks, c.mayBeFree)
		}
	}
}
