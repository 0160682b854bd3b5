package render

import (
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
