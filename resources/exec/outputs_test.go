//go:build linux || darwin

package exec_test

import (
	"fmt"
	"testing"
)

func TestOrderOfCommandsWithOutputs(t *testing.T) {
	for _, row := range []struct {
		name, a, b string
		want       string // the dependencies and warnings
	}{
		{"a reader waits", `inputs: "dist/**"`, `inputs: s, generates: "dist/*.js"`, "a>b"},
		{"not for other files", `inputs: "dist/*.css"`, `inputs: s, generates: "dist/*.js"`, ""},
		{"not for excluded files", `inputs: ["**", "!dist"]`, `inputs: s, generates: dist`, ""},
		{"not for a disabled command", `inputs: "dist/**"`, `inputs: s, generates: dist, when: "false"`, ""},
		{"a named file wins in a cycle", `inputs: "**/*.go", generates: app`, `inputs: "**/*.proto", generates: "**/*.pb.go"`, "a>b"},
		{"else the manifest's order", `inputs: "**/*.proto", generates: gen`, `inputs: "**/*.go", generates: bin`, "b>a"},
		{"also with a wildcard for any name", `inputs: "**/*.proto", generates: gen`, `inputs: "**/*.go", generates: "bin/*"`, "b>a"},
		{"require decides", `inputs: "**/*.proto", generates: gen, require: exec#b`, `inputs: "**/*.go", generates: bin`, "a>b"},
		{"also if both match everything", `inputs: "**", generates: x`, `inputs: "**", generates: z`, "b>a"},
		{"an overlap is a warning", `inputs: s, generates: dist`, `inputs: s, generates: "dist/*.css"`, "warning"},
		{"unless it is excluded", `inputs: s, generates: [dist, "!dist/*.css"]`, `inputs: s, generates: "dist/*.css"`, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			loaded := newWorkdir(t).load(fmt.Sprintf("- exec: [a: {%s}, b: {%s}]", row.a, row.b))
			got := ""
			for _, w := range loaded.Warnings {
				got += map[bool]string{true: "note ", false: "warning"}[w.Note]
			}
			for _, r := range loaded.Manifest.Resources {
				for _, e := range r.Upstream {
					got += r.Name + ">" + loaded.Manifest.Resources[e.On].Name
				}
			}
			if got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}
