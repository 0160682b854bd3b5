//go:build unix

package journal

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// listCalls returns the records of n calls of a task that runs one command. keep is as in Finish.
func listCalls(n, keep int) (records []model.Record) {
	summary := model.Summarize(false, []model.ResourceReport{{Status: model.Changed}}, 0)
	for i := range n {
		holder := apply(fmt.Sprintf("20260102T030405Z-%06d", i))
		done := holder.runRecord()
		done.Kind, done.Exit, done.Summary, done.Keep = model.RecordDone, new(0), &summary, keep
		records = append(records, holder.runRecord(),
			model.Record{Kind: model.RecordBegan, Run: holder.Run, ID: "exec#test"},
			model.Record{Kind: model.RecordEnded, Run: holder.Run, ID: "exec#test", End: model.EndChanged}, done)
	}
	return records
}

// listLastStates returns a large record for each of n resources. Compaction keeps all of them.
func listLastStates(n int) (records []model.Record) {
	for i := range n {
		records = append(records, model.Record{Kind: model.RecordLastState, ID: fmt.Sprint("file#", i), LastState: strings.Repeat("x", 1000)})
	}
	return records
}

// listConverged returns the records of n converged applies.
func listConverged(n, keep int) []model.Record {
	records := slices.DeleteFunc(listCalls(n, keep), func(r model.Record) bool { return r.Kind != model.RecordDone })
	for i := range records {
		records[i].Summary = &model.Summary{}
	}
	return records
}

// listKilled returns the records of n killed runs, and of a last run that keeps them in the history.
func listKilled(n int) []model.Record {
	records := slices.DeleteFunc(listCalls(n, n), func(r model.Record) bool { return r.Kind != model.RecordRun })
	return append(records, listCalls(1, n)...)
}

func TestWhichJournalsAreCompacted(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		records  []model.Record
		rewrites int  // in three runs
		isLong   bool // afterwards it is above compactAbove
	}{
		"60 calls of a task":                      {listCalls(60, 0), 0, false},
		"300 calls of a task":                     {listCalls(300, 0), 1, false},
		"a large state":                           {listLastStates(200), 0, true},
		"a large state and fewer dropped records": {append(listLastStates(200), listCalls(70, 0)...), 0, true},
		"a large state and more dropped records":  {append(listLastStates(200), listCalls(100, 0)...), 1, true},
		"a long history":                          {listConverged(1000, 1000), 0, true},
		"a long history of killed runs":           {listKilled(2000), 0, true},
		"a long history and dropped records":      {listCalls(1000, 1000), 1, true},
	} {
		s, rewrites := newStore(t), 0
		write(t, s.file("journal"), string(text(row.records...)))
		for n := range 3 {
			j := locked(t, s, fmt.Sprint("r", n))
			j.replace = func(path string, text []byte) error {
				rewrites++
				return replaceFile(path, text)
			}
			if err := j.Finish(&model.Report{}, KeepAsBefore); err != nil {
				t.Fatal(err)
			}
			closed(t, j)
		}
		if size := read(t, s).size; rewrites != row.rewrites || size > compactAbove != row.isLong {
			t.Errorf("%s: %d rewrites, want %d; it has %d bytes", name, rewrites, row.rewrites, size)
		}
	}
}

func TestKeptRunsAreCountedAsInTheHistory(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ converged, others, keep int }{{3, 4, 0}, {60, 4, 0}, {3, 60, 0}, {60, 70, 65}, {3, 4, 1}} {
		converged := listConverged(row.converged, row.keep)
		for i := range converged {
			converged[i].Run += "c"
		}
		j := Journal{records: append(converged, listCalls(row.others, row.keep)...)}
		if got, want := j.countKeptRuns(), len(j.Runs()); got != want {
			t.Errorf("%+v: counted %d runs, want %d", row, got, want)
		}
	}
}

// A saved plan stores LastChange, and stays valid after a converged apply.
func TestAConvergedRunThatCompactsKeepsTheLastChange(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	write(t, s.file("journal"), string(text(append(listCalls(300, 0), model.Record{Kind: model.RecordForget, ID: "exec#test"})...)))
	before := read(t, s)
	finished(t, s, "converged", 0, 0)
	after := read(t, s)
	if after.size >= before.size {
		t.Fatalf("%d bytes are not compacted", before.size)
	}
	diff(t, "last change", before.LastChange(), after.LastChange())
}
