package eval_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

// expression returns a manifest with the variable port, and with text under the key `text`.
func expression(text string) string { return "vars: {port: 80}\ntext: |-\n  " + text }

// at is the beginning of each diagnostic about such a text.
const at = "m.yaml:2:7: text: "

func TestCodeWithAnotherExpressionInIt(t *testing.T) {
	t.Parallel()
	const nested = at + `… has another "${" in it; …`
	evaluate(t, nil, []row{
		{name: "a variable", Manifest: expression("${upper(${var.port})}"), Problems: []string{nested}},
		{name: "the group of a pattern", Manifest: expression("${regexReplace(var.port, '(a)', '${1}x')}"), Problems: []string{nested}},
		{
			name: "a backslash gets other advice", Manifest: expression(`${regexFind(var.port, "a\.b")}`),
			Problems: []string{at + "…double it, or put the text in backquotes…"},
		},
		{name: "code of another language stays", Manifest: expression("${join(`${a}`)} ${F:-${var.port}}"), want: "${join(`${a}`)} ${F:-80}"},
	})
}

func TestWrongCallOfAJinjaFilter(t *testing.T) {
	t.Parallel()
	var rows []row
	for _, tt := range []struct{ code, want string }{
		{`jinja.combin({}, {})`, `the filter "combin" is not supported; did you mean "combine"?`},
		{`md5(var.port)`, `unknown function "md5" in an expression; write jinja.md5; write $${ to keep the text`},
		{`jinja.upper()`, "jinja.upper lacks its first argument"},
		{`jinja.indent("a", width=)`, "the argument width has no value; write it after the ="},
		{`jinja.indent("a", wide=1)`, `indent: the argument "wide" is not supported; use width, first, blank`},
		{`jinja.password_hash("a")`, "password_hash: without a salt, each run would make another hash; give a salt as the argument after the scheme"},
		{`jinja.password_hash("a", "sha512", "web-1")`, "password_hash: a salt can have only letters, digits, dots and slashes"},
		{`jinja.password_hash("a", "bcrypt", "b")`, "password_hash: want 22 characters of salt for bcrypt, got 1"},
		{`jinja.password_hash("a", salt="b", rounds=999999999)`, "password_hash: want 1000 to 5000000 rounds, got 999999999"},
		{`jinja.map([{a: 1}], attribute="b") | toJSON()`, `a map has no "b"; test it with is defined, or add | default(…)`},
	} {
		rows = append(rows, refused(tt.code, tt.want))
	}
	evaluate(t, nil, rows)
}

// refused returns a row in which the expression with this code has one problem.
func refused(code, problem string) row {
	return row{name: code, Manifest: expression("${" + code + "}"), Problems: []string{at + "${" + code + "}: " + problem}}
}

func TestWrongLookup(t *testing.T) {
	t.Parallel()
	const outside = " is not in the project; a lookup reads below the directory of the manifest or of the role: " +
		"copy the file there, or read a file of the machine with facts"
	evaluate(t, loadtest.Files{
		"../outside":  "",
		"utf16":       "\xff\xfea\x00",
		"bom":         "\ufeffkey\r\n",
		"loop.j2":     "{{ lookup('template', 'loop.j2') }}",
		"typo.j2":     "port {{ prot }}",
		"files/a.pub": "key a",
	}, []row{
		refused(`jinja.lookup("file", "none.pub")`, `the lookup finds no file "none.pub"; correct the name, or create files/none.pub`),
		refused(`jinja.lookup("file", "../outside", errors="ignore")`, `"../outside"`+outside),
		refused(`jinja.lookup("file", "/no/such/file")`, `"/no/such/file"`+outside),
		refused(`jinja.lookup("fileglob", "~/*")`, `"~/*"`+outside),
		refused(`jinja.lookup("files", "a")`, `the lookup "files" is not supported; did you mean "file"?`),
		refused(`jinja.lookup("pipe", "true")`, `the lookup "pipe" is not supported; a lookup runs no program and uses no network: `+
			"read a command of the machine with facts, or give the value with --var"),
		refused(`jinja.lookup("file", "utf16")`, `"utf16" is not UTF-8 text; save it as UTF-8, or copy it with source`),
		refused(`jinja.q("fileglob", "*/*.pub")`, `the lookup finds no directory "*/"; correct the path, in which only the last name can have wildcards`),
		{
			name: "a byte order mark", Manifest: expression(`${jinja.lookup("file", "bom")}`), want: "\ufeffkey",
			Warnings: []string{"note: " + at + `"bom" begins with a byte order mark, which becomes a part of the value; save it as UTF-8 without BOM`},
		},
		{
			name:     "each mistake of a text is reported, at its place in a template",
			Manifest: expression(`${jinja.lookup("template", "loop.j2")} ${jinja.lookup("template", "typo.j2")}`),
			Problems: []string{
				"loop.j2:1:1: text: templates look each other up more than 50 deep",
				`typo.j2:1:6: text: "prot" is undefined; did you mean "port"?`,
			},
		},
	})
}
