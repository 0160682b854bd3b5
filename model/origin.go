package model

import (
	"slices"
	"time"
)

// RunOrigin records what started a run, and what the run applied.
type RunOrigin struct {
	Timer     string `json:"timer,omitempty"`    // a systemd timer unit, or the value of SETTLE_TIMER
	Operator  string `json:"operator,omitempty"` // who started a run over ssh, as USER@HOST
	Commit    string `json:"commit,omitempty"`   // the project's git commit, if any
	IsPartial bool   `json:"partial,omitempty"`  // the run was filtered by --only or tags, or was `settle undo`
}

// IsWhole reports whether the run applied all resources. It also tests for a rollback, because an old record lacks
// IsPartial; see package migrate.
func (r *RunRecord) IsWhole() bool { return !r.IsPartial && r.Outcome.UndoOf == "" }

// RefusedRun is an apply that stopped before its first resource. It is stored outside the journal.
type RefusedRun struct {
	RunRecord
	Error string `json:"error"`
	// Problem is the source position of the first validation error, if the manifest did not load. The message is omitted,
	// because the secrets to redact are unknown.
	Problem *Pos `json:"problem,omitempty"`
	// Follows is the id of the last full apply before this run, or "". It orders the two without relying on the clock.
	Follows string `json:"follows,omitempty"`
	// WaitsSince is set if a pull is waiting for a commit that a person applied, but has not pushed. It is when that commit
	// was applied.
	WaitsSince time.Time `json:"waits_since,omitzero"`
}

// LastWhole returns the last apply of all resources, even if the history no longer lists it, or nil. It ignores the run
// with the id except.
func LastWhole(records []Record, except string) *RunRecord {
	seen := map[string]bool{except: true}
	for _, record := range slices.Backward(records) {
		isOfRun := record.Kind == RecordRun || record.Kind == RecordDone
		if !isOfRun || seen[record.Run] {
			continue
		}
		seen[record.Run] = true
		if run := History([]Record{record}, "")[0]; run.IsWhole() {
			return &run
		}
	}
	return nil
}

// Ended returns when the run ended, or its start time if the end is unknown.
func (r *RunRecord) Ended() time.Time {
	return r.Started.Add(time.Duration(r.DurationMS) * time.Millisecond)
}
