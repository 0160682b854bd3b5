package engine_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestPlanOfAResourceBehindACommand(t *testing.T) {
	t.Parallel()
	var (
		read    = model.Basis{Read: []string{"content"}}
		unread  = model.Basis{Unread: []string{"onlyif", "unless"}}
		guarded = model.Basis{Read: []string{"onlyif"}, Guards: []model.GuardResult{{Property: "onlyif"}}}
		awaited = model.AwaitedError{Object: model.PathObject("/src")}
	)
	for _, row := range []struct {
		name     string
		decision model.Decision
		err      error
		want     string
		isInSync bool
	}{
		{
			name: "it is as declared", decision: model.Decision{Basis: read},
			want: "needs no change now, but may need one after t#setup", isInSync: true,
		},
		{
			name: "it is absent as declared", decision: model.Decision{Basis: read, Action: model.ActionRemove},
			want: "if t#setup creates /conf",
		},
		{name: "its guards are not read", decision: model.Decision{Basis: unread}, want: "onlyif and unless not read"},
		{
			name: "its reason already names the doubt",
			decision: model.Decision{
				Act: true, Reason: "newer, if there is one", Basis: read, Prediction: model.Prediction{Hedged: true},
			},
			want: "newer, if there is one",
		},
		{
			name: "it may change nothing",
			decision: model.Decision{
				Act: true, Action: model.ActionCreate, Reason: "missing", Basis: read,
				Prediction: model.Prediction{MayChange: true},
			},
			want: "missing; known after t#setup",
		},
		{
			name: "it has to stay", decision: model.Decision{Prospects: model.Prospects{Keep: "in use"}},
			want: "will be kept (in use), unless t#setup changes that",
		},
		{name: "it waits for a file", err: awaited, want: "once t#setup has created /src"},
		{
			name: "it waits, and has a guard", decision: model.Decision{Basis: guarded}, err: awaited,
			want: awaited.Error() + "; checked again after t#setup",
		},
		{
			name: "it waits, and has unread guards", decision: model.Decision{Basis: unread}, err: awaited,
			want: "onlyif and unless not read; " + awaited.Error(),
		},
	} {
		conf := scripted{name: "conf", require: "setup", resource: owningPath("/conf")}
		conf.decision, conf.checkErr = row.decision, row.err
		o := planScripted(t, dueCommand("setup"), conf).result("conf")
		if o.Status != model.MayRun || o.Reason != row.want || o.Brief.IsInSync != row.isInSync {
			t.Errorf("%s: %s: %q, in sync: %v; want %q", row.name, o.Status, o.Reason, o.Brief.IsInSync, row.want)
		}
	}
}

// A refresh is assumed if no change is known to have caused it. So is the change of a resource that acts only for it.
func TestAssumedRefreshPassesOnlyThroughResourcesWithoutOwnWork(t *testing.T) {
	t.Parallel()
	refreshed := model.Decision{Act: true, Causes: []model.Cause{{Kind: model.CauseRefresh}}}
	differs := model.Decision{Act: true, Causes: []model.Cause{{Kind: model.CauseGuard}}}
	missing := model.Decision{Act: true, Missing: true}
	for _, row := range []struct {
		name      string
		exec      *model.Exec
		decision  model.Decision
		isAssumed bool
	}{
		{"a refreshonly command", &model.Exec{IsRefreshOnly: true}, differs, true},
		{"a command that is otherwise up to date", &model.Exec{}, refreshed, true},
		{"a command whose path is missing", &model.Exec{}, missing, false},
		{"a running service", nil, refreshed, true},
		{"a resource with another cause", nil, differs, false},
		{"a resource that states no cause", nil, decidesToAct, false},
	} {
		first := scripted{name: "first", decision: row.decision, resource: model.Resource{Exec: row.exec}}
		second := refreshOnlyCommand("second", "first")
		owed := []model.OwedRefresh{{ID: "t#first", By: "t#killed", IsAssumed: true}}
		plan := model.Plan{Memory: model.Memory{Owed: owed}}
		w := walkScripted(t.Context(), []scripted{first, second}, plan, engine.Options{})
		if a, b := w.result("first").IsAssumed, w.result("second").IsAssumed; a != row.isAssumed || b != a {
			t.Errorf("%s: assumed: %v, its subscriber: %v, want %v", row.name, a, b, row.isAssumed)
		}
	}
}
