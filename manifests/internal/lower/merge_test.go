package lower_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestDeclarationsOfOneObjectConflict(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"wiki.yaml": `- file: [keys: {path: keys, ensure: directory, mode: "0750"}]
- file: [note: {path: note, content: "a\n"}]
`,
		"other.yaml":   `- file: [keys: {path: keys, ensure: directory, mode: "0755"}]`,
		"command.yaml": `- exec: ["true": {}]`,
		"types/motd/type.yaml": `resources:
  - file: [/etc/motd: {content: "${var.name}"}]
`,
		"types/other/type.yaml": "resources: [base: [main: {zone: Oslo}]]",
		"types/base/type.yaml": `identity: []
vars: {zone: UTC, admin: root, log: {required: true}}
resources:
  - exec: [log: {command: 'echo ${var.zone} ${var.admin} >> ${var.log}', provider: shell}]
`,
	}, []loadtest.Row{
		{
			Name:     "two values of a property",
			Manifest: "include: [wiki.yaml, other.yaml]",
			Problems: []string{`other.yaml:1:54: file#keys: mode: at other.yaml:1 … it is "0755", but "0750" at wiki.yaml:1 (included from m.yaml:1); …`},
		},
		{
			Name:     "absent and present",
			Manifest: "include: wiki.yaml\nresources: [file: [note: {path: note, ensure: absent}]]",
			Problems: []string{
				`m.yaml:2:47: file#note: ensure: it is "absent", but "present" at wiki.yaml:2 …`,
				"wiki.yaml:2:38: file#note: content: content means nothing with ensure: absent",
			},
		},
		{
			Name:     "commands are never merged",
			Manifest: "include: command.yaml\nresources: [exec: ['true': {}]]",
			Problems: []string{"m.yaml:2:20: exec#true: already defined at command.yaml:1; …"},
		},
		{
			Name:     "one file declares a name twice",
			Manifest: "- file: [a: {path: a, content: a}, a: {path: a, content: a}]",
			Problems: []string{"m.yaml:1:36: file#a: already defined at m.yaml:1; …"},
		},
		{
			Name:     "two instances conflict at their own lines",
			Manifest: "- motd:\n    - a: {}\n    - b: {}\n",
			Problems: []string{
				"m.yaml:3:7: file#/etc/motd: content: at types/motd/type.yaml:2 for motd#b at m.yaml:3 " +
					"it is set differently than at types/motd/type.yaml:2 for motd#a at m.yaml:2; …",
			},
		},
		{
			Name:     "two declarations of a role",
			Manifest: "- base: [main: {admin: bob, zone: Rome, log: /x}]\n- other: [a: {}]\n",
			Problems: []string{"…base#main: zone: at types/other/type.yaml:1 for other#a … it is set differently than at m.yaml:1; …"},
		},
		{
			Name:     "the error names the includes, and the declaration that sets the property",
			Manifest: "include:\n  - bare.yaml\n  - a.yaml\n  - b.yaml\n",
			Files: loadtest.Files{
				"bare.yaml": "[file: [/srv: {ensure: directory}]]",
				"a.yaml":    "include: a2.yaml",
				"a2.yaml":   `[file: [/srv: {mode: "0750"}]]`,
				"b.yaml":    "include: b2.yaml",
				"b2.yaml":   `[file: [/srv: {mode: "0700"}]]`,
			},
			Problems: []string{`…at b2.yaml:1 (included from b.yaml:1, from m.yaml:4) it is "0700", but "0750" at a2.yaml:1 (included from a.yaml:1, from m.yaml:3); …`},
		},
		{
			Name:     "two includes of a file make the same command",
			Manifest: "include: [{file: twice.yaml, vars: {text: a}}, {file: twice.yaml, vars: {text: b}}]",
			Files:    loadtest.Files{"twice.yaml": `- exec: [{one: {command: "echo ${var.text}"}}]`},
			Problems: []string{"twice.yaml:1:11: exec#one: the includes at m.yaml:1:18 and m.yaml:1:55 both make it; …"},
		},
	})
}
