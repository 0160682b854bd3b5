package payload

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

const (
	central = `helper_on: controller, helper: ../helper`
	perHost = central + `, identity: "${inventory.name}"`
)

func provisions(properties string) string { return declares("provision", "choria: {"+properties+"}") }

func TestWhatTheControllerMustEvaluate(t *testing.T) {
	const unknown, onFact = ": with helper_on: controller your machine must", `when: host.hostname == "web1"`
	const fact = "facts:\n  rack: {command: echo 1}\n"
	for name, row := range map[string]struct{ manifest, want string }{
		"the inventory's name":           {provisions(perHost), ""},
		"a fact in inventory":            {provisions(perHost + `, inventory: {a: "${host.fqdn}"}`), ""},
		"a declared fact in inventory":   {fact + provisions(perHost+`, inventory: {a: "${host.rack}"}`), ""},
		"a condition on the inventory":   {provisions(central + `, when: inventory.name == "web1"`), ""},
		"a fact as identity":             {provisions(central + `, identity: "${host.fqdn}"`), "identity" + unknown},
		"a fact as name":                 {"defaults: {provision: {" + central + "}}\n" + declares("provision", `"${host.fqdn}": {site: a}`), "name" + unknown},
		"a condition on a fact":          {provisions(perHost + ", " + onFact), "when" + unknown},
		"a condition on a declared fact": {fact + provisions(perHost+`, when: host.rack == "1"`), "when" + unknown},
		"a default condition":            {"defaults: {provision: {" + onFact + "}}\n" + provisions(perHost), "when" + unknown},
		"a role":                         {declares("node", "a: {}"), ""},
		"a condition on a role":          {declares("node", "a: {"+onFact+"}"), "when" + unknown},
		"a condition on an include":      {"include: [{file: part.yaml, " + onFact + "}]\n" + writes("a"), "include" + unknown},
		"an include on the host":         {"include: [/etc/part.yaml]\n" + provisions(perHost), "it reads a file on the host"},
		"helper_on from the host":        {provisions(`helper: ../helper, helper_on: "${env.WHERE}"`), "helper_on" + unknown},
		"a shared identity":              {provisions(central), `would both get the identity "choria"`},
		"environment":                    {"defaults: {provision: {environment: {A: b}}}\n" + provisions(perHost), "export the variable on the controller"},
		"environment from the host":      {provisions(perHost + `, environment: {A: "${env.A}"}`), "export the variable on the controller"},
		"a key in the project":           {provisions(perHost + ", jwt_signing_key: private"), "the hosts would get private"},
		"an argument in the project":     {provisions("helper_on: controller, helper: ../helper --key=private"), "the hosts would get private"},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := open(t, files{"settle.yaml": row.manifest, "private": "a b", "part.yaml": provisions(perHost), "types/node/type.yaml": provisions(perHost)})
			p.Calls.AreAllowed = true
			problems, refused := p.Check(t.Context())
			if (refused == nil) != (row.want == "") || !strings.Contains(problems.Error(), row.want) {
				t.Fatalf("%v: %v", refused, problems)
			}
			if refused == nil && len(p.newCallServer(t.Context(), &p.selected[0]).grants) != 1 {
				t.Error("the host would not be served")
			}
		})
	}
}

func TestWhichCallsAreServed(t *testing.T) {
	manifest := provisions(perHost+`, tags: [choria], when: inventory.name == "web1"`) + "  - file:\n      - /out: {content: a}\n"
	for name, row := range map[string]struct {
		CallOptions
		host, served int
		isConfirmed  bool
	}{
		"an apply":          {CallOptions{AreAllowed: true}, 0, maxTraversals, false},
		"a plan":            {CallOptions{}, 0, 0, false},
		"another host":      {CallOptions{AreAllowed: true}, 1, 0, false},
		"before the answer": {CallOptions{AreAllowed: true, NeedConfirmation: true}, 0, 0, false},
		"after the answer":  {CallOptions{AreAllowed: true, NeedConfirmation: true}, 0, maxTraversals, true},
		"--only it":         {CallOptions{AreAllowed: true, Selection: model.Selection{Only: []string{"choria"}}}, 0, maxTraversals, false},
		"--only another":    {CallOptions{AreAllowed: true, Selection: model.Selection{Only: []string{"file#/out"}}}, 0, 0, false},
		"--skip-tags":       {CallOptions{AreAllowed: true, Selection: model.Selection{SkipTags: []string{"choria"}}}, 0, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := openValid(t, files{"settle.yaml": manifest})
			p.Calls = row.CallOptions
			delegate, served := prepareHost(t, p, row.host).Delegate, 0
			if row.isConfirmed {
				delegate.Confirm()
			}
			for range 5 {
				if delegate.Serve(wire.Call{ID: "provision#choria"}, nil).Error == "" {
					served++
				}
			}
			if served != row.served {
				t.Errorf("%d calls were served", served)
			}
		})
	}
}

func TestOnlyASeedThatIsASourceIsSent(t *testing.T) {
	written := files{"settle.yaml": provisions(perHost+", jwt_signing_key: issuer.seed") + `  - file:
      - /own: {source: own.seed}
      - /chosen: {source: "${host.hostname}.seed"}
      - /tree: {source: tree, recurse: true}
  - exec:
      - read: {command: "true", inputs: [input.seed, ../outside.seed]}
`}
	for i, name := range []string{"issuer.seed", "own.seed", "web1.seed", "tree/other.seed", "input.seed", "../outside.seed"} {
		written[name] = fmt.Sprintf("%064x\n", i)
	}
	p := openValid(t, written)
	v := prepareHost(t, p, 0)
	if notes := v.Notes().Error(); !strings.Contains(notes, "tree/other.seed") {
		t.Errorf("no note on the copied directory: %s", notes)
	}
	p.Inputs.Foreign = true
	p.Inputs.Inventory = func() *manifests.Inventory { return manifests.SingleInventory("web1", nil) }
	release, err := ListRelease(t.Context(), p.Options, [][]string{nil})
	must(t, err)
	var sent []string
	for _, e := range v.Request.Site.Entries {
		sent = append(sent, e.Name)
	}
	for _, e := range release.Entries {
		sent = append(sent, e.Name)
	}
	sent = slices.DeleteFunc(sent, func(name string) bool { return !strings.HasSuffix(name, ".seed") })
	if !slices.Equal(sent, []string{"own.seed", "own.seed"}) {
		t.Errorf("the host and the release get %q", sent)
	}
}
