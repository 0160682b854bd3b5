package journal

import (
	"strconv"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestALongPauseDisplacesNoRefusal(t *testing.T) {
	s := Store{Dir: t.TempDir() + "/state", Identity: "web"}
	for n, code := 0, 65; n < keptRefusals+3; n, code = n+1, 75 {
		if err := s.SaveRefused(model.RefusedRun{Run: strconv.Itoa(n), ExitCode: &code}); err != nil {
			t.Fatal(err)
		}
	}
	if runs := s.ReadRefused(); len(runs) != keptRefusals+1 || runs[0].Run != "0" || runs[1].Run != "3" {
		t.Errorf("kept %+v", runs)
	}
}

func TestCompactionKeepsTheLastWholeApply(t *testing.T) {
	records := []model.Record{
		{Kind: model.RecordDone, Run: "whole", Exit: new(1)},
		{Kind: model.RecordDone, Run: "part", Exit: new(1), Keep: 1, IsPartial: true},
	}
	if last := model.LastWhole(model.Compact(records, ""), ""); last == nil || last.Run != "whole" {
		t.Errorf("got %+v", last)
	}
}
