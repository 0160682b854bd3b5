package payload

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

func TestNoteOnAnInventoryFromTheHost(t *testing.T) {
	const note, vars = "each host can choose", "vars: {home: '${env.HOME}', fqdn: '${host.fqdn}'}\n"
	with := func(facts string) string { return provisions(perHost + ", inventory: {" + facts + "}") }
	inDefaults := func(value string) string {
		return "defaults: {provision: {inventory: {a: '" + value + "'}}}\n" + provisions(perHost)
	}
	for name, row := range map[string]struct{ manifest, want string }{
		"groups":                        {with(`a: "${inventory.group_names}"`), ""},
		"the environment":               {with(`a: "${env.HOME}"`), note},
		"the environment and a fact":    {with(`a: "${env.HOME}", b: "${host.fqdn}"`), ""},
		"both in one expression":        {with(`a: "${env.HOME + host.fqdn}"`), ""},
		"a declared fact":               {"facts: {rack: {command: echo 1}}\n" + with(`a: "${host.rack}"`), ""},
		"the environment in a variable": {vars + with(`a: "${var.home}"`), note},
		"a fact in a variable":          {vars + provisions(perHost+`, site: "${var.fqdn}", inventory: {a: "${var.fqdn}"}`), ""},
		"a fact in another property":    {provisions(perHost + `, site: "${host.fqdn}", inventory: {a: "${env.HOME}"}`), note},
		"the environment in defaults":   {inDefaults("${env.HOME}"), note},
		"a fact in defaults":            {inDefaults("${host.fqdn}"), ""},
		"the environment for a role":    {declares("node", `a: {label: "${env.HOME}"}`), note},
		"a fact for a role":             {declares("node", `a: {label: "${host.fqdn}"}`), ""},
		"a helper on the host":          {provisions(`helper: helper, inventory: {a: "${env.HOME}"}`), ""},
	} {
		t.Run(name, func(t *testing.T) {
			role := "vars: {label: {type: string}}\n" + with(`a: "${var.label}"`)
			wantOne(t, openValid(t, files{"settle.yaml": row.manifest, "types/node/type.yaml": role}).WarnOfHelpers(), row.want)
		})
	}
}

func TestNoteOnTheTokensOfOtherHosts(t *testing.T) {
	for path, want := range map[string]string{
		"${inventory.name}.jwt":      "the host also gets db1.jwt",
		"web1.jwt":                   "",
		"/etc/${inventory.name}.jwt": "",
	} {
		t.Run(path, func(t *testing.T) {
			manifest := provisions(perHost + ", features: [jwt], jwt_verify: ../public, jwt: '" + path + "'")
			notes := prepareHost(t, openValid(t, files{"settle.yaml": manifest, "web1.jwt": "a", "db1.jwt": "b"}), 0).Notes()
			wantOne(t, notes, want)
			if len(notes) > 0 && !notes[0].IsDetail {
				t.Error("the note is printed without --verbose")
			}
		})
	}
}

func TestNoteOnFilesThatAHelperCreates(t *testing.T) {
	for file, want := range map[string]string{
		"helper.log":     "helper.log is new in the project",
		"tree/untracked": "tree/untracked is new in the project",
		"untracked":      "",
		"ignored":        "",
		"../helper.log":  "",
	} {
		t.Run(file, func(t *testing.T) {
			p := openValid(t, files{
				"settle.yaml": provisions(perHost+", timeout: 1m") + "  - file:\n      - /tree: {source: tree, recurse: true}\n",
				"../helper":   "#!/bin/sh\necho a >>" + file + "\necho '{\"defer\": true}'",
				"tree/a":      "", ".gitignore": "untracked", ".settleignore": "ignored",
			})
			must(t, os.Chmod("../helper", 0o700))
			p.Calls.AreAllowed = true
			var notes model.Problems
			for i := range p.selected {
				v := prepareHost(t, p, i)
				request := fmt.Appendf(nil, `{"input": {"identity": %q, "inventory": "{}"}}`, p.selected[i].Name)
				v.Delegate.Serve(wire.Call{ID: "provision#choria", Request: request}, func(runinfo.Event) {})
				notes = append(notes, v.Notes()...)
			}
			wantOne(t, notes, want)
			if len(notes) > 0 && !notes[0].IsAlert {
				t.Error("--quiet hides the note")
			}
		})
	}
}

func TestPlanNamesMissingFilesOfTheController(t *testing.T) {
	const argument, verify = "cannot find the helper's script", "sh, features: [jwt], jwt_verify: "
	for name, row := range map[string]struct{ helper, want string }{
		"a script":                {"sh ../missing", argument},
		"a script in the project": {"sh trusted/missing", argument},
		"the value of a flag":     {"sh ../present --ca=../missing", ""},
		"a script after a flag":   {"sh -e ../missing", argument},
		"other slashes":           {"sh ../present https://ca.example.net/sign 10.0.0.0/8 /CN=a", ""},
		"a line of shell":         {"[sh, -c, ../present --all]", ""},
		"jwt_verify":              {verify + "../missing", "cannot find jwt_verify"},
		"a key as jwt_verify":     {verify + strings.Repeat("ab", 32), ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := openValid(t, files{"settle.yaml": provisions(`helper_on: controller, identity: "${inventory.name}", helper: ` + row.helper), "../present": ""})
			t.Setenv("PATH", "/bin")
			p.Calls.Controller.IsPlan = true
			wantOne(t, prepareHost(t, p, 0).OnceNotes, row.want)
		})
	}
}
