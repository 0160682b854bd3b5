package sudo

import (
	"fmt"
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
		if got := Listing(output).Grant(); got != want {
			t.Errorf("%q: got %d, want %d", output, got, want)
		}
	}
}

func TestDefaultsOfSudo(t *testing.T) {
	for _, c := range []struct{ general, specific, want string }{
		{"env_reset, rootpw, !targetpw", "", "true true"},
		{"!authenticate", "Defaults>bin, root authenticate", "true false"},
		{"rootpw", "Defaults>root !rootpw    Defaults!/bin/ls !authenticate", "true false"},
		{"env_reset", "Defaults>root-ca rootpw\n    Defaults>ALL !authenticate", "false false"},
	} {
		listing := c.general + "\n\nRunas and Command-specific defaults for ana:\n    " + c.specific
		if got := fmt.Sprint(parseDefaults(listing)); got != c.want {
			t.Errorf("%q: got %s, want %s", listing, got, c.want)
		}
	}
}
