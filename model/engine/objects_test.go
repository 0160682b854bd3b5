package engine_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// The count does not depend on timing: the engine starts all ready resources before it handles a result.
func TestResourcesThatMustNotRunAtTheSameTime(t *testing.T) {
	removal, conf := model.Resource{Removal: true}, model.PathObject("/conf")
	for _, row := range []struct {
		name      string
		resources []model.Resource
		most      int // at the same time
	}{
		{"owners of different objects run together", []model.Resource{owningPath("/a"), owningPath("/b")}, 2},
		{
			"owners of one object run one after the other",
			[]model.Resource{owningPath("/conf"), owningPath("/conf"), claiming(model.ClaimRemoves, conf)},
			1,
		},
		{
			"readers of one object run together",
			[]model.Resource{claiming(model.ClaimNeeds, conf), claiming(model.ClaimNeeds, conf)},
			2,
		},
		{"an owner of two parts does not wait for itself", []model.Resource{claiming(model.ClaimOwns, conf, conf)}, 1},
		{"a removal runs alone", []model.Resource{{}, removal, removal, {}}, 1},
		{"resources after a removal run together again", []model.Resource{removal, {}, {}}, 2},
	} {
		t.Run(row.name, func(t *testing.T) {
			var list []scripted
			for i, r := range row.resources {
				list = append(list, scripted{name: string(rune('a' + i)), resource: r, decision: decidesToAct})
			}
			running, most := 0, 0
			watch := engine.Watch{
				Started:  func(int) { running++; most = max(most, running) },
				Finished: func(int, *model.Result) { running-- },
			}
			w := walkScripted(t.Context(), list, model.Plan{}, engine.Options{Jobs: 8, Watch: watch})
			if most != row.most || strings.Count(w.statuses(), "changed") != len(list) {
				t.Errorf("%d at the same time, want %d; statuses: %s", most, row.most, w.statuses())
			}
		})
	}
}

func TestOwnerOfAnObjectRunsAfterAnotherOwnerHasFailed(t *testing.T) {
	a, b := scriptedFile("a", "/conf"), scriptedFile("b", "/conf")
	a.runErr = errScripted
	if got := applyScripted(t, a, b).statuses(); got != "failed changed" {
		t.Errorf("statuses %s, want failed changed", got)
	}
}

func TestCheckInAPlanGetsThePlannedStateOfEarlierResources(t *testing.T) {
	conf := model.PathObject("/conf")
	writer := scriptedFile("a", "/conf")
	writer.decision.Leaves = []model.Outcome{{Object: conf, Directory: true}}
	remover := writer
	remover.resource.Removal = true
	follower := writer
	follower.require = "command"
	for _, row := range []struct {
		name    string
		earlier []scripted
		reader  scripted
		isSeen  bool
		doubt   string // the resource that makes the prediction uncertain
	}{
		{"the planned state of a dependency", []scripted{writer}, scripted{require: "a"}, true, ""},
		{"the planned state of another owner of the object", []scripted{writer}, scripted{resource: owningPath("/conf")}, true, ""},
		{"the planned state of a removal", []scripted{remover}, scripted{}, true, ""},
		{"nothing of an unrelated resource", []scripted{writer}, scripted{}, false, ""},
		{"an owned object without a planned state is unknown", []scripted{scriptedFile("a", "/conf")}, scripted{require: "a"}, false, "t#a"},
		{
			"an object that is only read stays as it is",
			[]scripted{{name: "a", resource: claiming(model.ClaimNeeds, conf), decision: decidesToAct}},
			scripted{require: "a"},
			false, "",
		},
		{"a planned state is uncertain if it depends on a command", []scripted{{name: "command", decision: decidesToAct}, follower}, scripted{require: "a"}, true, "t#command"},
	} {
		t.Run(row.name, func(t *testing.T) {
			reader := row.reader
			reader.name = "reader"
			ahead := planScripted(t, append(row.earlier, reader)...).spec("reader").lastAsk.Planned.State
			if outcome, _ := ahead.Of(conf); outcome.Directory != row.isSeen || ahead.Doubt() != row.doubt {
				t.Errorf("seen: %v, doubt %q; want %v, %q", outcome.Directory, ahead.Doubt(), row.isSeen, row.doubt)
			}
		})
	}
}

// A removal is ordered after all other resources, which must not make its dependents uncertain.
func TestDependentOfARemovalIgnoresUnrelatedPlannedChanges(t *testing.T) {
	w := planScripted(t,
		scripted{name: "command", decision: decidesToAct},
		scripted{name: "removal", resource: model.Resource{Removal: true}},
		scripted{name: "reload", subscribe: "removal"},
		scripted{name: "unrelated"},
	)
	for name, want := range map[string]bool{"removal": true, "reload": false, "unrelated": false} {
		if got := w.spec(name).lastAsk.Planned.Early; got != want {
			t.Errorf("%s follows a planned change: %v, want %v", name, got, want)
		}
	}
}
