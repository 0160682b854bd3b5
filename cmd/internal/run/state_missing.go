package run

import (
	"cmp"
	"maps"
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// recovery implements `on_missing_state: refresh` for a state that is missing or outdated. An unrecorded apply may have
// changed anything, so the resources of findRepeatable are refreshed once, and every command with `inputs` runs again.
type recovery struct {
	run     string
	handled map[string]bool // see journal.Outdated
}

func (j *Request) chooseOnMissingState(l *scope.Project) string {
	return cmp.Or(j.OnMissingState, l.Manifest.OnMissingState, os.Getenv("SETTLE_ON_MISSING_STATE"))
}

// newRecovery returns the recovery that a state needs, or nil.
func (j *Request) newRecovery(l *scope.Project, isFound bool, marker *journal.Outdated) *recovery {
	isCurrent := isFound && marker == nil
	if isCurrent || j.chooseOnMissingState(l) != "refresh" {
		return nil
	}
	c := &recovery{}
	if j.Mode != mode.Plan { // a plan's run id is never stored
		c.run = l.Report.Run
	}
	if isFound {
		c.handled = maps.Clone(marker.Handled)
	}
	return c
}

// update adds the recovery's work to memory, and returns the records for the journal. Call it after each load of the
// manifest, because a fact can add subscribers. c may be nil.
func (c *recovery) update(manifest *model.Manifest, memory *model.Memory) (records []model.Record) {
	if c == nil {
		return nil
	}
	if c.handled == nil {
		c.handled = map[string]bool{}
		memory.LastStates = maps.Clone(memory.LastStates) // the journal caches this map
		for _, id := range listCommandsWithInputs(memory) {
			delete(memory.LastStates, id)
			records = append(records, model.Record{Kind: model.RecordLastState, ID: id})
		}
	}
	isRepeatable := findRepeatable(manifest)
	for _, owed := range model.OweAll(manifest, c.run) {
		if isRepeatable[owed.ID] && !c.handled[owed.ID] {
			c.handled[owed.ID] = true
			records = append(records, owed)
		}
	}
	memory.Owe(records)
	return records
}

// findRepeatable returns the set of the resources that a recovery may refresh: closers, commands with `undo: again`,
// subscribers of files, and all that are not commands, such as services. Any other command may load the first data, as
// initdb does, which subscribes to a directory or a package.
func findRepeatable(m *model.Manifest) map[string]bool {
	ids := map[string]bool{}
	subscribesToFile := func(e model.Edge) bool { return e.Refresh && m.Resources[e.On].WritesFiles() }
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Exec == nil || r.IsCloser() || r.RunsAgain() || slices.ContainsFunc(r.Upstream, subscribesToFile) {
			ids[r.ID()] = true
		}
	}
	return ids
}

// listCommandsWithInputs returns the ids of the commands for which the state has a digest of their inputs.
func listCommandsWithInputs(memory *model.Memory) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(memory.LastStates)), func(id string) bool {
		ref, _ := model.ParseRef(id)
		return ref.Type != "exec"
	})
}

// handleMissingState applies `on_missing_state` if the state is missing or outdated. It writes nothing, because the run may
// still be refused.
func (r *run) handleMissingState(m *runState) *exit.Refusal {
	l := r.l
	if m.isJournalLost {
		r.scope.WarnNow(state.DescribeLostJournal(l.Report.State.Dir),
			"bring it back, or repeat the reloads once with --on-missing-state refresh")
	}
	m.recovery = r.newRecovery(l, l.Report.State.Found, m.outdated)
	switch {
	case !l.Report.State.Found:
		return r.checkMissingState(m)
	case m.outdated != nil:
		return r.checkOutdatedState(m)
	}
	return nil
}

func (r *run) checkMissingState(m *runState) *exit.Refusal {
	if len(model.OweAll(r.l.Whole, "")) == 0 {
		return nil
	}
	problem := "no state of earlier runs in " + r.l.Report.State.Dir
	if r.chooseOnMissingState(r.l) == "" && !m.isJournalLost && r.InPipeline {
		r.scope.WarnNow(problem+": "+state.LostRefreshes, "give --on-missing-state refresh, or for a first run --on-missing-state ignore")
	}
	return r.checkOnMissingState(problem, "bring it back, or apply once with --on-missing-state refresh")
}

func (r *run) checkOutdatedState(m *runState) *exit.Refusal {
	if len(model.OweAll(r.l.Whole, ""))+len(listCommandsWithInputs(&m.Memory))+len(r.l.Facts.Unread) == 0 {
		r.scope.Alert(health.OutdatedState, "one apply brings it up to date")
		return nil
	}
	if refused := r.checkOnMissingState(health.OutdatedState, "apply once with --on-missing-state refresh"); refused != nil {
		return refused
	}
	switch {
	case m.recovery == nil && r.Mode == mode.Plan:
		r.scope.Alert(health.OutdatedState+": "+state.LostRefreshes, "apply once with --on-missing-state refresh")
	case m.recovery == nil:
		r.scope.Alert(health.OutdatedState+": "+state.LostRefreshes, "if so, apply with --refresh ID")
	case m.outdated.Handled != nil:
		r.scope.Alert(health.OutdatedState, "an apply that reads all facts refreshes the remaining subscribers")
	default:
		r.scope.Alert(health.OutdatedState, "the apply repeats the reloads, the subscribers of files, and every command with inputs")
	}
	return nil
}

// checkOnMissingState refuses the run if `on_missing_state` is fail or invalid.
func (r *run) checkOnMissingState(problem, advice string) *exit.Refusal {
	switch action := r.chooseOnMissingState(r.l); action {
	case "", "ignore", "refresh":
		return nil
	case "fail":
		return exit.Refuse(exit.Unwritten, "%s: %s (on_missing_state: fail): %s", r.l.Report.Manifest, problem, advice).
			See("state#machines-that-lose-their-state")
	default:
		return exit.Refuse(exit.Usage, "SETTLE_ON_MISSING_STATE is %q: set it to ignore, refresh or fail", action)
	}
}

// recordRecovery writes the recovery's work to the journal, and then removes the marker of an outdated state. The marker
// stays while an unread fact may hide a subscriber. In a plan, only the memory changes.
func (m *runState) recordRecovery(l *scope.Project) error {
	hasMarker := m.outdated != nil && m.locked != nil
	if err := m.Append(m.recovery.update(l.Whole, &m.Memory), hasMarker); err != nil || !hasMarker {
		return err
	}
	m.locked.MarkPlanned() // older saved plans must stay invalid, even if this run changes nothing
	if m.recovery != nil && len(l.Facts.Unread) > 0 {
		return m.locked.SaveOutdated(&journal.Outdated{Handled: m.recovery.handled})
	}
	return m.locked.SaveOutdated(nil)
}
