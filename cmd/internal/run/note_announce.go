package run

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// maxAbsentKeys limits the stored keys of warnings that the present run does not have. They are kept because a run with
// --only, or with a failure, lacks warnings that the next run has again.
const maxAbsentKeys = 1000

// addControllerNotes adds the notes that the controller has sent over ssh. They pass through the host because the controller
// has no state for announceOnce.
func (r *run) addControllerNotes() {
	if r.l.Guest == nil {
		return
	}
	for _, note := range r.l.Guest.ListControllerNotes() {
		note.OnceKey = note.Message
		r.l.Report.Warnings = append(r.l.Report.Warnings, note)
	}
}

// announceOnce makes --quiet print each warning with a OnceKey until an apply has reported it, so that a timer sends one mail.
func (r *run) announceOnce() error {
	warnings := groupByOnceKey(&r.l.Report)
	if len(warnings) == 0 {
		return nil
	}
	announced := r.l.Store.ReadAnnounced()
	for key, group := range warnings {
		for _, w := range group {
			w.IsAlert = !slices.Contains(announced, key)
		}
	}
	if r.state.locked == nil {
		return nil
	}
	absent := slices.DeleteFunc(announced, func(key string) bool { return warnings[key] != nil })
	absent = absent[max(0, len(absent)-maxAbsentKeys):]
	return r.state.locked.SaveAnnounced(append(absent, slices.Sorted(maps.Keys(warnings))...))
}

// canPrintOneTimeNotes reports whether the run may have a note that only one apply prints: it writes the state, or is a plan.
func (r *run) canPrintOneTimeNotes() bool {
	return (r.state.locked != nil || r.Mode == mode.Plan) && !r.leavesState
}

// groupByOnceKey returns the warnings that have a OnceKey, by a digest of that key and the resource's id.
func groupByOnceKey(report *model.Report) map[string][]*model.Problem {
	groups := map[string][]*model.Problem{}
	add := func(warnings []model.Problem) {
		for i := range warnings {
			if w := &warnings[i]; w.OnceKey != "" {
				key := sumOnceKey(w)
				groups[key] = append(groups[key], w)
			}
		}
	}
	add(report.Warnings)
	for i := range report.Resources {
		add(report.Resources[i].Warnings)
	}
	return groups
}

// sumOnceKey returns the key under which the state records that w has been reported.
func sumOnceKey(w *model.Problem) string {
	sum := sha256.Sum256([]byte(w.ID + "\x00" + w.OnceKey))
	return hex.EncodeToString(sum[:16])
}
