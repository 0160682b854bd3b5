package shell

import (
	"strings"
	"testing"
)

func TestChooseOptions(t *testing.T) {
	t.Parallel()
	none, errexit, pipefail, both := Options{}, Options{Errexit: true}, Options{Pipefail: true}, Options{Errexit: true, Pipefail: true}
	for text, want := range map[string]Options{
		"make":                               none,
		"cd build && make || exit":           none,
		"cd build; make":                     errexit,
		"for f in *; do gzip $f; done":       errexit,
		". ./steps":                          errexit,
		"if then":                            errexit,
		strings.Repeat("(", maxDepth+1):      errexit,
		"f() { f; f; }; f":                   errexit,
		"cd build; make || exit $?":          errexit,
		"cd build; make; exit $?":            errexit,
		"cd build; make || status=$?; clean": errexit,
		"cd build; echo '$? set +e'":         errexit,
		"serve & echo $! >pid; probe":        errexit,

		"dump | gzip >f":                              pipefail,
		"dump | wc -l":                                pipefail,
		"dump | gzip >f && mv f g":                    pipefail,
		"dump | gzip >f || { echo no; exit 1; }":      both,
		"dump 'use pipefail' | grep -v x | gzip":      pipefail,
		"dump | sed 's/a/q/' | awk '{ print }'":       pipefail,
		"v=$(dump | sort)":                            pipefail,
		`dump "$(a; b)" | gzip`:                       pipefail,
		"set -e; dump | gzip":                         pipefail,
		"find . | while read f; do rm $f; done":       both,
		"save() { dump | gzip; }; trap save EXIT":     both,
		`v=$(echo "$x" | cut -f 1); dump | gzip`:      both,
		`echo "$(ls | head -1)"; dump | gzip`:         both,
		"ls | head -1 || true; dump | gzip":           both,
		"v=$(ls | head -1) || true; dump | gzip":      both,
		"if a | b; then c; fi":                        none,
		"! a | grep x":                                none,
		"a | b || echo default":                       none,
		"f() { a | b; }; while f; do c; done":         errexit,
		"yes | a | b":                                 none,
		"echo y | install":                            none,
		"cat <<E | install\ny\nE":                     none,
		"a | sudo -n /usr/bin/head -1 | b":            none,
		"a | { read first; }":                         none,
		"a | grep -im1 x | b":                         none,
		"a | sed 3q":                                  none,
		"a | awk '/x/ { exit }'":                      none,
		"a | while read x; do break; done":            errexit,
		"grep x f | wc -l":                            none,
		"status | grep inactive":                      none,
		"pgrep x | sort | wc -l":                      none,
		"(crontab -l; echo job) | crontab -":          none,
		`f() { a; b; }; echo "$(f)"`:                  none,
		"for n in 1 2; do a; b; done & wait":          none,
		"a; if [ $? != 0 ]; then b; exit 1; fi":       none,
		"a; s=$?; echo $s; exit $s":                   none,
		"cd x || exit; a; echo $?":                    none,
		"check() { [ $? = 0 ] || b; }; a; check":      none,
		"a | b; echo ${PIPESTATUS[0]}":                none,
		"set +e; a; b | c; echo $?":                   none,
		"set +o errexit; a; b":                        none,
		"set -eu; a; v=$(b; c); d":                    none,
		"#!/bin/sh -e\na; v=$(b; c); d":               none,
		"set -o pipefail; a | head -1; dump | gzip":   errexit,
		"set +o pipefail; a | head -1; dump | gzip":   errexit,
		"set -e; set +e; a; s=$?; set -e; dump | zip": pipefail,

		// The text's own `set` counts from its place on.
		"cd build; rm *.c; set +e; a; s=$?; set -e": errexit,
		"dump | gzip || exit 1; set +e; a":          pipefail,
		"if a; then set -e; fi; cd build; rm *.c":   errexit,
		"f() { set +e; a; }; trap f EXIT; a | b":    pipefail,
		"cd build; set +e; a; b":                    errexit,
		"(set +e; a; b); cd build; rm *.c":          errexit,
		"f() { a; echo $?; }; set +e; f":            none,
		"dump | gzip; set +o pipefail; a | head -1": both,

		// A test for the failure of a pipe keeps pipefail.
		"! dump | gzip && exit 1":                           pipefail,
		"if ! dump | gzip; then die no; fi":                 pipefail,
		"if ! dump | gzip; then false; fi":                  pipefail,
		"if a && ! dump | gzip; then return 1; fi":          pipefail,
		"dump | gzip || die no":                             pipefail,
		"dump | gzip || { rm f; false; }":                   both,
		"make | tee log || s=$?":                            pipefail,
		"if ! dump | gzip; then exit 1; fi":                 pipefail,
		"if dump | gzip; then a; else exit 1; fi":           pipefail,
		"die() { exit 1; }; if a | b; then c; else die; fi": both,

		// So does any other negated pipe.
		"if ! dump | gzip; then echo failed; else rm f; fi": pipefail,
		"if ! dump | gzip; then ok=0; fi":                   pipefail,
		"if ! dump | grep -v x | gzip; then exit $rc; fi":   pipefail,
		"test -d . && ! dump | gzip && exit 1; rm f":        both,
		"if ! diff a b | tee log; then exit 1; fi":          pipefail,
		"while ! a | b; do c; done":                         both,

		// A negated comparison or search only selects a branch.
		"if ! grep -v '^#' list | cmp -s - cur; then touch restarted; fi": none,
		"if ! diff a b | grep -v '^[0-9]'; then a; fi":                    none,
		"same() { a | cmp - b; }; if ! same; then c; fi":                  errexit,
		"if ! a | grep -q x; then exit 1; fi":                             none,

		// A list as a writer keeps -e if pipefail reports its failure.
		"(cd build; rm *.c) 2>&1 | tee log":                 both,
		"{ make; echo done; } | tee log":                    both,
		"for f in a b; do dump $f; done | gzip":             both,
		"f() { a; b; }; f | gzip":                           both,
		"f() { crontab -l; echo job; }; f | crontab -":      none,
		"(crontab -l | grep -v job; echo job) | crontab -":  none,
		"(sudo -u a crontab -l; echo job) | sudo crontab -": none,
		"(cat keys; echo key) | sort -u":                    none,
		"(cat keys; echo key) | tee all":                    both,
		"(dump; echo end) | gzip":                           both,
		"{ echo BEGIN; dump | cat; echo COMMIT; } | psql":   both,
		"(a; b) | head -1":                                  none,
		"set -o pipefail; (a; b) | c":                       errexit,
		"set +o pipefail; (a; b) | c":                       none,

		"dump | grep -v '^--' >f":               pipefail,
		"status | grep a | grep -v b":           none,
		"echo deb | sudo tee list; dump | gzip": both,
		`echo "$KEY" | base64 -d >key; a | b`:   both,

		// These && lists and tested lists hide no failure.
		"cd build && make || exit 1; a":              errexit,
		"cd build && make || true; a":                errexit,
		"(cd build && make); a":                      errexit,
		"v=$(cd build && pwd); a":                    errexit,
		"f() { cd build && make; }; f; a":            errexit,
		"command -v a && a; b":                       errexit,
		"systemctl is-active a && b; c":              errexit,
		"dpkg -s a >/dev/null && b; c":               errexit,
		"a | grep -q x && b; c":                      errexit,
		"[ -f a ] && grep -q x a && b; c":            errexit,
		"{ [ -f a ] || [[ -f b ]]; } && b; c":        errexit,
		"systemctl -q is-active a && b; c":           errexit,
		"git -C . diff --quiet && exit 0; b":         errexit,
		"for n in 1 2; do pg_isready && break; done": errexit,
		"a || test -d . && b; c":                     errexit,
		"V=1 && b; c":                                errexit,
		"set +e; cd build && make; a":                none,
		"for n in 1 2; do a && break || true; done":  errexit,
		"set -e; rm -rf dist && mkdir dist; a":       none,
		"! a && b; c":                                errexit,
		"echo a && b; c":                             errexit,
		"(cd build || exit 1; make) || a":            errexit,
		"set +e; (cd build; make) || a":              none,
	} {
		if got, conflict := ChooseOptions(text, []int{0}); got != want || conflict != nil {
			t.Errorf("ChooseOptions(%.80q) = %+v, %+v; want %+v", text, got, conflict, want)
		}
	}
}

func TestFindConflict(t *testing.T) {
	t.Parallel()
	codes := []int{0, 3}
	for _, tt := range []struct {
		text    string
		returns []int
		want    Conflict // the zero value if the text has none
	}{
		{"cd build\nrm *.c\necho $?", nil, Conflict{Exception{ReadsStatus, 3}, false, 1, "cd"}},
		{"cd build; a; echo $PIPESTATUS", nil, Conflict{Exception{ReadsStatus, 1}, false, 1, "cd"}},
		{"set -- -e; cd build; a; echo $?", nil, Conflict{Exception{ReadsStatus, 1}, false, 1, "cd"}},
		{"f() { cd build; rm *.c; }\nf; echo $?", nil, Conflict{Exception{ReadsStatus, 2}, false, 1, "cd"}},
		{"v=`a; b`\ncd build\nrm *.c", nil, Conflict{Exception{RunsList, 1}, false, 2, "cd"}},
		{"v=$(date)\nwhile a; do b; done &\nc", nil, Conflict{Exception{RunsList, 2}, false, 1, "date"}},
		{"cd build; rm *.c", codes, Conflict{Exception{AcceptsCodes, 0}, false, 1, "cd"}},
		{"echo a >f; exit 3", codes, Conflict{Exception{AcceptsCodes, 0}, false, 1, "echo"}},
		{"for f in *; do gzip $f; done", codes, Conflict{Exception{AcceptsCodes, 0}, false, 1, "gzip"}},
		{"set -e; dump | gzip", codes, Conflict{Exception{AcceptsCodes, 0}, true, 1, "dump"}},
		{"v=$(ls | head -1)\ndump | gzip", nil, Conflict{Exception{StopsReading, 1}, true, 2, "dump"}},
		{"if a | b; then dump | gzip; fi", nil, Conflict{Exception{TestsPipe, 1}, true, 1, "dump"}},
		{"echo y | a && dump | gzip", nil, Conflict{Exception{FeedsAnswer, 1}, true, 1, "dump"}},
		{"ls | wc -l; dump | gzip", nil, Conflict{Exception{Searches, 1}, true, 1, "dump"}},
		{"(cat a; echo b) | c && dump | gzip", nil, Conflict{Exception{PipesList, 1}, true, 1, "dump"}},
		{"dump | gzip; s=$?; exit $s", nil, Conflict{Exception{ReadsStatus, 1}, true, 1, "dump"}},
		{"cd build\nv=$(a; b)\nset -e\nc", nil, Conflict{Exception{RunsList, 2}, false, 1, "cd"}},
		{"(set -e; a); cd build; b; echo $?", nil, Conflict{Exception{ReadsStatus, 1}, false, 1, "cd"}},
		{"dump | gzip; a | head -1; set -o pipefail", nil, Conflict{Exception{StopsReading, 1}, true, 1, "dump"}},
		{"echo a | sed 1q; dump | gzip", nil, Conflict{Exception{FeedsAnswer, 1}, true, 1, "dump"}},
		{"a\ncd build && touch x\nrm *.c", nil, Conflict{Exception{PrecedesAnd, 2}, false, 2, "cd"}},
		{"dump | gzip >t && mv t f\ndeploy", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "dump"}},
		{"echo a && make && b; c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "echo"}},
		{"for d in a b; do cd $d && make; done", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"cd build && make >/dev/null && touch ok\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"cd build && ls && make\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"cd build && V=1\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"[ -d src ] && cd build && make\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "["}},
		{"tar cf b.tar src 2>/dev/null && touch saved\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "tar"}},
		{"set -eu; cd build && make\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"set -euo pipefail; a | b && c\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "a"}},
		{"make status && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "make"}},
		{"command make && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "make"}},
		{"v=$(a) && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "a"}},
		{"f() { a; }; f && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "f"}},
		{"(cd build) && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "cd"}},
		{"a | grep -v x && b\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "a"}},
		{"test -d x || test -d . && cd build && make\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "test"}},
		{"a && exit\nrm -f *.c", nil, Conflict{Exception{PrecedesAnd, 1}, false, 1, "a"}},
		{"! grep -r TODO src\necho clean", nil, Conflict{Exception{IsNegated, 1}, false, 1, "grep"}},
		{"set -e\n! grep -r TODO src\necho clean", nil, Conflict{Exception{IsNegated, 2}, false, 2, "grep"}},
		{"for f in a b; do ! grep TODO $f; done", nil, Conflict{Exception{IsNegated, 1}, false, 1, "grep"}},
		{"(cd build; rm *.c) || exit 1", nil, Conflict{Exception{InTestedList, 1}, false, 1, "cd"}},
		{"set -e; { cd build; rm *.c; } || true", nil, Conflict{Exception{InTestedList, 1}, false, 1, "cd"}},
		{"f() {\ncd build; rm *.c; }\nif f; then a; fi", nil, Conflict{Exception{InTestedList, 2}, false, 2, "cd"}},
		{"! grep x a || exit 1\nif ! b; then c; fi\n! grep y a", nil, Conflict{}},
		{"set +e\n! a\nb", nil, Conflict{}},
		{"cd build || exit 1; echo start >&2; diff a b", codes, Conflict{}},
		{"if a; then b; exit 1; fi; c", codes, Conflict{}},
		{"set -e; cd build; diff a b", codes, Conflict{}},
		{"set -o pipefail; dump | gzip", codes, Conflict{}},
		{"a | grep x", codes, Conflict{}},
	} {
		var got Conflict
		if conflict := FindConflict(tt.text, tt.returns); conflict != nil {
			got = *conflict
		}
		if got != tt.want {
			t.Errorf("FindConflict(%q, %v) = %+v, want %+v", tt.text, tt.returns, got, tt.want)
		}
	}
}
