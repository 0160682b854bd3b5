package shell

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

var acceptsCodes = Rule{ChecksPipes: true, Stops: true, Returns: []int{0, 3}}

func TestFindConflict(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		text string
		rule Rule
		want Conflict
	}{
		{"a\ncd build && touch x\nrm *.c", stops, Conflict{PrecedesAnd, 2, "cd", true}},
		{"[ -d src ] && cd build && make\nb", stops, Conflict{PrecedesAnd, 1, "[", true}},
		{"for d in a b; do cd $d && make; done", stops, Conflict{PrecedesAnd, 1, "cd", true}},
		{"ls | while read d; do cd $d && make; done", stops, Conflict{PrecedesAnd, 1, "cd", true}},
		{"set -eu; cd build && make\nb", stops, Conflict{PrecedesAnd, 1, "cd", true}},
		{"cd build && make\nset +e", stops, Conflict{PrecedesAnd, 1, "cd", true}},
		{"dump | gzip >t && mv t f\ndeploy", stops, Conflict{PrecedesAnd, 1, "dump", false}},
		{"set -euo pipefail; a | b && c\nd", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"echo a && make && b; c", stops, Conflict{PrecedesAnd, 1, "echo", false}},
		{"command make && b; c", stops, Conflict{PrecedesAnd, 1, "make", false}},
		{"v=$(a) && b; c", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"(cd build) && b; c", stops, Conflict{PrecedesAnd, 1, "cd", false}},
		{"a | grep -v x && b; c", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"{ a && b; }; c", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"f() { a && b; c; }", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"(a && b; c) & wait", stops, Conflict{PrecedesAnd, 1, "a", false}},
		{"set -e\n! grep -r TODO src\necho clean", stops, Conflict{IsNegated, 2, "grep", false}},
		{"for f in a b; do ! grep TODO $f; done", stops, Conflict{IsNegated, 1, "grep", false}},
		{"(a; b); echo $?", stops, Conflict{IsInsideRead, 1, "a", false}},
		{"{ a; b; } | tee log; echo ${PIPESTATUS[0]}", stops, Conflict{IsInsideRead, 1, "a", false}},
		{"main() { f; main; }\nf() { a; b; }\nmain; s=$?", stops, Conflict{IsInsideRead, 1, "f", false}},
		{"main() { f; }\nf() { a; b; }\nmain; s=$?", stops, Conflict{IsInsideRead, 2, "a", false}},
		{"step() { \"$@\"; s=$?; }\nf() { a | b; c; }\nstep f", stops, Conflict{IsInsideRead, 2, "a", false}},
		{"run() { $1; }\nstep() { run $1; s=$?; }\nf() { a; b; }\nstep f", stops, Conflict{IsInsideRead, 3, "a", false}},
		{"cd build; rm *.c", acceptsCodes, Conflict{AcceptsCodes, 1, "cd", false}},
		{"echo a >f; exit 3", acceptsCodes, Conflict{AcceptsCodes, 1, "echo", false}},
		{"dump | gzip; diff a b", acceptsCodes, Conflict{AcceptsCodes, 1, "dump", false}},
		{"for f in *; do gzip $f; done", acceptsCodes, Conflict{AcceptsCodes, 1, "gzip", false}},
		{"UID=$(id -u) docker compose up", stops, Conflict{AssignsReserved, 1, "UID", false}},
		{"a\nexport EUID=" + model.PlaceholderByte, Rule{}, Conflict{AssignsReserved, 2, "EUID", false}},
		{"GROUPS=adm; useradd -G $GROUPS a", stops, Conflict{AssignsReserved, 1, "GROUPS", false}},
		{"for PPID in 1; do a; done", stops, Conflict{AssignsReserved, 1, "PPID", false}},
		{"while read -r NAME UID; do a; done", stops, Conflict{AssignsReserved, 1, "UID", false}},
		{"#!/bin/sh\nUID=1 a | b", stops, Conflict{AssignsReserved, 2, "UID", false}},
	} {
		if got := FindConflict(tt.text, tt.rule); got == nil || *got != tt.want {
			t.Errorf("FindConflict(%q, %+v) = %+v, want %+v", tt.text, tt.rule, got, tt.want)
		}
	}
}

func TestCorrectTextsHaveNoConflict(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"cd build && make", "cd build && make || exit 1; a", "(cd build && make); a", "v=$(cd build && pwd); a",
		"f() { cd build && make; }; f; a", "a && b; echo $?", "a && b; exit", "a && b & c", "if a && b; c; then d; fi",
		"set +e; cd build && make; a", "(cd web; make); s=$?", "f() { a || return; b; }; f; s=$?", "f() { a; b; }; f; exit $?",
		"set +e; f() { a; b; }; f; s=$?", "f() { a; return 1; }; f; s=$?", "f() { f; }; f; s=$?",
		"report() { echo \"$1: $?\"; }; f() { a; b; }; c; report f",
		"f() { a; b; }; v=$(f); s=$?", "set -e; rm -rf dist && mkdir dist; a", "f() { a; b; }; f; c; s=$?",
		"command -v a && a; b", "systemctl -q is-active a && b; c", "git -C . diff --quiet && a; b", "a | grep -q x && b; c",
		"{ [ -f a ] || [[ -f b ]]; } && b; c", "a || test -d . && b; c", "V=1 && b; c", "echo a && b; c", "! a && b; c",
		"for n in 1 2; do curl a && break; done", "while :; do curl a && { echo up; break; }; done",
		"die() { echo no; exit 1; }; a && die; b",
		"! grep x a || exit 1\nif ! b; then c; fi\n! grep y a", "set +e\n! a\nb",
		"env UID=$(id -u) docker compose up", "export UID; echo $UID", "docker build --build-arg UID=1 .", "PUID=1 a",
		"#!/bin/sh\nUID=1 a", "unset GROUPS; GROUPS=adm",
	} {
		if got := FindConflict(text, stops); got != nil {
			t.Errorf("FindConflict(%q) = %+v", text, got)
		}
	}
	for _, text := range []string{
		"cd build || exit 1; echo start >&2; diff a b", "if a; then b; exit 1; fi; c", "set -e; cd build; diff a b",
		"dump | gzip", "a; echo $?", "die() { exit 1; }; cd build || die; diff a b",
	} {
		if got := FindConflict(text, acceptsCodes); got != nil {
			t.Errorf("FindConflict(%q) with other codes = %+v", text, got)
		}
	}
}
