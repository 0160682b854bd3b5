package resolve

import (
	"strings"
	"testing"
)

func TestFindCommonPattern(t *testing.T) {
	for paths, want := range map[string]string{
		"a.o":                   "",
		"a.o b.o":               "*.o",
		"a.b.min.js c.min.js":   "*.min.js",
		"out/a/x.o out/b.o":     "out/**/*.o",
		"/out/a.o /out/sub/b.o": "/out/**/*.o",
		"../bin/a ../bin/b.exe": "../bin/**",
		"../a ../b":             "",
		"/a b":                  "",
	} {
		if got := findCommonPattern(strings.Fields(paths)); got != want {
			t.Errorf("%s: got %q, want %q", paths, got, want)
		}
	}
}
