package shell_test

import (
	"testing"

	"github.com/settle-cm/settle/providers/shell"
)

func TestCallsRead(t *testing.T) {
	for text, want := range map[string]bool{
		`printf 'Which? '; read -r name; rm -r "out/$name"`:   true,
		`echo 'Version?' && IFS= read -r v && tar cf "$v" .`:  true,
		`if read answer; then :; fi`:                          true,
		`v=$(read x; echo "$x")`:                              true,
		`command read x 2>/dev/null 3<file`:                   true,
		`[[ -n $x ]] || read -p '-u or not?' x <&0 || read x`: true,
		`ask() { read -r x; }; ask`:                           true,
		`cat a | sort; read x`:                                true,
		`{ read a; echo "$a"; } | sort | cat`:                 true,
		`{ exec <file; cat; } | cat; read x`:                  true,

		`echo read; cat README # read`:            false,
		`while read -r line; do read -r b; done`:  false,
		`until read x; do :; done`:                false,
		`for i in 1 2; do read x; done`:           false,
		`echo a | { read x; }`:                    false,
		`read x <file`:                            false,
		`read x 0<file`:                           false,
		`read x <<<word`:                          false,
		"read x <<END\nword\nEND":                 false,
		`{ read a; read b; } <file`:               false,
		`exec <file; read x`:                      false,
		`read -ru 3 x`:                            false,
		`read x &`:                                false,
		`ask() { read -r x; }; echo a | ask`:      false,
		`again() { again; }; again; echo already`: false,
		`read (`: false,
	} {
		if got := shell.CallsRead([]string{"/bin/sh", "-c", text}); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}

func TestCallsReadFindsTheTextOfAShell(t *testing.T) {
	for _, c := range []struct {
		argv []string
		want bool
	}{
		{[]string{"/bin/bash", "-euo", "pipefail", "-c", "read x"}, true},
		{[]string{"env", "bash", "-ec", "read x", "name", "word"}, true},
		{[]string{"bash", "-c", "select a in x y; do break; done"}, true},
		{[]string{"bash", "-c", "echo 1 | select a in x y; do break; done"}, false},
		{[]string{"sh", "-c", "echo $1", "sh", "read x"}, false},
		{[]string{"sh", "script", "read x"}, false},
		{[]string{"python3", "-c", "read"}, false},
		{nil, false},
	} {
		if got := shell.CallsRead(c.argv); got != c.want {
			t.Errorf("%q: got %t", c.argv, got)
		}
	}
}
