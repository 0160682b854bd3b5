package exec

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model"
)

func reverse(t *testing.T, values map[string]model.Value) *model.Reversal {
	t.Helper()
	d, err := declare(t, options(&runner{}), values).Check(t.Context(), model.Ask{
		NeedsReversal: true, Refresh: model.PendingRefresh{Due: model.Yes, By: []string{"file#a"}},
	})
	if err != nil || d.Reversal == nil {
		t.Fatalf("Check = %+v, %v", d, err)
	}
	return d.Reversal
}

func TestCommandsWithoutAStepSayWhatLasts(t *testing.T) {
	yes := model.Value{Bool: true}
	for _, row := range []struct {
		values    map[string]model.Value
		lasting   string
		hasAdvice bool
	}{
		{map[string]model.Value{}, "it is a command without undo", false},
		{map[string]model.Value{"refreshonly": yes}, "it is a command without undo", true},
		{map[string]model.Value{"reboots": yes}, "it reboots the machine", false},
		{map[string]model.Value{"undo": text("skip")}, "", false},
		{map[string]model.Value{"unchanged": yes}, "", false},
	} {
		if r := reverse(t, row.values); r.Lasting != row.lasting || (r.Advice != "") != row.hasAdvice ||
			r.Targets != nil {
			t.Errorf("%v: %+v", row.values, r)
		}
	}
}

func TestUndoRefusesWhatIsNoWayBack(t *testing.T) {
	for _, values := range []map[string]model.Value{
		{"undo": text("true")},
		{"undo": text("No")},
		{"undo": text("")},
		{"undo": list()},
		{"undo": text("a | b")},
		{"undo": list("rm"), "provider": text("shell")},
		{"undo": text("again"), "reboots": {Bool: true}},
	} {
		b := body(t, values)
		Type(options(&runner{})).Decode(b)
		if len(b.Problems) != 1 || b.Problems[0].Property != "undo" {
			t.Errorf("%v: %v", values, b.Problems)
		}
	}
}

func TestAnUndoRunsWithoutTheManifest(t *testing.T) {
	dir := t.TempDir()
	for _, row := range []struct {
		undo  model.Value
		ask   model.Ask
		argv  []string
		stdin string
	}{
		{list("rm", "a b", "\xff"), model.Ask{}, []string{"rm", "a b", "\xff"}, ""},
		{
			text("again"),
			model.Ask{Refresh: model.PendingRefresh{Due: model.Yes, By: []string{"file#a"}}},
			[]string{"make", "it"},
			"input",
		},
		{text("again"), model.Ask{}, nil, ""},
	} {
		subject := reverse(t, map[string]model.Value{
			"command": text("make it"), "undo": row.undo, "cwd": text(dir), "environment": pairs("A", "b=c"), "stdin": text("input"), "unless": text("false"),
		}).Targets[0]
		r := &runner{ends: exits(0)}
		step := Reverser(options(r)).Return(model.Return{UndoTarget: subject})
		d, err := step.Check(t.Context(), row.ask)
		if err != nil || d.Act != (row.argv != nil) {
			t.Fatalf("%v: Check = %+v, %v", row.argv, d, err)
		}
		if !d.Act {
			continue
		}
		if _, err := step.Run(t.Context(), model.Stage{}); err != nil {
			t.Fatal(err)
		}
		if c := r.commands[0]; !cmp.Equal(c.Argv, row.argv) || c.Dir != dir || string(c.Stdin) != row.stdin || !slices.Contains(c.Env, "A=b=c") {
			t.Errorf("%v: ran %+v", row.argv, c)
		}
	}
}

func TestAnUndoStaysWithoutItsDirectory(t *testing.T) {
	subject := reverse(t, map[string]model.Value{"undo": text("rm -r build"), "cwd": text("gone")}).Targets[0]
	d, err := Reverser(options(&runner{})).Return(model.Return{UndoTarget: subject}).Check(t.Context(), model.Ask{})
	if err != nil || d.Act || d.Keep == "" {
		t.Errorf("Check = %+v, %v", d, err)
	}
}
