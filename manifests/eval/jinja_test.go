package eval_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

// The rules in this file need templates, types or the key `ansible`, so the rows go through the whole loader.

func TestVersionsOfAnsibleDiffer(t *testing.T) {
	t.Parallel()
	const defaults = "vars_from: {file: defaults.yml, ansible: true}\n"
	loadtest.Run(t, loadtest.Files{
		"defaults.yml": `cores: 4
workers: "{{ cores * 2 }}"
listen: {port: "{{ 8000 + 80 }}"}
partial: {a: 1, b: "{{ missing }}"}
text: "[{{ cores }}]"
double: "{{ workers * 2 }}"
login: {word: "{{ 'ses' ~ 'ame' }}", b: "{{ missing }}"}
`,
		"app.j2": `{{ workers }}
{{ workers * 2 }}
{% if workers == 8 %}eight{% endif %}.
{{ listen | to_json }}
{{ var.double }}
`,
		"same.j2": "{{ workers }} {{ workers | int + 1 }} {{ listen.port }}",
		"part.j2": "{{ partial.a | default(0) }}",
		"files.yaml": `vars_from: {file: defaults.yml, ansible: true}
resources:
  - file:
      - out: {path: out, jinja: app.j2}
      - same: {path: same, jinja: same.j2, with: {unused: "${var.text}"}}
      - part: {path: part, jinja: part.j2}
      - plain: {path: plain, content: "${var.workers}"}
`,
		"n.j2":      "{{ n * 2 }} {{ copy }}",
		"sum.j2":    "{{ workers + 1 }}",
		"branch.j2": "{% if workers == 8 %}{{ host.asked }}{% endif %}{{ host.os }}",
		"secret.j2": "{{ login.word }} {{ login.word | upper }}",
	}, []loadtest.Row{
		{
			Name:     "a note names each difference, except for a number that is inserted as text",
			Manifest: "include: files.yaml",
			Warnings: []string{
				`note: app.j2:2:1: …2.19 and later give another result here and in lines 3, 4, 5: workers is a string in 2.14 and an integer in 2.19; write ansible: "2.19"…`,
				"note: defaults.yml:5:7: …give text another value: it is a list in 2.14 and a string in 2.19; …",
				"note: part.j2:1:1: …give another result here…",
			},
		},
		{
			Name:     "render quotes the version",
			Manifest: "{ansible: 2.19, include: files.yaml}",
			Rendered: map[string]string{"ansible": "2.19"}, Lacks: []string{"ansible: 2.19"},
		},
		{
			Name: "an expression gets the type of a number",
			Manifest: `vars_from: {file: defaults.yml, ansible: true}
vars: {copy: "${var.listen}"}
resources: [file: [/a: {jinja: n.j2, with: {n: "${var.workers}"}}]]
`,
			Warnings: []string{"note: defaults.yml:2:10: …give workers another value…", "note: …give listen another value…"},
		},
		{
			Name:     "a mistake that 2.19 accepts names the key",
			Manifest: defaults + "resources: [file: [/a: {jinja: sum.j2}]]",
			Problems: []string{`…cannot apply + …or write ansible: "2.19"…`},
		},
		{
			Name: "the result of 2.19 needs an unread fact",
			Manifest: `vars_from: {file: defaults.yml, ansible: true}
facts: {asked: {command: touch asked}}
resources: [file: [a: {path: a, jinja: branch.j2}]]
`,
			Facts:    []string{"os=linux"},
			Warnings: []string{"note: branch.j2:1:7: …may give another result…"},
		},
		{
			Name: "a secret stays hidden beside an undefined part",
			Manifest: `ansible: "2.19"
vars: {login: {secret: true}}
vars_from: {file: defaults.yml, ansible: true}
resources: [file: [/a: {jinja: secret.j2}]]
`,
			Lacks: []string{"sesame"},
		},
		{
			Name: "an expression gets no value with an undefined part",
			Manifest: `ansible: "2.19"
vars_from: {file: defaults.yml, ansible: true}
resources: [file: [/a: {content: "${var.partial.b}"}]]
`,
			Problems: []string{`…"missing" is undefined; …`},
		},
		{
			Name: "an unknown version",
			Manifest: `ansible: "2.20"
resources: [exec: ["true"]]
`,
			Problems: []string{`m.yaml:1:10: ansible: want "2.14" or "2.19", …write "2.19" for ansible-core 2.19 and later…`},
		},
	})
}

func TestTextThatWouldStayUnrenderedIsRefused(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"scheme.j2":                      "{{ scheme }} {{ password }}",
		"main.cf.j2":                     "myhostname = {{ ansible_fqdn }}",
		"dollar.j2":                      "{{ tls }} ${var.conf}",
		"role/templates/nginx/site.j2":   `{% include "header.j2" %}`,
		"role/templates/nginx/header.j2": "nested",
		"role/templates/header.j2":       "common",
	}, []loadtest.Row{{
		Name: "in properties, variables and templates",
		Manifest: `vars: {tls: false, conf: /a/b, scheme: "{{ 'https' if tls else 'http' }}", password: "{{ vault_password }}"}
resources:
  - file:
      - /a: {content: "${dirnam(var.conf)}"}
      - /b: {content: "${dirname(var.conf)}"}
      - /c: {content: '${[var.conf, "b"] | join(",")}'}
      - /d: {jinja: scheme.j2}
      - /e: {template: main.cf.j2}
      - /f: {jinja: dollar.j2}
      - /g: {jinja: role/templates/nginx/site.j2}
      - /h: {content: '${join(map(1..host.cpus, string(#)), ",")}'}
`,
		Facts: []string{"cpus=2"},
		Problems: []string{
			"dollar.j2:1:11: file#/f: jinja: ${var.conf} is no expression in a Jinja template, and stays as it is; write {{ conf }}, or keep the text between {% raw %} and {% endraw %}",
			`m.yaml:4:23: file#/a: content: ${dirnam(var.conf)}: unknown function "dirnam" in an expression; did you mean "dirname"? Write $${ to keep the text`,
			"m.yaml:7:21: file#/d: jinja: the value of password holds Jinja, which stays as it is (from ${var.scheme}, ${var.password}); read a role's defaults with vars_from: {file: FILE, ansible: true}, write ${var.NAME} under vars, or keep the text with !unsafe before it",
			"m.yaml:7:21: file#/d: jinja: the value of scheme holds Jinja, which stays as it is (from ${var.scheme}, ${var.password}); read a role's defaults with vars_from: {file: FILE, ansible: true}, write ${var.NAME} under vars, or keep the text with !unsafe before it",
			"main.cf.j2:1:14: file#/e: template: template does not evaluate {{ … }}, so it goes into the file; write jinja: in place of template: for a Jinja template, or keep the text with a name that does not end in .j2",
		},
	}})
}

func TestOnlyAFactChoosesTheValuesOfAType(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, loadtest.Files{
		"types/by_var/type.yaml": `vars: {os: debian}
vars_from: values/${var.os}.yaml
resources: []
`,
		"types/by_jinja/type.yaml": `vars_from: {file: "vars/{{ os }}.yml", ansible: true}
resources: []
`,
		"types/typo/type.yaml": `vars_from: valeus/${host.family}.yaml
resources: []
`,
	}, []loadtest.Row{{
		Name: "a manifest, a variable and a missing file are refused",
		Manifest: `vars_from: {file: [a.yaml, b.yaml]}
resources: [by_var: [a: {}], by_jinja: [a: {}], typo: [a: {}]]
`,
		Facts: []string{"family=debian"},
		Problems: []string{
			"m.yaml:1:20: vars_from: only a type chooses among files under vars_from; choose files by a value with hierarchy…",
			`types/by_jinja/type.yaml:1:19: …"os" is undefined; only a fact can choose a file…`,
			"types/by_var/type.yaml:2:12: vars_from: ${var.os} cannot stand in vars_from; only a fact can choose a file…",
			`types/typo/type.yaml:1:12: vars_from: none of these files exists: "valeus/debian.yaml"…`,
		},
	}})
}
