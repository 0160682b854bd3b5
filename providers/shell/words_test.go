package shell

import "testing"

func TestUsesArguments(t *testing.T) {
	for text, want := range map[string]bool{
		`go test "$@" ./...`:                        true,
		`for name in "$@"; do echo "$name"; done`:   true,
		`echo "$(cat "$@")"`:                        true,
		`f() { echo "$@"; }; f "$@"`:                true,
		`[ $# -gt 0 ] || set -- ./...; go vet "$@"`: true,
		`set -- -v "$@"; go test "$@"`:              true,
		`set -eu; go test "$@"`:                     true,
		`go test`:                                   false,
		`go test $@`:                                false,
		`f() { echo "$@"; }; f own`:                 false,
		`sh -c 'echo "$@"' sh own`:                  false,
		`true # "$@"`:                               false,
		`set -- *.go; wc "$@"`:                      false,
		`set a b; wc "$@"`:                          false,
		`if "$@"`:                                   false,
	} {
		if got := UsesArguments(text); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
