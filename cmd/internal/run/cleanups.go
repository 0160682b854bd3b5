package run

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// The engine runs the pairs of `closes`. This file has the parts that concern the whole run.

// listNamedClosers returns the ids of the enabled closers that --only names. They run even if the state has no open pair.
func listNamedClosers(m *model.Manifest, s model.Selection) (ids []string) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.IsCloser() && r.Off == nil && project.IsNamed(r, s.Only) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// selectWithPairs selects resources with their dependencies, and with all of each pair among them. Whether an opener runs
// depends on the whole inside, and on the users of the facts inside.
func selectWithPairs(whole *model.Manifest, ids []string) *model.Manifest {
	part := model.Selection{Only: ids}.Select(whole)
	isOfPair := map[string]bool{}
	for n := range part.Resources {
		if r := &part.Resources[n]; r.IsCloser() {
			for _, id := range slices.Concat([]string{r.Pair.Opener}, r.Pair.Inside, r.Pair.Facts) {
				isOfPair[id] = true
			}
		}
	}
	if len(isOfPair) == 0 {
		return part
	}
	for n := range whole.Resources {
		r := &whole.Resources[n]
		w, waits := r.Spec.(*model.Waiting)
		usesFact := waits && slices.ContainsFunc(w.Facts, func(id string) bool { return isOfPair[id] })
		if !r.OnRequest && (isOfPair[r.ID()] || usesFact) {
			ids = append(ids, r.ID())
		}
	}
	return model.Selection{Only: ids}.Select(whole)
}

// dropFactsInside removes the facts inside a pair, so that they are not read before the run, unless a guard or a condition
// skips the opener. planned has the results for m.
func dropFactsInside(facts []model.Fact, m *model.Manifest, planned []model.Result) []model.Fact {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.IsOpener() && (planned[n].Status != model.Stable || model.HasCause(planned[n].Causes, model.CauseNotNeeded)) {
			facts = slices.DeleteFunc(facts, func(fact model.Fact) bool { return slices.Contains(r.Pair.Facts, fact.ID) })
		}
	}
	return facts
}

// leavesPairOpen reports whether a pass has run an opener, and left its closer to a later pass. A signal between the two
// passes must not end the run then.
func leavesPairOpen(m *model.Manifest, results []model.Result) bool {
	hasOpened := map[*model.CommandPair]bool{}
	for _, n := range m.Order {
		switch r := &m.Resources[n]; {
		case r.IsOpener():
			hasOpened[r.Pair] = results[n].Acted
		case r.IsCloser() && hasOpened[r.Pair] && r.Off == nil && results[n].Status == model.NotReached:
			return true
		}
	}
	return false
}

// noteCleanups adds a note to an apply for each declared closer that is still owed.
func (r *run) noteCleanups() {
	if r.Mode != mode.Apply || r.l.Report.Summary.Cleanups == 0 {
		return
	}
	memory := model.Memory{Owed: r.state.owed()}
	for n := range r.l.Whole.Resources {
		closer := &r.l.Whole.Resources[n]
		if !closer.IsCloser() || !slices.ContainsFunc(memory.OwedTo(closer), func(o model.OwedRefresh) bool { return o.IsCleanup }) {
			continue
		}
		note := newCleanupNote(closer.ID(), closer.Pair.Opener, closer.Off != nil)
		note.Pos = closer.Pos
		r.l.Report.Warnings = append(r.l.Report.Warnings, note)
	}
}

// noteStoredCleanups is noteCleanups for settle undo, which has the state but no manifest, and runs no closer.
func (r *run) noteStoredCleanups() {
	isNoted := map[string]bool{}
	for _, o := range r.state.owed() {
		if o.IsCleanup && !isNoted[o.ID] {
			isNoted[o.ID] = true
			note := newCleanupNote(o.ID, cmp.Or(o.By, "its opener"), false) // a lost state names no opener
			note.File = r.l.Report.Manifest
			r.l.Report.Warnings = append(r.l.Report.Warnings, note)
		}
	}
}

// newCleanupNote returns the note on an outstanding cleanup. isOff is set if a condition disables the closer.
func newCleanupNote(closer, opener string, isOff bool) model.Problem {
	id := shelltext.Quote(closer)
	next := "the next apply runs it, and settle apply --only " + id + " runs it alone"
	if isOff {
		next = "it runs once its condition is true"
	}
	return model.Problem{
		ID: closer, Note: true, IsAlert: true,
		Message:    "the cleanup after " + opener + " is outstanding",
		Suggestion: fmt.Sprintf("%s; if you have cleaned up by hand, run settle forget %s", next, id),
	}
}
