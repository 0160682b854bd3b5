//go:build unix

package programs_test

import (
	"testing"
)

func decode(f *fixture) {
	f.note("", nil, f.read("a: {"+f.declared+"}, "+f.others))
	for _, r := range f.loaded {
		f.note("Objects", r.Objects, nil)
		f.note("About", r.Spec.About(), nil)
	}
}

func TestDecode(t *testing.T) {
	runRows(t, decode, []row{
		{
			name:     "an identity of several properties",
			typeKeys: "identity: [color, size, shiny]", declared: "color: dark red, size: 7",
			want: `Claims.Name: "dark red" size=7`, not: "shiny",
		},
		{
			name:     "two resources have the same identity",
			typeKeys: "identity: [color]", declared: "color: red", others: "b: {color: red}",
			want: "error: | already declared by thing#a",
		},
		{name: "an owned path needs its directory", typeKeys: "owns: [/srv/x]", want: "Reads.Path: /srv\n"},
		{name: "run_as needs the user", typeKeys: "run_as: ana", want: "Claims.Name: ana | Process.User: ana"},
		{
			name:     "only absolute paths are needed",
			typeKeys: "needs: {sources: [/srv//x, tmpfs], programs: [/opt/tool]}",
			want:     "Objects.Sources: /srv/x | Uses: /srv/x | Uses: /opt/tool", not: "tmpfs",
		},
		{
			name: "the folder and the project's files are inputs",
			vars: "{from: {type: file}}", declared: "from: web.tar",
			want: "Inputs: DIR/types/thing/ | Inputs: DIR/web.tar | Reads.Path: DIR/web.tar",
		},
		{name: "a map key with =", typeKeys: "maps: lines", declared: "labels: {a=b: c}", want: "error: | contains ="},
		{
			name:     "a map entry of two lines",
			typeKeys: "maps: lines", declared: `labels: {a: "b\nc"}`,
			want: "error: | has several lines",
		},
	})
}
