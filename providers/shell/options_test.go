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
		"dump | gzip >f && mv f g":                    pipefail,
		"dump | gzip >f || { echo no; exit 1; }":      both,
		"dump 'use pipefail' | grep -v x | gzip":      pipefail,
		"dump | sed 's/a/q/' | awk '{ print }'":       pipefail,
		"v=$(dump | sort)":                            pipefail,
		`dump "$(a; b)" | gzip`:                       pipefail,
		"set -e; dump | gzip":                         both,
		"find . | while read f; do rm $f; done":       both,
		"save() { dump | gzip; }; trap save EXIT":     both,
		`v=$(echo "$x" | cut -f 1); dump | gzip`:      both,
		`echo "$(ls | head -1)"; dump | gzip`:         both,
		"ls | head -1 || true; dump | gzip":           both,
		"v=$(ls | head -1) || true; dump | gzip":      both,
		"if a | b; then c; fi":                        none,
		"! a | b":                                     none,
		"a | b || fallback":                           none,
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
		{"a | wc -l; dump | gzip", nil, Conflict{Exception{Searches, 1}, true, 1, "dump"}},
		{"(a; b) | c && dump | gzip", nil, Conflict{Exception{PipesList, 1}, true, 1, "dump"}},
		{"dump | gzip; s=$?; exit $s", nil, Conflict{Exception{ReadsStatus, 1}, true, 1, "dump"}},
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
