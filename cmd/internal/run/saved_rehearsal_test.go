package run

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestARehearsalAllowsWhatThePlanHasShown(t *testing.T) {
	type d = model.SavedDecision
	stable, due, may := d{Status: model.Stable}, d{Status: model.WouldRun, Diff: "a"}, d{Status: model.MayRun}
	for name, c := range map[string]struct {
		was, now    d
		first, rest string // a part of the difference, before any change and after a reboot
	}{
		"the same":          {due, due, "", ""},
		"a new change":      {stable, due, "did not show", "did not show"},
		"a new doubt":       {stable, may, "did not show", "did not show"},
		"a new resource":    {d{Status: model.NotReached}, due, "did not show", "did not show"},
		"done meanwhile":    {due, stable, "now it is unchanged", ""},
		"a broken guard":    {stable, d{Status: model.Failed}, "otherwise", ""},
		"a doubt that ends": {may, stable, "", ""},
		"a doubt comes out": {may, due, "", ""},
		"an edited file":    {d{Status: model.MayRun, Edited: true}, due, "was changed after", "was changed after"},
		"another diff":      {due, d{Status: model.WouldRun, Diff: "b"}, "another change", "another change"},
		"other inputs":      {d{Status: model.WouldRun, Inputs: "a"}, d{Status: model.WouldRun, Inputs: "b"}, "inputs", "inputs"},
		"fewer packages":    {d{Status: model.WouldRun, Steps: []string{"a", "b"}}, d{Status: model.WouldRun, Steps: []string{"b"}}, "", ""},
		"another version":   {d{Status: model.MayRun, Steps: []string{"a"}}, d{Status: model.MayRun, Steps: []string{"b"}}, "another change", "another change"},
	} {
		for isRest, want := range map[bool]string{false: c.first, true: c.rest} {
			if got := describeDifference(c.was, c.now, isRest); !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("%s, after a reboot %t: got %q, want %q", name, isRest, got, want)
			}
		}
	}
}
