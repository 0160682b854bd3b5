package posix

import "testing"

func TestFindUnexpanded(t *testing.T) {
	for line, want := range map[string]Unexpanded{
		"rm -f cache/*":               {"cache/*", true, false},
		"/bin/mkdir -p ~/bin":         {"~/bin", true, false},
		`cp a "$HOME/a"`:              {"$HOME", true, false},
		"cp --target-directory=$D a":  {"$D", true, false},
		`touch "$(date)"`:             {"$(…)", true, false},
		"'ls' ${DIR}":                 {"${DIR}", true, false},
		"/bin/echo $USER":             {"$USER", false, false},
		"find . -name *.c":            {"*.c", false, false},
		"sudo rm *":                   {"*", true, false},
		"env A=1 rm *":                {"*", true, false},
		"sudo -i rm *":                {"*", false, false},
		"mkdir -p out/{a,b}":          {"out/{a,b}", true, true},
		"touch {1..3}":                {"{1..3}", true, true},
		"touch '{a,b}' {} {a}":        {},
		"jq {a,b}":                    {},
		`rm '*' "*" \* '$A' \$A "~" `: {},
		"rm a~ a? [ab] $1 $":          {},
		"ls --hide=*.o":               {},
		"curl https://example.net/*":  {},
		"touch ${{matrix.os}}":        {},
	} {
		if got, ok := FindUnexpanded(line, nil); got != want || ok != (want.Text != "") {
			t.Errorf("%s: got %+v, %v; want %+v", line, got, ok, want)
		}
	}
}
