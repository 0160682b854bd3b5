package decode_test

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/testdata/loadtest"
)

// row is a manifest of one file, and the result of decoding its `resources`.
type row struct {
	name string
	loadtest.Project
	loadtest.Diagnostics
	ids []string // of all entries, in order; compared only if the row has no Problems
}

// decodeRows calls Decode for each row. A rule that needs includes, roles or resolved references uses loadtest.Run instead.
func decodeRows(t *testing.T, rows []row) {
	t.Helper()
	for _, tt := range rows {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			file, env, sink := tt.Open(nil)
			section := decode.Section{File: file, Entries: parse.Lookup(file.Root, "resources"), Dir: loadtest.Dir}
			got := decode.Decode([]decode.Section{section}, env, decode.Options{Types: schema.NewTypes(loadtest.Types())}, sink)
			tt.Compare(t, sink.Problems().Sort(), sink.Warnings().Sort())
			if tt.Problems == nil && !slices.Equal(got.IDs, tt.ids) {
				t.Errorf("got the entries %q, want %q", got.IDs, tt.ids)
			}
		})
	}
}

// YAML reads 0644 as the number 420, so a number is refused wherever it comes from.
func TestNumberIsNoMode(t *testing.T) {
	t.Parallel()
	const text = `vars: {mode: "0644"}
resources: [file: [/a: {content: x, mode: "${var.mode}"}]]`
	decodeRows(t, []row{
		{name: "a string", Manifest: text, ids: []string{"file#/a"}},
		{name: "--var is a string", Manifest: text, Vars: []string{"mode=0600"}, ids: []string{"file#/a"}},
		{
			name: "a number in a file of values", Manifest: text,
			Files: loadtest.Files{"numbers.json": `{"mode": 420}`}, VarFiles: []string{"numbers.json"},
			Problems: []string{`…file#/a: mode: mode 420 is a number to YAML (from ${var.mode}); quote it where it is set, as in "0644"`},
		},
		{
			name: "an integer variable",
			Manifest: `vars: {typed: {type: int, default: 644}}
resources: [file: [/a: {content: x, mode: "${var.typed}"}]]`,
			Problems: []string{`…file#/a: mode: mode 644 is a number to YAML (from ${var.typed}); quote it where it is set, as in "0644"`},
		},
		{
			name: "the item of a loop",
			Manifest: `vars: {modes: [755]}
resources: [file: [/a: {for_each: "${var.modes}", content: x, mode: "${each.value}"}]]`,
			Problems: []string{`…file#/a: mode: mode 755 is a number to YAML (from ${each.value}); quote it where it is set, as in "0644"`},
		},
		{
			name: "a umask",
			Manifest: `vars: {mask: 420}
resources:
  - exec:
      - given: {command: /bin/true, umask: "${var.mask}"}
      - written: {command: /bin/true, umask: 22}
      - right: {command: /bin/true, umask: "0022"}
`,
			Problems: []string{
				`…exec#given: umask: umask 420 is a number to YAML (from ${var.mask}); quote it where it is set, as in "0022"`,
				`…exec#written: umask: umask 22 is a number to YAML; quote it: "0022"`,
			},
		},
	})
}

func TestNumberIsNoModeInCCM(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, nil, []loadtest.Row{{
		Name: "from data",
		Manifest: `data: {mode: 0644}
ccm:
  resources:
    - file:
        - /srv/x: {ensure: present, content: x, owner: root, group: root, mode: "{{ Data.mode }}"}
`,
		Problems: []string{`…file#/srv/x: mode: mode 420 is a number to YAML (from {{ Data.mode }}); quote it where it is set, as in "0644"`},
	}})
}
