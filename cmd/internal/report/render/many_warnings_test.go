package render

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

// A copy of the list for each resource would take quadratic time, as in a plan of many files whose directory is missing.
func TestWarningsOfManyResourcesAreNotCopiedForEach(t *testing.T) {
	const resources, maxAllocations = 2000, 50
	r := &model.Report{Resources: make([]model.ResourceReport, resources)}
	for i := range r.Resources {
		r.Resources[i].Warnings = []model.Problem{{ID: "file#a"}}
	}
	found := 0
	allocations := testing.AllocsPerRun(1, func() { found = len(allWarnings(r)) })
	if found != resources || allocations > maxAllocations {
		t.Errorf("%d warnings with %.0f allocations, want %d with at most %d", found, allocations, resources, maxAllocations)
	}
}
