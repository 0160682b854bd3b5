package prune_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

func TestLeftoverKnowsWhyItsResourceIsOff(t *testing.T) {
	r := off(file("old", "/srv/old"), "false")
	if l := prune.Review(options(declared{r}, recorded{old})).Leftovers[0]; l.OffBy != r.OffCause() {
		t.Errorf("got %+v", l.OffBy)
	}
}

func TestRemovalKnowsWhetherItIsAStep(t *testing.T) {
	for _, c := range []struct {
		name string
		run  changes
		want bool
	}{
		{"the run removes the object", nil, true},
		{"without prune, the type is only asked whether it is gone", changes{withoutPrune}, false},
		{"the same for an object that stays", changes{partial}, false},
	} {
		got := prune.Review(options(nil, recorded{old}, c.run...)).Leftovers[0].Spec.(spec).of
		if got.IsStep != c.want || got.Object != old.Object {
			t.Errorf("%s: the type gets %+v", c.name, got)
		}
	}
}

func TestLoginsOfALeaverAreClosed(t *testing.T) {
	ann, ofAnn := madeUser("ann"), needs(model.UserObject("ann"))
	for _, c := range []struct {
		name     string
		declared declared
		record   model.Creation
		run      changes
		want     bool
	}{
		{name: "its removal may have to wait", record: ann, want: true},
		{name: "it stays only for its home", declared: declared{file("rc", "/home/ann/.profile", ofAnn)}, record: ann, want: true},
		{name: "it owns the files of a service", declared: declared{file("a", "/srv/a", ofAnn)}, record: ann},
		{name: "it may have left by accident", record: ann, run: changes{partial}},
		{name: "the manifest does not prune", record: ann, run: changes{withoutPrune}},
		{name: "a membership is no account", record: membership("ann")},
		{name: "its type cannot close it", record: made("rule#ann", model.UserObject("ann"))},
	} {
		records := prune.Review(options(c.declared, recorded{c.record}, c.run...))
		if got := records.MakeLoginExpiry(records.Leftovers[0]) != nil; got != c.want {
			t.Errorf("%s: closed is %t", c.name, got)
		}
	}
}
