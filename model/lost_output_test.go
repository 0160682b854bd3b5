package model_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestLostOutputLastsUntilTheCommandRunsAgain(t *testing.T) {
	command := &model.Resource{Type: "exec", Name: "dump"}
	id := command.ID()
	for name, test := range map[string]struct {
		next   model.Record
		isLost bool
	}{
		"a new last state":    {model.Record{Kind: model.RecordLastState, ID: id, LastState: "a"}, true},
		"another command":     {model.Record{Kind: model.RecordEnded, ID: "exec#other", End: model.EndChanged}, true},
		"a start that failed": {model.Record{Kind: model.RecordEnded, ID: id, End: model.EndNothing}, true},
		"another run":         {model.Record{Kind: model.RecordEnded, ID: id, End: model.EndStable}, false},
		"forget":              {model.Record{Kind: model.RecordForget, ID: id}, false},
		"forget of all":       {model.Record{Kind: model.RecordForget}, false},
	} {
		lost := model.Record{Kind: model.RecordEnded, ID: id, End: model.EndChanged, IsOutputLost: true}
		records := []model.Record{lost, test.next}
		for _, journal := range [][]model.Record{records, model.Compact(records, "")} {
			if memory := model.Replay(journal); memory.HasLostOutput(command) != test.isLost {
				t.Errorf("after %s: want %t for %+v", name, test.isLost, journal)
			}
		}
	}
}
