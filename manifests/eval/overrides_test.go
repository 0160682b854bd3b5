package eval_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestLevelsOverrideVariables(t *testing.T) {
	t.Parallel()
	evaluate(t, nil, []row{
		{
			name: "merge: variable takes each variable from the first level that has it",
			Manifest: `vars: {a: default, b: default, list: [zero], d: default}
hierarchy: {order: [host, group], merge: variable}
overrides:
  host: {a: host, list: [one]}
  group: {a: group, b: group, list: [two]}
text: ${var.a} ${var.b} [${join(var.list, " ")}] ${var.d}
`,
			want: "host group [one] default",
		},
		{
			name: "the override for another machine is validated",
			Manifest: `vars: {workers: 2}
hierarchy: ["family:${host.family}"]
overrides:
  family:debian: {workers: many}
`,
			Facts:    []string{"family=rhel"},
			Problems: []string{`m.yaml:4:28: overrides: workers: want an integer, got the text "many"`},
		},
		{
			name: "each file of a directory is validated, unless it resembles no level",
			Manifest: `vars: {workers: 2}
hierarchy: {order: ["host:${host.hostname}", "family:${host.family}"], merge: first}
overrides_from: levels
`,
			Files: loadtest.Files{
				"levels/host:web01.yaml":    "workers: 3",
				"levels/host:web8.yml":      "workers: 3",
				"levels/host:web9.yaml":     "wrokers: 3",
				"levels/family:debian.yaml": "workers: many",
				"levels/notes.yaml":         "- of another kind",
				"levels/famly:rhel.yaml":    "workers: 3",
				"levels/family/suse.yaml":   "workers: 3",
			},
			Facts: []string{"family=rhel", "hostname=web01"},
			Problems: []string{
				`levels/family:debian.yaml:1:10: overrides: workers: want an integer, got the text "many"`,
				`levels/host:web9.yaml:1:1: overrides: an override of "wrokers", which no file declares; did you mean "workers"?`,
				`m.yaml:3:17: overrides_from: "levels/host:web8.yml" is not read; name it host:web8.yaml, or move it to another directory`,
			},
			Warnings: []string{
				`m.yaml:3:17: overrides_from: "levels/family/suse.yaml" is not read; name it family:suse.yaml`,
				`m.yaml:3:17: overrides_from: "levels/famly:rhel.yaml" is not read; name it family:rhel.yaml`,
			},
		},
	})
}

func TestOriginOfAVariableNamesItsLevel(t *testing.T) {
	t.Parallel()
	const m = `vars: {service: chronyd, workers: 2, env: test}
hierarchy: {merge: deep, order: ["family:${host.family}", "host:${host.hostname}"]}
overrides:
  family:debian: {service: chrony}
overrides_from: data/
resources:
  - exec:
      - write: {command: "echo ${var.service} ${var.workers} ${var.env} >out", provider: shell, creates: out}
`
	loadtest.Run(t, loadtest.Files{"data/host:web01.yaml": "workers: 16"}, []loadtest.Row{
		{
			Name: "a level in a file", Manifest: m, Facts: []string{"family=rhel", "hostname=web01"},
			Rendered: map[string]string{"x-variables service": "default", "x-variables workers": "host:web01 (data/host:web01.yaml:1:10)"},
		},
		{
			Name: "a level in the manifest", Manifest: m, Facts: []string{"family=debian", "hostname=web02"},
			Rendered: map[string]string{"x-variables service": "family:debian (m.yaml:4:28)", "x-variables workers": "default"},
		},
	})
}
