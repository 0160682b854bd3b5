package task

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestOnlyRecordsOfProcessesNeedNoSync(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name          string
		record        model.Record
		durable, want bool
	}{
		{"a start", model.Record{Kind: model.RecordBegan}, false, true},
		{"a start that the engine syncs", model.Record{Kind: model.RecordBegan}, true, false},
		{"a process", model.Record{Kind: model.RecordProcess}, false, true},
		{"a success", model.Record{Kind: model.RecordEnded, End: model.EndChanged}, true, true},
		{"a failure", model.Record{Kind: model.RecordEnded, End: model.EndFailed}, true, false},
		{"lost output", model.Record{Kind: model.RecordEnded, End: model.EndChanged, IsOutputLost: true}, true, false},
		{"a last state", model.Record{Kind: model.RecordLastState}, false, false},
		{"a pending refresh", model.Record{Kind: model.RecordOwed}, false, false},
	} {
		if got := isPlainRecord(&row.record, row.durable); got != row.want {
			t.Errorf("%s: got %t, want %t", row.name, got, row.want)
		}
	}
}
