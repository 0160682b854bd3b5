package render

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// The resource at which a saved plan stops is not reached either, and has a reason of its own.
func TestAFoldedRowHasTheReasonOfAllItsResources(t *testing.T) {
	var r model.Report
	for range 2 * skipsAll {
		r.Resources = append(r.Resources, model.ResourceReport{Status: model.NotReached, Reason: "the run stopped"})
	}
	r.Resources[skipsListed].Reason = "content differs"
	rows := tableRows(&r, Options{}, nil)
	if last := rows[len(rows)-1]; last.id != "6 more" || last.note != "the run stopped" {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestARowBreaksBetweenPhrasesAndSaysAStartOnce(t *testing.T) {
	rule := outcome("rule#ssh", 1, model.MayRun, "action allow, port 22, protocol tcp, from any, to any; known after package#tools; now: no ufw")
	web := outcome("service#web", 2, model.WouldRun, "inactive")
	web.Action, web.Diff = model.ActionCreate, "- inactive (dead)\n+ running"
	text := string(Text([]model.Report{report("plan", 0, []model.ResourceReport{rule, web})}, Options{Columns: 80}))
	if !strings.Contains(text, "to any;\n    known after package#tools; now: no ufw\n") || strings.Count(text, "inactive") != 1 {
		t.Errorf("the plan is:\n%s", text)
	}
}

func TestAPlanCountsTheLongDiffOfARole(t *testing.T) {
	for _, c := range []struct {
		situation string
		edit      func(*model.ResourceReport, *Options)
		isCounted bool
	}{
		{"a long diff", func(*model.ResourceReport, *Options) {}, true},
		{"a short diff", func(o *model.ResourceReport, _ *Options) { o.Diff = strings.Repeat("+code\n", maxRoleDiff) }, false},
		{"with -v", func(_ *model.ResourceReport, opts *Options) { opts.Verbose = true }, false},
		{"outside a role", func(o *model.ResourceReport, _ *Options) { o.Brief.Role.ID = "" }, false},
		{"an edit by hand", func(o *model.ResourceReport, _ *Options) { o.Causes[0].Kind = model.CauseChangedOutside }, false},
		{"a sudo rule", func(o *model.ResourceReport, _ *Options) { o.Causes[0].Object.Name = "/etc/sudoers.d/app" }, false},
	} {
		o, opts := outcome("file#app#shop/script", 1, model.WouldRun, "content differs"), Options{}
		o.Action, o.Brief.Role.ID, o.Diff = model.ActionChange, "app#shop", strings.Repeat("+code\n", maxRoleDiff+1)
		o.Causes = []model.Cause{{Kind: model.CauseDiffers, Property: "content", Object: model.PathObject("/usr/local/lib/app")}}
		c.edit(&o, &opts)
		text := string(Text([]model.Report{report("plan", 0, []model.ResourceReport{o})}, opts))
		isCounted := strings.Contains(text, "a diff of 21 lines: -v shows it")
		if isCounted != c.isCounted || isCounted == strings.Contains(text, "+code") {
			t.Errorf("%s: the plan is:\n%s", c.situation, text)
		}
	}
}
