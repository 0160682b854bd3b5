package run

import (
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
		if r := &m.Resources[n]; r.IsCloser() && r.Off == "" && project.IsNamed(r, s.Only) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// selectWithPairs selects resources with their dependencies, and with all of each pair among them. Whether an opener runs
// depends on the whole inside.
func selectWithPairs(whole *model.Manifest, ids []string) *model.Manifest {
	part := model.Selection{Only: ids}.Select(whole)
	var more []string
	for n := range part.Resources {
		if r := &part.Resources[n]; r.IsCloser() {
			more = append(append(more, r.Pair.Opener), r.Pair.Inside...)
		}
	}
	if more == nil {
		return part
	}
	isUnrequested := map[string]bool{}
	for n := range whole.Resources {
		isUnrequested[whole.Resources[n].ID()] = whole.Resources[n].OnRequest
	}
	more = slices.DeleteFunc(more, func(id string) bool { return isUnrequested[id] })
	return model.Selection{Only: append(more, ids...)}.Select(whole)
}

// leavesPairOpen reports whether a pass has run an opener, and left its closer to a later pass. A signal between the two
// passes must not end the run then.
func leavesPairOpen(m *model.Manifest, results []model.Result) bool {
	hasOpened := map[*model.CommandPair]bool{}
	for _, n := range m.Order {
		switch r := &m.Resources[n]; {
		case r.IsOpener():
			hasOpened[r.Pair] = results[n].Acted
		case r.IsCloser() && hasOpened[r.Pair] && r.Off == "" && results[n].Status == model.NotReached:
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
		id := shelltext.Quote(closer.ID())
		next := "the next apply runs it, and --only " + id + " runs it alone"
		if closer.Off != "" {
			next = "it runs once its condition is true"
		}
		r.l.Report.Warnings = append(r.l.Report.Warnings, model.Problem{Pos: closer.Pos, ID: closer.ID(), Note: true, IsAlert: true, Advice: model.Advice{
			Message:    "the cleanup after " + closer.Pair.Opener + " is outstanding",
			Suggestion: fmt.Sprintf("%s; if you have cleaned up by hand, run settle forget %s", next, id),
		}})
	}
}
