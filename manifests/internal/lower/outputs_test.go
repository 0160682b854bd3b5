package lower_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

var typesWithOutputs = loadtest.Files{
	"types/php/type.yaml": `identity: []
vars:
  version: "8.2"
  extensions: {default: [], adds: true}
  start: "true"
outputs:
  socket: {value: "/run/php-${var.version}.sock", require: exec#start, description: where it listens}
  extensions: ${var.extensions}
  ports: {value: {http: 80}}
  letters: {value: [a], require: start}
resources: [exec: [start: {command: ["${var.start}"], unchanged: true}]]
`,
	"types/site/type.yaml": `vars: {dir: {required: true}}
resources:
  - php: [main: {version: "8.4", extensions: [zip]}]
  - file:
      - conf:
          path: ${var.dir}/${var.name}.conf
          jinja: conf.j2
          with: {socket: "${output.php.main.socket}", extensions: "${output.php.main.extensions}"}
`,
	"types/site/conf.j2": `pass {{ socket }} {{ extensions | join(",") }}`,
	"types/echo/type.yaml": `identity: [name]
vars: {text: x}
outputs: {text: "${var.text}"}
resources: []
`,
	"types/db/type.yaml": `vars: {port: 5432}
outputs: {port: "${var.port}"}
resources: []
`,
	"types/stack/type.yaml": `vars: {port: 0}
outputs: {port: "${output.db.main.port}"}
resources: [db: [main: {port: "${var.port}"}]]
`,
	"types/bad/type.yaml": `outputs: {a: {http: 80}, b: {value: 1, secrte: true}}
resources: []
`,
	"types/flip/type.yaml": `resources: [echo: [a: {text: "y"}]]`,
}

func TestOutputsAreLookedUp(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, typesWithOutputs, []loadtest.Row{
		{
			Name: "a type finds its private instance first, and passes its output on",
			Manifest: `resources:
  - file: [/ports: {content: "${output.stack.a.port} ${output.stack.b.port} ${output.db.main.port}"}]
  - stack: [a: {port: 1}, b: {port: 2}]
  - db: [main]
`,
			Rendered: map[string]string{"file#/ports content": "1 2 5432"},
		},
		{
			Name: "a default hides no misspelled type, instance or output",
			Manifest: `resources:
  - site: [blog: {dir: /srv}]
  - file:
      - /a: {content: "${output.php.main.sockt}"}
      - /b: {content: "${output.php.mian.socket:-none}"}
      - /c: {content: "${output.php.socket}"}
      - /d: {content: "${output.site.blog.root}"}
      - /e: {content: "${output.db.off.port}"}
      - /f: {content: "${output.phpp.main.socket:-none}"}
      - /g: {content: "${output.php.former.socket}"}
  - db: ["off": {when: "false"}]
`,
			Problems: []string{
				`m.yaml:4:…the type php has no output "sockt"; did you mean "socket"?`,
				"m.yaml:5:…the manifest has no instance php#mian, but has php#main; correct the name…",
				"m.yaml:6:… names no output; …",
				"m.yaml:7:…the type site has no outputs; …",
				"m.yaml:8:…db#off is skipped (when)…",
				`m.yaml:9:…there is no type "phpp" with outputs; did you mean "php"?`,
				"m.yaml:10:…no instance php#former; if you have renamed it…",
			},
			Warnings: []string{"note: m.yaml:10:…the manifest has no instance php#former, so output.php.former.socket has no value; …"},
		},
		{
			Name:     "the keys of the manifest cannot read an output",
			Manifest: "name: ${output.db.main.port}\nresources: [db: [main]]",
			Problems: []string{"m.yaml:1:7: name: …outputs are not known yet when includes and the keys…"},
		},
		{
			Name:     "the declaration of an output is validated",
			Manifest: "[bad: [main]]",
			Problems: []string{"…the output a has no value; …", `…unknown key "secrte"; did you mean "secret"?`},
		},
	})
}

func TestOutputsNeedAFinalValue(t *testing.T) {
	t.Parallel()
	const needsItself = "…output.echo.a.text needs output.echo.a.text"
	loadtest.Run(t, typesWithOutputs, []loadtest.Row{
		{
			Name: "a cycle is one error with its chain",
			Manifest: `resources:
  - echo:
      - a: {text: "${output.echo.b.text}"}
      - b: {text: "${output.echo.a.text}"}
`,
			Problems: []string{
				"…these outputs wait for each other:\n" +
					"  m.yaml:4: output.echo.b.text needs output.echo.a.text\n" +
					"  m.yaml:3: output.echo.a.text needs output.echo.b.text",
			},
		},
		{
			Name:     "the condition of an instance reads its output",
			Manifest: `resources: [echo: [a: {text: x, when: output.echo.a.text == "x"}]]`,
			Problems: []string{needsItself},
		},
		{
			Name:     "the condition of another declaration reads the output",
			Manifest: `resources: [flip: [main: {when: 'output.echo.a.text == "x"'}], echo: [a]]`,
			Problems: []string{needsItself},
		},
		{Name: "a chain is too long", Manifest: chainOutputs(60), Problems: []string{"…has no final value after 50 rounds…"}},
	})
}

// chainOutputs returns a manifest in which each of n instances reads the output of the previous instance.
func chainOutputs(n int) string {
	var b strings.Builder
	b.WriteString("resources:\n  - echo:\n      - e0: {text: x}\n")
	for i := range n {
		fmt.Fprintf(&b, "      - e%d: {text: '${output.echo.e%d.text}'}\n", i+1, i)
	}
	return b.String()
}
