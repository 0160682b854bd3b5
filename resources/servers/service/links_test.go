package service

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/units"
)

func TestLinksFollowOnlyChangesOfTheInstallSection(t *testing.T) {
	const a, b, socket = "a.target.wants/x.service", "b.target.wants/x.service", "sockets.target.wants/x.socket"
	for name, tt := range map[string]struct {
		last, asked, there string
		stale              bool
		steps              string
	}{
		"a drop-in changed":             {linksMark + a, a, a + " " + b, true, ""},
		"a person removed a link":       {linksMark + a + " " + b, a + " " + b, a, true, ""},
		"another target":                {linksMark + a, b, a, false, "enable, unlink " + a},
		"a package moved the link":      {linksMark + a, b, b, false, ""},
		"no target any more":            {linksMark + a, "", a, true, ""},
		"no alias any more":             {linksMark + a + " y.service", a, a + " y.service", true, "unlink y.service"},
		"no Also any more":              {linksMark + a + " " + socket, a, a + " " + socket, true, ""},
		"not known, and not changed":    {"", b, a, false, ""},
		"not known, and a file changed": {"", b, a, true, "enable"},
	} {
		u := units.Unit{ID: "x.service", Stale: tt.stale}
		l := compareLinks(u, strings.Fields(tt.asked), tt.last, func(link string) bool { return slices.Contains(strings.Fields(tt.there), link) })
		var w work
		if l.follow(u, &w); verbs(w) != tt.steps {
			t.Errorf("%s: steps %q, want %q", name, verbs(w), tt.steps)
		}
	}
}

func TestUnmetConditionIsFoundInEachWording(t *testing.T) {
	for log, want := range map[string]string{
		"x.service was skipped because of an unmet condition check (ConditionPathExists=/a (b)).\nmore": "ConditionPathExists=/a (b)",
		"x was skipped because of a failed condition check (ConditionPathExists=/a).":                   "ConditionPathExists=/a",
		"x.service skipped, unmet condition check ConditionPathExists=!/a":                              "ConditionPathExists=!/a",
		"Condition: start condition failed at Mon\n   └─ ConditionUser=root was not met\n":              "ConditionUser=root",
		"Started x.service.": "",
	} {
		if got := findCondition(log); got != want {
			t.Errorf("%q: %q", log, got)
		}
	}
}
