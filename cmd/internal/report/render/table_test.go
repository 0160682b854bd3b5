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
