package model_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestPredictionsBelowDirectory(t *testing.T) {
	var outcomes model.Outcomes
	for _, name := range []string{"/a/b/c", "/a/b/c", "/a", "/a/b/d/e", "/a/b", "/ab/f", "/g", "/g/h"} {
		outcomes.Add("file#"+name, true, []model.Outcome{{Object: model.PathObject(name)}})
	}
	outcomes.Add("package#p", true, []model.Outcome{{Object: model.PackageObject("p/backports")}})
	for dir, want := range map[string]string{
		"":       "/a /a/b /a/b/c /a/b/d/e /ab/f /g /g/h",
		"/a":     "/a/b /a/b/c /a/b/d/e",
		"/a/b/d": "/a/b/d/e",
		"/g":     "/g/h",
		"/a/b/c": "",
		"/other": "",
		"p":      "",
	} {
		ahead := outcomes.PlannedState()
		var names []string
		for _, o := range ahead.ListBelow(dir) {
			names = append(names, o.Name)
		}
		slices.Sort(names)
		if got := strings.Join(names, " "); got != want || ahead.ChangesBelow(dir) != (want != "") {
			t.Errorf("below %q: %q and ChangesBelow %t, want %q", dir, got, ahead.ChangesBelow(dir), want)
		}
	}
}

func TestPeekRecordsNoDoubt(t *testing.T) {
	var outcomes model.Outcomes
	outcomes.Add("git#app", false, []model.Outcome{{Object: model.PathObject("/app"), Unknown: true}})
	ahead := outcomes.PlannedState()
	if o, ok := ahead.Peek(model.PathObject("/app/conf")); !ok || !o.Unknown || ahead.Doubt() != "" {
		t.Errorf("got %+v, %t and the doubt %q, want an unknown prediction and no doubt", o, ok, ahead.Doubt())
	}
}
