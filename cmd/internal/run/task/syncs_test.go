package task

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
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

// syncCounter is a journal that counts the requests for a sync.
type syncCounter struct{ syncs int }

func (c *syncCounter) Append(_ []model.Record, durable bool) error {
	if durable {
		c.syncs++
	}
	return nil
}

func TestPlainJournalSyncsAfterAnyOtherRecord(t *testing.T) {
	t.Parallel()
	counter := &syncCounter{}
	j := &plainJournal{Journal: counter}
	for n, step := range []struct {
		records []model.Record
		durable bool
		syncs   int
	}{
		{[]model.Record{{Kind: model.RecordEnded, End: model.EndChanged}}, true, 0},
		{[]model.Record{{Kind: model.RecordLastState}}, false, 0},
		{nil, true, 1},
	} {
		if err := j.Append(step.records, step.durable); err != nil || counter.syncs != step.syncs {
			t.Errorf("step %d: got %d syncs and %v, want %d", n, counter.syncs, err, step.syncs)
		}
	}
}

func TestHasOnlyPlainCommands(t *testing.T) {
	t.Parallel()
	const id, plain = "exec#a", "- exec: [a: {command: date}]\n"
	const inside = "- exec: [c: {command: date, require: exec#a}]"
	for name, row := range map[string]struct {
		manifest string
		memory   model.Memory
		want     bool
	}{
		"a command":       {manifest: plain, want: true},
		"a file":          {manifest: "- file: [/a: {content: x}]"},
		"a pair":          {manifest: plain + "- exec: [b: {command: date, closes: exec#a}]\n" + inside},
		"a publisher":     {manifest: plain + "- exec: [b: {command: date, subscribe: exec#a}]"},
		"creates":         {manifest: "- exec: [a: {command: date, creates: /a}]"},
		"an owed refresh": {manifest: plain, memory: model.Memory{Owed: []model.OwedRefresh{{ID: id}}}},
		"unfinished":      {manifest: plain, memory: model.Memory{Unfinished: map[string]string{id: "run"}}},
		"lost output":     {manifest: plain, memory: model.Memory{LostOutputs: map[string]bool{id: true}}},
	} {
		s := &Selections{manifest: loadManifest(t, row.manifest), run: &scope.Run{Memory: &row.memory}}
		if got := s.hasOnlyPlainCommands(); got != row.want {
			t.Errorf("%s: got %t, want %t", name, got, row.want)
		}
	}
}
