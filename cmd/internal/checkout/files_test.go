package checkout

import (
	"strings"
	"testing"
)

func TestCandidatesOfAPattern(t *testing.T) {
	const all = ".x/a lib src-old/a.c src.c src/a.c src/ab/c.c src/b.c src2/a.c"
	var files []*file
	for name := range strings.FieldsSeq(all) {
		files = append(files, &file{name: name})
	}
	for _, c := range []struct{ base, rest, want string }{
		{".", "", all},
		{".", "**/*.c", all},
		{".x", "*", ".x/a"},
		{"src", "", "src/a.c src/ab/c.c src/b.c"},
		{"src", "a*/**", "src/a.c src/ab/c.c"},
		{"src.c", "", "src.c"},
		{"lib/in/submodule", "*.c", "lib"},
		{"missing", "*", ""},
	} {
		var names []string
		for _, f := range (inputPattern{base: c.base, rest: c.rest}).listCandidates(files) {
			names = append(names, f.name)
		}
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s/%s: got %q, want %q", c.base, c.rest, got, c.want)
		}
	}
}
