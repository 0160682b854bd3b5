package manifests_test

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

const listingType = `program: p.sh
identity: [login, host]
vars:
  login: {type: string, default: "${var.name}"}
  host: {default: localhost, pattern: '^\S+$'}
  port: {default: 80}
  open: {default: true}
  groups: {type: list, default: [a]}
  shell: {enum: [sh, bash]}
  password: {type: string, secret: true}
`

// listWith runs a script as the verb list of a type. Without a manifest, the type has no instance.
func listWith(t *testing.T, definition, script, manifest string) (model.Listing, error) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir()) // for the copy of the folder
	src, types := project(manifest, map[string]string{
		"types/account/type.yaml": "list: true\n" + definition,
		"types/account/p.sh":      `[ "$1" = list ] || { echo ensure=present; echo "@object=id $SETTLE_PROP_name"; exit; }` + "\n" + script,
	}, nil)
	all, problems := manifests.ReadTypes(src, types, "account")
	if manifest != "" {
		read := manifests.Read(src, types)
		all, problems = read.Types, read.Problems
	}
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return all[len(all)-1].List(t.Context(), model.ListAsk{Since: time.Unix(77, 0), Dirs: []string{"/a", "/two\nlines", "/b"}})
}

func printLines(text string) string { return "cat <<'END'\n" + text + "\nEND\n" }

func TestListGivesShortDeclarations(t *testing.T) {
	got, err := listWith(t, listingType, `echo '{"paths": "/etc/x", "notes": "'$SETTLE_SINCE $SETTLE_DIRS'"}';`+printLines(`
{"name": "a", "properties": {"ensure": "present", "login": "a", "port": 80, "open": "t", "groups": "a", "password": null}}
{"name": "b", "properties": {"password": 7, "groups": "x\ny", "open": "no", "port": "81", "host": "%"}}
{"name": "c", "paths": ["/c/"], "files": "/c/f", "packages": "p\nq", "notes": ["https://u:pw@h/"], "data": true}
{"name": "d", "properties": {"host": "a b"}}
{"name": "e", "properties": {"shell": "zsh"}}
{"name": "f", "properties": {"login": "`+"\xff"+`"}}`), "")
	object := func(name string) model.Object { return model.Object{Kind: "account", Name: name} }
	const misfit = " cannot be declared: the type does not take its "
	want := model.Listing{
		Paths: []string{"/etc/x"}, Notes: []string{"77 /a /b", `"d"` + misfit + "host", `"e"` + misfit + "shell", `"f"` + misfit + "login"},
		Objects: []model.Listed{
			{Object: object("a host=localhost"), Name: "a", Properties: []byte("{}")},
			{
				Object: object("b host=%"), Name: "b", Secrets: []string{"password"},
				Properties: []byte(`{"host":"%","port":81,"open":false,"groups":["x","y"],"password":"7"}`),
			},
			{
				Object: object("c host=localhost"), Name: "c", Properties: []byte("{}"), HasData: true,
				Paths: []string{"/c/"}, Files: []string{"/c/f"}, Packages: []string{"p", "q"}, Notes: []string{"https://***@h/"},
			},
		},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestListKnowsTheManifest(t *testing.T) {
	got, err := listWith(t, listingType, printLines(`{"name": "a"}
{"name": "b", "aliases": "b host=LOCALHOST"}
{"name": "c", "aliases": "id C"}
{"name": "d", "aliases": "id d"}`),
		"defaults: {account: {port: 81}}\nresources: [account: [x: {login: a}, b: {host: LOCALHOST}, C: {}, d: {when: false}]]")
	if err != nil || len(got.Objects) != 4 {
		t.Fatal(got, err)
	}
	for _, o := range got.Objects {
		if o.IsDeclared != (o.Name != "d") || string(o.Properties) != `{"port":80}` {
			t.Errorf("%s: declared %v, %s", o.Name, o.IsDeclared, o.Properties)
		}
	}
}

func TestListNamesTheMistakesOfAProgram(t *testing.T) {
	for line, want := range map[string]string{
		`hunter2`:                        "p.sh list: line 1: it is not one JSON object",
		`{"name": "a", "port": 1}`:       `unknown field "port": the keys are`,
		`{"name": "a", "data": "yes"}`:   "data cannot be a JSON string",
		`{"paths": "etc"}`:               "relative path",
		`{"packages": "p"}`:              "it has no name",
		`{"name": "a", "properties": 1}`: "not a JSON object",
		`{"name": "a", "properties": {"pasword": "hunter2"}}`: `did you mean "password"`,
		`{"name": "a", "properties": {"port": "hunter2"}}`:    "for port is not",
		`{"name": "a", "properties": {"host": ["hunter2"]}}`:  "for host is not",
		`{"name": "a", "properties": {"ensure": "absent"}}`:   "only the objects that exist",
	} {
		_, err := listWith(t, listingType, printLines(line), "")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

func TestListWithoutAnInstance(t *testing.T) {
	const down, named = "echo the server is down >&2; exit 1", `echo '{"name": "a"}'`
	for _, c := range []struct{ keys, script, want string }{
		{"", down, "the server is down"},
		{"needs: {programs: no-such-program}", down, "<nil>"},
		{"needs: {programs: '${var.name}'}\nrun_as: ${var.name}", down, "the server is down"},
		{"vars: {x: {type: string, required: true}}", named, "did not print the property x"},
		{"vars: {x: '${var.name}.org'}\nidentity: x", named, "did not print the property x"},
	} {
		_, err := listWith(t, "program: p.sh\n"+c.keys, c.script, "")
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", c.keys, err, c.want)
		}
	}
}

func TestListWithoutItsUser(t *testing.T) {
	_, err := listWith(t, "program: p.sh\nrun_as: no-such-user", "exit 1", "")
	if (err == nil) != (os.Geteuid() == 0) { // another user cannot switch at all
		t.Error(err)
	}
}
