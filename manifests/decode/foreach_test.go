package decode_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestLoopOverFiles(t *testing.T) {
	t.Parallel()
	decodeRows(t, []row{
		{
			name: "a wrong call is refused, unless the resource is off",
			Manifest: `vars: {dir: sites}
resources:
  - file:
      - /a${each.key}: {for_each: '${files("/etc/*")}'}
      - /b${each.key}: {for_each: '${files("[")}'}
      - /c: {content: '${join(files(var.dir), " ")}'}
      - /d${each.key}: {for_each: '${files("missing/*")}', when: "false"}
`,
			Problems: []string{
				`m.yaml:4:…"/etc/*" is not relative to this file; …`,
				`m.yaml:5:…"[" is no valid pattern; …`,
				"m.yaml:6:…files can stand only in for_each; …",
			},
		},
		{
			name: "a disabled command, a pattern and a path without an extension add no item",
			Manifest: `resources:
  - exec:
      - off: {command: "true", inputs: src, generates: gen/a.i, when: "false"}
      - pattern: {command: "true", inputs: src, generates: gen/*.x}
      - directory: {command: "true", inputs: src, generates: [gen/tree, gen/.venv]}
      - ${each.value}: {for_each: '${files("gen/*")}', command: "true"}
`,
			Problems: []string{`m.yaml:6:…read the directory "gen": … the paths under generates of the commands above it…`},
		},
	})
}

func TestLoopThatIsOffNeedsNoList(t *testing.T) {
	t.Parallel()
	const m = `vars: {site: {host: a}, use: false}
include:
  - file: common.yaml
    for_each: ${var.site.backends}
    when: var.use
resources:
  - exec:
      - a${each.key}: {command: "true", when: var.use, for_each: "${var.site.backends}"}
      - b${each.key}: {command: "true", when: var.use, for_each: "${var.site.backends:-[]}"}
      - c${each.key}: {command: "true", when: var.use, for_each: [1, 2]}
`
	loadtest.Run(t, loadtest.Files{
		"common.yaml": `- file: ["${each.value}": {for_each: [common], path: "${each.value}", content: x}]`,
	}, []loadtest.Row{
		{Name: "off", Manifest: m, IDs: []string{"exec#c0", "exec#c1"}},
		{
			Name: "on", Manifest: m, Vars: []string{"use=true"},
			Problems: []string{
				`m.yaml:4:…has no "backends"; it has host; write ${var.site.backends ?? []} for no items`,
				`m.yaml:8:…has no "backends"; …`,
				"m.yaml:9:…write ${var.site.backends ?? []}",
			},
		},
	})
}

func TestIncludesWithLoopsAndConditions(t *testing.T) {
	t.Parallel()
	const m = `vars:
  sites:
    blue: {port: 80}
    green: {port: 8080, tls: true, backends: [one]}
include:
  - {file: debian.yaml, when: host.family == "debian"}
  - {file: rhel.yaml, when: host.family == "rhel"}
  - file: site.yaml
    for_each: ${var.sites}
    vars: {port: "${each.value.port}"}
resources:
  - exec:
      - reload:
          provider: shell
          command: echo reloaded >>reloads
          refreshonly: true
          subscribe: file#conf-*
      - after: {command: "true", unless: "true", require: [file#web, file#only-debian]}
`
	loadtest.Run(t, loadtest.Files{
		"site.yaml": `vars: {label: "conf-${each.key}"}
include:
  - common.yaml
  - {file: tls.yaml, when: "each.value.tls ?? false", vars: {site: "${each.key}"}}
  - {file: backend.yaml, for_each: "${each.value.backends ?? []}", vars: {prefix: "${var.label | trimPrefix('conf-')}"}}
resources:
  - file:
      - ${var.label}: {path: "${each.key}.conf", content: "${each.key} ${var.port} ${var.label}\n"}
`,
		"tls.yaml":     `- file: ["tls-${var.site}": {path: "${var.site}.tls", content: x}]`,
		"backend.yaml": `- file: ["${var.prefix}-${each.key}": {path: "${self.name}.backend", content: "${each.value}\n"}]`,
		"common.yaml":  `- file: ["${each.value}": {for_each: [common], path: "${each.value}", content: x}]`,
		"debian.yaml": `vars: {server: apache2}
resources:
  - file:
      - apache: {path: web, alias: web, content: "${var.server}\n"}
      - both: {path: both, content: debian}
      - only-debian: {path: only, content: x, require: file#both}
`,
		"rhel.yaml": `vars: {server: httpd, licence: {required: true}}
defaults: {file: {description: "${var.licence}"}}
resources:
  - file:
      - httpd: {path: web, alias: web, content: "${var.server}\n"}
      - both: {path: both, content: rhel}
      - licence-${var.licence}: {path: licence, content: x, when: var.licence != ""}
`,
		"none.yaml":      "sites: {}",
		"turns-off.yaml": "vars_from: off.yaml",
		"off.yaml":       "needed: false",
	}, []loadtest.Row{
		{
			Name: "a loop without items is rendered", Manifest: m,
			Facts: []string{"family=debian"}, VarFiles: []string{"none.yaml"}, LoadsAgain: true,
		},
		{
			Name: "a file that is on requires its variables", Manifest: m, Facts: []string{"family=rhel"},
			Problems: []string{"…the variable licence is required…"},
		},
		{Name: "a file that is off requires none", Manifest: m, Facts: []string{"family=suse"}},
		{
			Name: "a reference to a loop is validated",
			Manifest: `- file: ["site-${each.key}": {for_each: [], path: x, content: x}]
- exec: [a: {command: "true", subscribe: ["file#sight-*", "file#site-*"]}, b: {command: "true", require: "file#site-${each.key}"}]
`,
			Problems: []string{"…no resource file#sight-*; …", "…write * in its place…"},
		},
		{
			Name: "a wrong include causes no error for a reference into it",
			Manifest: `vars: {n: 3}
include:
  - {file: debian.yaml, when: var.nope}
  - {file: backend.yaml, for_each: "${var.n}"}
resources: [exec: [a: {command: "true", require: file#web}]]
`,
			Problems: []string{"m.yaml:3:…when: var.nope is not defined; …", "m.yaml:4:…for_each: want a list or a map, got 3 …"},
		},
		{
			Name: "a file turns its own include off",
			Manifest: `vars: {needed: true}
include: {file: turns-off.yaml, when: var.needed}
`,
			Problems: []string{"…including this file changes the values that decide whether it is included; …"},
		},
	})
}
