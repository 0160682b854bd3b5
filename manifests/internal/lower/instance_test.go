package lower_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestProblemsAreReportedWhereTheyCanBeFixed(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"types/site/type.yaml": `vars:
  root: {type: string, required: true, pattern: '^/', description: the absolute path of the pages}
  port: 80
  mode: "0644"
  token: {secret: true, pattern: '^[a-z]+$'}
check:
  - {that: var.port != 22, message: "${var.name} would take the port of ssh"}
resources:
  - file: [conf: {path: "/etc/${var.name}.conf", content: "${var.root}", mode: "${var.mode}"}]
`,
		"types/outer/type.yaml": `vars: {mode: "0600"}
resources:
  - site: [inner: {root: /srv, mode: "${var.mode}"}]
`,
		"types/leaky/type.yaml": `vars: {user: {type: string}}
resources:
  - file: [/etc/leaky: {content: "${var.domain} ${env.HOME} ${var.user}"}]
  - exec: ["true": {when: env.CI == "true"}]
`,
	}, []loadtest.Row{
		{
			Name: "a wrong property, a failed check and a refused value at the instance",
			Manifest: `vars: {domain: example.org}
resources:
  - site:
      - a: {root: /srv, prot: 81}
      - b: {}
      - c: {root: srv}
      - d: {root: /srv, port: eighty}
      - e: {root: /srv, port: 22}
      - f: {root: /srv, mode: "0999"}
      - g: {root: /srv, ensure: absent}
      - h: {root: /srv, require: file#conf}
      - i: {root: "/${env.NOT_SET}"}
      - j: {root: /srv, token: HUNTER-TWO}
      - j: {root: /srv}
  - stie: [k: {}]
  - outer: [l: {mode: "0888"}]
  - leaky: [m: {}]
`,
			Problems: []string{
				`m.yaml:4:25: site#a: prot: unknown property "prot"; did you mean "port"?`,
				"m.yaml:5:9: site#b: the property root is required; add root: the absolute path of the pages",
				`m.yaml:6:19: site#c: root: "srv" does not match ^/; the absolute path of the pages`,
				`m.yaml:7:31: site#d: port: want an integer, got the text "eighty"`,
				"m.yaml:8:31: site#e: port: e would take the port of ssh",
				`m.yaml:9:31: site#f: mode: "0999" is not a mode (from ${var.mode}) (file#/etc/f.conf: mode at types/site/type.yaml:9); write three or four octal digits in quotes, as "0644"`,
				"m.yaml:10:33: site#g: ensure: this type cannot be absent; take the instance out of the manifest: settle plan --prune then shows what is removed",
				"m.yaml:11:34: site#h: require: no resource file#conf; declare it, or drop the reference",
				"m.yaml:12:19: site#i: root: ${env.NOT_SET}: the environment has no NOT_SET; write ${env.NOT_SET:-TEXT} for a default",
				"m.yaml:13:32: site#j: token: the value does not match ^[a-z]+$; settle explain site describes the properties",
				"m.yaml:14:9: site#j: already defined at m.yaml:13; give one of them another name",
				`m.yaml:15:5: unknown type "stie"; did you mean "site"?`,
				"m.yaml:15:12: site#k: the property root is required; add root: the absolute path of the pages",
				`m.yaml:16:23: outer#l: mode: "0888" is not a mode (from ${var.mode}) (file#/etc/inner.conf: mode at types/site/type.yaml:9); write three or four octal digits in quotes, as "0644"`,
				"types/leaky/type.yaml:3:34: file#/etc/leaky: content: ${env.HOME}: a type does not see the environment (in leaky#m at m.yaml:17); declare a property under vars, and give the value to the instance",
				`types/leaky/type.yaml:3:34: file#/etc/leaky: content: ${var.domain}: no variable "domain" is declared (in leaky#m at m.yaml:17); a type does not see the variables of the manifest: declare a property under vars, and give the value to the instance`,
				"types/leaky/type.yaml:3:34: file#/etc/leaky: content: ${var.user}: the variable user has no value (in leaky#m at m.yaml:17); give the instance the property user, or write ${var.user:-TEXT} for a default",
				"types/leaky/type.yaml:4:31: exec#true: when: a type does not see the environment (in leaky#m at m.yaml:17); declare a property under vars, and give the value to the instance",
			},
		},
		{
			Name: "a wrong type in its own file",
			Manifest: `types_from: [missing]
resources:
  - keys: [a: {}]
  - ping: [a: {}]
  - leeky: [a: {}]
  - short: [a: {}]
  - exec: ["true": {require: keys#a}]
  - cut: [a: {}]
  - my-role: [a: {}]
  - none: [a: {}]
`,
			Files: loadtest.Files{
				"types/cut/type.yaml": `vars: {port: 80}
resources:
`,
				"types/my-role/type.yaml": "resources: []",
				"types/none/type.yaml":    "resources: []",
				"types/keys/type.yaml": `resource: []
vars: {timeout: 1, Port: 2, x: {pattern: '('}}
identity: [y]
prune: true
check: [{that: "true"}]
`,
				"types/short/type.yml": `- exec: ["true": {}]`,
				"types/ping/type.yaml": "resources: [pong: [a: {}]]",
				"types/pong/type.yaml": "resources: [ping: [a: {}]]",
			},
			Problems: []string{
				`m.yaml:5:5: unknown type "leeky"; did you mean "leaky"?`,
				"m.yaml:6:5: the folder types/short has no type.yaml; give the file that describes the type this name",
				`m.yaml:9:5: "my-role" is no name of a type; rename the folder types/my-role: use lower-case letters, digits and _`,
				"types/cut/type.yaml:1:1: the type has neither resources nor a program; add one of them, or write resources: [] for none",
				`types/keys/type.yaml:1:1: unknown key "resource"; did you mean "resources"?`,
				"types/keys/type.yaml:2:8: vars: timeout is a property of every type; give it another name",
				`types/keys/type.yaml:2:20: vars: "Port" is no name of a property; use lower-case letters, digits and _`,
				"types/keys/type.yaml:2:42: vars: pattern: error parsing regexp: missing closing ): `(`",
				`types/keys/type.yaml:3:12: identity: the type has no property "y"; declare it under vars`,
				"types/keys/type.yaml:4:8: prune: it is about the program, and the type has none; add program, or leave prune out",
				"types/keys/type.yaml:5:9: check: a check has the keys that and message; write [{that: CONDITION, message: TEXT}]",
				"types/pong/type.yaml:1:13: these types use each other: ping, pong, ping; move what they share into a third type",
			},
			Warnings: []string{`m.yaml:1:14: types_from: read "missing": no such file or directory; name a directory with a folder for each type`},
		},
	})
}

func TestRequiredPropertyMustNotBeEmpty(t *testing.T) {
	t.Parallel()
	const optional = `vars: {on: false}
include: [{file: part.yaml, vars: {key: ""}, when: var.on}]
resources:
  - login: [ci: {token: "", when: var.on}]
`
	loadtest.Run(t, loadtest.Files{
		"part.yaml": `vars: {key: {required: nonempty}}
resources:
  - exec: [show: {command: "echo ${var.key}"}]
`,
		"types/login/type.yaml": `description: logs in
vars: {token: {required: nonempty}}
resources:
  - exec: [in: {command: "echo ${var.token}"}]
`,
		"types/publish/type.yaml": `description: publishes
vars: {token: {secret: true, required: true}}
resources:
  - exec: [out: {command: "echo ${var.token}"}]
`,
	}, []loadtest.Row{
		{Name: "an instance and an include that are off", Manifest: optional},
		{
			Name: "an instance and an include that are on", Manifest: optional, Vars: []string{"on=true"},
			Problems: []string{
				"m.yaml:2:…: vars: the variable key is required and empty…",
				"m.yaml:4:…: login#ci: token: the property is required and empty…",
			},
		},
		{
			Name:     "a required secret",
			Manifest: `resources: [publish: [ci: {token: "${env.NO_SUCH_TOKEN:-}"}]]`,
			Problems: []string{"m.yaml:1:…: publish#ci: token: the property is required and empty; give it a value; a CI system…"},
		},
	})
}

func TestGuardOfAnInstanceNeedsNoOnRefresh(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"types/pair/type.yaml": `description: builds and reloads
resources:
  - exec:
      - first: {command: "true", notify: [exec#second, service#third]}
      - second: {command: "true"}
  - service: [third: {}]
`,
	}, []loadtest.Row{{
		Name:     "the rendered resources have on_refresh",
		Manifest: `resources: [pair: [a: {onlyif: "true"}]]`,
		Rendered: map[string]string{"exec#pair#a/second on_refresh": "run"}, LoadsAgain: true,
	}})
}
