package eval_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

func TestLaterSourceReplacesAValue(t *testing.T) {
	t.Parallel()
	const m = "vars: {text: default, count: 2, list: [a]}\ntext: ${var.text} ${var.count} ${var.list.0}"
	environ := []string{"SETTLE_VAR_text=environment"}
	evaluate(t, loadtest.Files{
		"one.yaml":        "text: one\ncount: 7",
		"two.json":        `{"text": "two", "list": ["b"]}`,
		"undeclared.yaml": "counts: 1",
	}, []row{
		{name: "the defaults", Manifest: m, want: "default 2 a"},
		{name: "--var", Manifest: m, Vars: []string{"text=given", "count=3", "list=x,y"}, want: "given 3 x"},
		{name: "the later --var", Manifest: m, Vars: []string{"text=first", "text=second"}, want: "second 2 a"},
		{name: "the later file", Manifest: m, VarFiles: []string{"one.yaml", "two.json"}, want: "two 7 b"},
		{name: "--var over files", Manifest: m, VarFiles: []string{"one.yaml", "two.json"}, Vars: []string{"text=flag"}, want: "flag 7 b"},
		{name: "the environment over the default", Manifest: m, Environ: environ, want: "environment 2 a"},
		{
			name: "a file over the environment", Manifest: m,
			Environ: []string{"SETTLE_VAR_text=environment", "SETTLE_VAR_list=c"}, VarFiles: []string{"one.yaml"}, want: "one 7 c",
		},
		{name: "--var over the environment", Manifest: m, Environ: environ, Vars: []string{"text=flag"}, want: "flag 2 a"},
		{
			name: "an undeclared --var", Manifest: m, Vars: []string{"txet=x"},
			Problems: []string{`--var: …txet…; did you mean "text"?`},
		},
		{
			name: "an undeclared variable in a file", Manifest: m, VarFiles: []string{"undeclared.yaml"},
			Problems: []string{`undeclared.yaml:1:1: …counts…; did you mean "count"?`},
		},
		{name: "a value of another type", Manifest: m, Vars: []string{"count=many"}, Problems: []string{"--var: …many…"}},
	})
}

func TestRequiredVariable(t *testing.T) {
	t.Parallel()
	const (
		enum     = "vars:\n  env: {enum: [test, production], required: true}\ntext: ${var.env}"
		nonempty = "vars: {password: {secret: true, required: nonempty}}\ntext: ${var.password}"
		isEmpty  = ": vars: the variable password is required and empty"
	)
	empty := []string{"SETTLE_VAR_password="}
	evaluate(t, loadtest.Files{"empty.yaml": `password: ""`}, []row{
		{name: "given", Manifest: enum, Vars: []string{"env=test"}, want: "test"},
		{name: "outside of its enum", Manifest: enum, Vars: []string{"env=live"}, Problems: []string{"--var: …live…"}},
		{
			name: "not given", Manifest: enum,
			Problems: []string{"m.yaml:2:3: vars: the variable env is required and not given; give it with --var env=…"},
		},
		{name: "empty in the environment", Manifest: nonempty, Environ: empty, Problems: []string{"SETTLE_VAR_password" + isEmpty + "; …misspelled…"}},
		{name: "empty in --var", Manifest: nonempty, Environ: empty, Vars: []string{"password="}, Problems: []string{"--var" + isEmpty + "…"}},
		{name: "empty in a file", Manifest: nonempty, Environ: empty, VarFiles: []string{"empty.yaml"}, Problems: []string{"empty.yaml:1:11" + isEmpty + "…"}},
		{name: "a later source replaces the empty value", Manifest: nonempty, Environ: empty, Vars: []string{"password=real"}, want: "real"},
		{
			name:     "required: true refuses only an empty secret",
			Manifest: "vars: {password: {secret: true, required: true}, comment: {required: true}}\ntext: ${var.password}${var.comment}",
			Environ:  []string{"SETTLE_VAR_password=", "SETTLE_VAR_comment="},
			Problems: []string{"SETTLE_VAR_password" + isEmpty + "…"},
		},
	})
}

func TestDefaultWithExpressions(t *testing.T) {
	t.Parallel()
	const typed = `vars: {name: app, url: "http://${var.name}", sites: ["${var.name}", b]}` + "\ntext: ${var.sites.1} ${var.url}"
	evaluate(t, loadtest.Files{"list.yaml": "url: [1]"}, []row{
		{name: "a list stays a list", Manifest: typed, Vars: []string{"sites=c,d"}, want: "d http://app"},
		{name: "a string stays a string", Manifest: typed, VarFiles: []string{"list.yaml"}, Problems: []string{"…url: want a text, got a list…"}},
		{
			name:     "a key of a map cannot use another key",
			Manifest: `vars: {app: {version: "1.6", url: "app-${var.app.version}.tgz"}}` + "\ntext: ${var.app.url}",
			Problems: []string{"…the variable app uses itself; …a key of a map cannot use another key of that map…"},
		},
		{
			name:     "an empty secret gets a note",
			Manifest: `vars: {password: {secret: true, default: "${env.DB_PASSWORD:-}"}}` + "\ntext: <${var.password}>",
			Warnings: []string{"note: …the secret password is empty; …"}, want: "<>",
		},
	})
}
