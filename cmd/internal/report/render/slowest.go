package render

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// With -v, a run that took longer than slowRunMS names its slowest resources.
const (
	slowRunMS  = 1000
	maxSlowest = 5
)

func totalMS(o *model.ResourceReport) int64 { return o.CheckMS + o.DurationMS }

// listSlowest returns the resources that took the most time in a slow run, the slowest first.
func listSlowest(r *model.Report) (list []*model.ResourceReport) {
	if r.DurationMS <= slowRunMS {
		return nil
	}
	for i := range r.Resources {
		if o := &r.Resources[i]; totalMS(o) > 0 {
			list = append(list, o)
		}
	}
	slices.SortStableFunc(list, func(a, b *model.ResourceReport) int { return cmp.Compare(totalMS(b), totalMS(a)) })
	return list[:min(len(list), maxSlowest)]
}

// slowest lists a slow run's slowest resources, if -v is set.
func (t *textReport) slowest(r *model.Report) {
	if !t.Verbose {
		return
	}
	for i, o := range listSlowest(r) {
		if i == 0 {
			t.line("slowest resources:")
		}
		share := ""
		if o.CheckMS > 0 && o.DurationMS > 0 {
			share = " (" + Duration(o.CheckMS) + " to decide)"
		}
		t.line("  %6s  %s%s", Duration(totalMS(o)), escape.Text(o.ID), share)
	}
}

func (t *hostsText) listSlowest(r *runinfo.HostRun) []string {
	block := textReport{Options: t.Options}
	block.slowest(&r.Report)
	if block.b.Len() == 0 {
		return nil
	}
	return []string{block.b.String()}
}
