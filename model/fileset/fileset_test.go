package fileset_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/fileset"
)

const dir = "/job[1]" // its brackets are no wildcard

func parseSet(list string) *fileset.Set {
	set := &fileset.Set{}
	for item := range strings.FieldsSeq(list) {
		if text, isExcluded := strings.CutPrefix(item, "!"); isExcluded {
			set.Exclude = append(set.Exclude, fileset.Parse(dir, text))
		} else {
			set.Include = append(set.Include, fileset.Parse(dir, text))
		}
	}
	return set
}

func TestContains(t *testing.T) {
	for _, row := range []struct{ list, inside, outside string }{
		{"dist", "dist/a/.b", "dist2/a"},
		{"dist/*", "dist/.a", "dist/a/b"},
		{"pkg/*/dist", "pkg/a/dist/b/c", "pkg/a/src/b"},
		{"!**/*.md dist", "dist/a", "dist/a/b.md"},
		{"dist !**/cache", "dist/cache2/a", "dist/a/cache/b/c"},
		{"dist !dist/*/**", "dist/a", "dist/a/b"},
		{"a.md * !*.md", "a.md", "b.md"},
		{"[id].js", "[id].js", "a.js"},
	} {
		set := parseSet(row.list)
		if !set.Contains(dir+"/"+row.inside, false) || set.Contains(dir+"/"+row.outside, false) {
			t.Errorf("%s must contain %s, and not %s", row.list, row.inside, row.outside)
		}
	}
}

func TestMayOverlap(t *testing.T) {
	for _, row := range []struct {
		outputs, input string
		want           bool
	}{
		{"dist", "dist/a/*.js", true},
		{"dist", "**/*.js", true},
		{"dist", "*.js", false},
		{"dist", "** !dist", false},
		{"dist/**", "src/**", false},
		{"dist/*.js", "dist/a.js", true},
		{"dist/*.js", "dist/a*", true},
		{"dist/a*", "dist/b*", false},
		{"dist/**/*.{js,map}", "dist/**/*.css", false},
		{"{dist/a,b}/*.js", "dist/**", true},
		{"pkg/*/dist", "pkg/a/dist/b", true},
		{"pkg/*/dist", "pkg/*/src/**", false},
		{"dist !dist/*.css", "dist/*.css", false},
		{"dist !dist/*.css", "dist/a.css", false},
		{"dist !dist/*.css", "dist/**/*.css", true},
		{"dist !dist/?.css", "dist/*.css", true},
		{"dist !**/*.css", "dist/**/*.css", false},
	} {
		read := parseSet(row.input)
		if got := parseSet(row.outputs).MayOverlap(&fileset.Input{Pattern: read.Include[0], Exclude: read.Exclude}); got != row.want {
			t.Errorf("%s and %s: %t", row.outputs, row.input, got)
		}
	}
}
