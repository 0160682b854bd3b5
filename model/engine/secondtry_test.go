package engine_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/packages"
)

// aroundAPackage declares a package, the resource as "a", and the package's repository. The package waits for the repository,
// so "a" runs before the package although it is declared after it. If "a" fails, the engine tries it again after the package.
func aroundAPackage(between scripted) []scripted {
	between.name = "a"
	return []scripted{
		{
			name: "package", needs: "repository", resource: claiming(model.ClaimNeeds, packages.Repository("")),
			decision: decidesToAct,
		},
		between,
		{name: "repository", resource: claiming(model.ClaimProvides, packages.Repository("")), decision: decidesToAct},
	}
}

func TestFailuresThatGetASecondTryAfterAPackage(t *testing.T) {
	warns := model.Effect{Began: true, Messages: model.NewMessages([]string{"doubtful"}, nil)}
	for _, row := range []struct {
		name     string
		resource scripted
		isStrict bool
		tries    int
	}{
		{name: "an ordinary failure", resource: scripted{effect: warns}, tries: 2},
		{name: "no second try after a warning under --strict", resource: scripted{effect: warns}, isStrict: true, tries: 1},
		{name: "no second try after a failure that sets a hold", resource: scripted{effect: model.Effect{Began: true, Holds: true}}, tries: 1},
	} {
		t.Run(row.name, func(t *testing.T) {
			a := row.resource
			a.decision, a.runErr = decidesToAct, errScripted
			w := walkScripted(t.Context(), aroundAPackage(a), model.Plan{}, engine.Options{WarningsFail: row.isStrict})
			if tries := len(w.spec("a").stages); tries != row.tries || w.result("a").Attempts != tries || w.statuses() != "changed failed changed" {
				t.Errorf("%s after %d tries, want %d", w.statuses(), tries, row.tries)
			}
		})
	}
}

func TestSecondTryGetsTheStateThatTheFirstTryLeft(t *testing.T) {
	a := scripted{
		about: model.About{Creates: true}, decision: model.Decision{Act: true, Basis: model.Basis{Missing: true}},
		effect: model.Effect{Began: true}, runErr: errScripted,
	}
	memory := model.Memory{LastStates: map[string]string{"t#a": "old"}}
	second := walkScripted(t.Context(), aroundAPackage(a), model.Plan{Memory: memory}, engine.Options{RemembersState: true}).spec("a")
	if ask := second.lastAsk; ask.Last.Unfinished != "r1" || ask.Last.State != "" {
		t.Errorf("unfinished in %q, last state %q; want r1 and none", ask.Last.Unfinished, ask.Last.State)
	}
	if tag := second.stages[0].ProcessTag; tag == second.stages[1].ProcessTag {
		t.Errorf("the processes of both tries have the tag %q", tag)
	}
}

func TestPlanDropsAnObstacleThatThePackageRemoves(t *testing.T) {
	isFirst := true
	a := scripted{decision: decidesToAct, onCheck: func(_ model.Ask, d *model.Decision) error {
		if isFirst {
			d.Obstacles = []error{errScripted}
		}
		isFirst = false
		return nil
	}}
	if o := planScripted(t, aroundAPackage(a)...).result("a"); o.Fails != model.No || len(o.Warnings()) > 0 {
		t.Errorf("fails %d, warnings %q; want the result of the second check", o.Fails, o.Warnings())
	}
}
