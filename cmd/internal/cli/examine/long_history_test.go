package examine

import (
	"runtime"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestStatusOfALongHistoryAllocatesLinearly(t *testing.T) {
	summary := model.Summarize(false, []model.ResourceReport{{Status: model.Changed}}, 0)
	countBytes := func(runs int) uint64 {
		s := newState(t)
		var records []model.Record
		for range runs {
			records = append(records, model.Record{Kind: model.RecordDone, Run: s.nameRun(noon), Time: noon, Exit: new(0), Summary: &summary, Keep: runs})
		}
		s.add(applied{records: records, isKilled: true})
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		status := ReadStatus(t.Context(), s.Store, StatusOptions{Now: noon, WithRuns: true})
		runtime.ReadMemStats(&after)
		if len(status.Runs) != runs {
			t.Fatalf("got %d of %d runs: %s", len(status.Runs), runs, status.Error)
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := countBytes(30), countBytes(300); many > 25*few {
		t.Errorf("got %d bytes for 30 runs, and %d for 300", few, many)
	}
}
