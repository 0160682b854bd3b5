package posix

import "testing"

func TestFindUnexpanded(t *testing.T) {
	for line, want := range map[string]Unexpanded{
		"rm -f cache/*":               {"cache/*", true},
		"/bin/mkdir -p ~/bin":         {"~/bin", true},
		`cp a "$HOME/a"`:              {"$HOME", true},
		"cp --target-directory=$D a":  {"$D", true},
		`touch "$(date)"`:             {"$(…)", true},
		"'ls' ${DIR}":                 {"${DIR}", true},
		"/bin/echo $USER":             {"$USER", false},
		"find . -name *.c":            {"*.c", false},
		"sudo rm *":                   {"*", false},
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
