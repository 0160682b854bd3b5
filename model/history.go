package model

import (
	"slices"
	"strconv"
	"time"
)

// DefaultKeep is the number of runs that a history keeps of each sort: runs that
// converged at once (see Converged), and the others.
const DefaultKeep = 50

// RunRecord is one run in the history.
type RunRecord struct {
	Run         string            `json:"run"`
	Started     time.Time         `json:"started"`
	DurationMS  int64             `json:"duration_ms"`
	User        string            `json:"user"`
	Admin       string            `json:"admin,omitempty"` // the user behind sudo
	Mode        string            `json:"mode"`
	ExitCode    *int              `json:"exit_code"` // nil without an end in the journal
	Summary     Summary           `json:"summary"`
	Labels      map[string]string `json:"labels,omitempty"` // given with --label
	Outcome     RunOutcome        `json:"outcome,omitzero"`
	ContinuedBy string            `json:"continued_by,omitempty"` // the run after the reboot that has ended this one
	Running     bool              `json:"-"`                      // it has not ended yet; if false and without an exit code, it was killed
	RunOrigin
}

// DescribeUser names a user, and the admin who has become that user with sudo: "ana as root".
func DescribeUser(user, admin string) string {
	if admin == "" {
		return user
	}
	return admin + " as " + user
}

// Converged reports whether the run found every resource stable.
func (r *RunRecord) Converged() bool {
	return r.ExitCode != nil && *r.ExitCode == 0 && r.Summary.Count[Stable] == r.Summary.Total
}

// History returns the runs of a journal, oldest first. It keeps the last ones of
// each sort, as many as the last run was told to keep. A run without an end in the
// journal was killed, unless it is the run named by running.
func History(records []Record, running string) []RunRecord {
	runs := slices.Grow([]RunRecord(nil), min(len(records), 2*DefaultKeep))
	at := map[string]int{} // indexes into runs
	keep := 0
	for _, record := range records {
		if record.Kind != RecordRun && record.Kind != RecordDone {
			continue
		}
		run := RunRecord{Run: record.Run, Started: record.Time, DurationMS: record.Took, User: record.User, Admin: record.Admin, Mode: modeApply, ExitCode: record.Exit, Labels: record.Labels, Outcome: record.Outcome, RunOrigin: record.RunOrigin}
		if record.Summary != nil {
			run.Summary = *record.Summary
		}
		if record.Kind == RecordDone {
			keep = record.Keep
		}
		if i, ok := at[run.Outcome.Continues]; ok {
			runs[i].ContinuedBy = run.Run
		}
		if i, ok := at[record.Run]; ok {
			run.ContinuedBy = runs[i].ContinuedBy
			runs[i] = run
			continue
		}
		at[record.Run] = len(runs)
		runs = append(runs, run)
	}
	if i, ok := at[running]; ok {
		runs[i].Running = runs[i].ExitCode == nil
	}
	if keep == 0 {
		keep = DefaultKeep
	}
	return retain(runs, keep)
}

// retain drops the oldest runs of each sort beyond keep, in place.
func retain(runs []RunRecord, keep int) []RunRecord {
	room := map[bool]int{true: keep, false: keep}
	first := len(runs)
	for i := len(runs) - 1; i >= 0; i-- {
		sort := runs[i].Converged()
		if room[sort]--; room[sort] < 0 {
			continue
		}
		first--
		runs[first] = runs[i]
	}
	return runs[first:]
}

// Compact returns a shorter journal with the same memory and the same history. It
// must not be called while a run goes on. boot is the id of this boot.
func Compact(records []Record, boot string) []Record {
	var short []Record
	kept := map[string]bool{}
	for _, record := range records {
		if record.Kind == RecordDone {
			clear(kept)
			kept[record.Run] = true // the last end tells how many runs to keep
		}
	}
	for _, run := range History(records, "") {
		kept[run.Run] = true
	}
	last, _ := findLastChange(records)
	kept[last] = true
	if whole := LastWhole(records, ""); whole != nil {
		kept[whole.Run] = true
	}
	ended := map[string]bool{}
	for _, record := range slices.Backward(records) {
		if record.Kind == RecordForget && !ended[last] { // LastChange counts the forgets after that run
			short = append(short, record)
		}
		if !kept[record.Run] || record.Kind != RecordRun && record.Kind != RecordDone || ended[record.Run] {
			continue
		}
		ended[record.Run] = true
		short = append(short, record)
	}
	slices.Reverse(short)
	memory := ReplayAt(records, Present{Boot: boot})
	return append(short, memory.Records()...)
}

// LastChange identifies the last event of a journal that voids a saved plan: a forget, or a run
// that has changed something, has not succeeded, or has applied a saved plan.
func LastChange(records []Record) string {
	run, forgets := findLastChange(records)
	return run + "+" + strconv.Itoa(forgets)
}

func findLastChange(records []Record) (run string, forgets int) {
	idle := map[string]bool{}
	for _, r := range slices.Backward(records) {
		switch {
		case r.Kind == RecordForget:
			forgets++
		case r.Kind != RecordRun && r.Kind != RecordDone, idle[r.Run]:
		case r.Summary != nil && !r.Planned && (&RunRecord{ExitCode: r.Exit, Summary: *r.Summary}).Converged():
			idle[r.Run] = true
		default:
			return r.Run, forgets
		}
	}
	return "", forgets
}
