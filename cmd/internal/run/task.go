package run

import (
	"context"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// settle task is one run with one turn for each name. A turn walks that name and its dependencies, as --only would, so a
// resource may run in several turns: `test clean build` builds twice. The lock, the health checks, the holds and the undo
// record belong to the whole run, whose selection is that of all names.

// Task is the part of a Request that only settle task has.
type Task struct {
	Names []string // ids of the named commands, in the order of the command line
	Named []string // Names, plus the members of each named group; it grows if `for_each` over a fact adds members
	Force bool

	PassesStdin bool // the commands in Named inherit settle's standard input
	IsRaw       bool // --raw

	// HasDamagedOutput reports whether settle has altered the binary output of a command. No further name runs then,
	// because it might delete what the output was meant to save. It may be nil.
	HasDamagedOutput func() bool

	AfterLock   *AfterLock // set by the run if the last name has to start after the lock is released
	IsAfterLock bool       // set by the caller when it starts AfterLock
}

// NewTask returns the Task for the commands of m with these ids.
func NewTask(m *model.Manifest, ids []string, force bool) *Task {
	t := &Task{Names: ids, Force: force}
	for _, id := range ids {
		t.Named = append(t.Named, listMembers(m, id)...)
	}
	return t
}

// IsNamed reports whether id is in t.Named.
func (t *Task) IsNamed(id string) bool { return slices.Contains(t.Named, id) }

// listMembers returns id and, for a group, the ids of the resources that it requires, including those of nested groups.
func listMembers(m *model.Manifest, id string) (ids []string) {
	isMember := make([]bool, len(m.Resources))
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		if !isMember[n] && r.ID() != id {
			continue
		}
		ids = append(ids, r.ID())
		for _, e := range r.Upstream {
			if r.Footprint.IsGroup && e.By == model.ByRequire {
				isMember[e.On] = true
			}
		}
	}
	return ids
}

// turn is the walk for one name of settle task.
type turn struct {
	name     string          // the id of the named command
	manifest *model.Manifest // that command and its dependencies
	members  []string        // see listMembers
	isLast   bool
}

// takeTurns gives each name its turn, until one does not succeed. Afterwards r.results and r.last describe all turns.
func (r *run) takeTurns(ctx context.Context) {
	r.turnResults, r.usedFacts, r.ranWith = map[string]model.Result{}, map[string][]string{}, map[string]map[string]model.Reading{}
	for i, name := range r.Task.Names {
		if i > 0 {
			r.state.Memory = r.state.replay()
			r.forgetFactsOf(ctx, name)
			_ = r.scope.LoadAgain(ctx) // discards what types have cached; on error, the loaded manifest is kept
		}
		if !r.takeTurn(ctx, name, i == len(r.Task.Names)-1) {
			break
		}
	}
	r.turn, r.l.Forced = nil, nil
	r.done = map[string]model.Result{}
	for n := range r.l.Manifest.Resources {
		id := r.l.Manifest.Resources[n].ID()
		o := r.turnResults[id] // model.NotReached if no turn had it
		o.ID = id
		r.done[id] = o
	}
	all := r.newScheduleInput()
	all.Unread = nil // this pass only collects the results, so it waits for no fact
	r.walk(ctx, schedule.New(all))
}

// takeTurn walks one name, and reports whether the next name may follow.
func (r *run) takeTurn(ctx context.Context, name string, isLast bool) bool {
	m := model.Selection{Only: []string{name}}.Select(r.l.Whole)
	r.turn, r.done = &turn{name: name, isLast: isLast}, skipIfDisabled(m, name)
	r.selectForTurn(m)
	r.walkPasses(ctx)
	hasSucceeded := r.err == nil && ctx.Err() == nil
	readings := maps.Clone(r.l.Facts.Readings)
	for _, o := range r.results {
		if o.Acted {
			r.ranWith[o.ID] = readings
		}
		r.turnResults[o.ID] = mergeTurns(r.turnResults[o.ID], o)
		hasSucceeded = hasSucceeded && !o.Blocks()
	}
	if r.Task.HasDamagedOutput != nil && r.Task.HasDamagedOutput() {
		return false
	}
	if hasSucceeded && r.Task.AfterLock == nil {
		r.show.Explain(r.explainIdle())
	}
	return hasSucceeded
}

// selectForTurn makes m the resources of the turn. It is called again after facts are read, which may add members to a group.
func (r *run) selectForTurn(m *model.Manifest) {
	t := r.turn
	t.manifest, t.members = m, listMembers(m, t.name)
	r.Task.Named = joinDistinct(r.Task.Named, t.members)
	if r.Task.Force {
		r.l.Forced = t.members
	}
}

// skipIfDisabled returns results for the dependencies of a named command whose condition is false, so that they do not run.
// For any other command it returns nil.
func skipIfDisabled(m *model.Manifest, name string) map[string]model.Result {
	if !slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.ID() == name && r.IsDisabled() }) {
		return nil
	}
	done := map[string]model.Result{}
	for id := range m.ListIDs() {
		done[id] = model.Result{ID: id, Status: model.Stable, Reason: "the condition of " + name + " is false"}
	}
	delete(done, name)
	return done
}

// mergeTurns returns the result of a resource for the report, given its results in the earlier turns and in the latest turn.
func mergeTurns(earlier, latest model.Result) model.Result {
	merged := latest
	switch {
	case earlier.Status == model.NotReached:
		return latest
	case earlier.Acted && !latest.Acted && latest.Status != model.Failed, latest.Status == model.NotReached:
		merged = earlier
	case earlier.Status == model.Changed && latest.Status == model.Stable:
		merged.Status = model.Changed
	}
	if earlier.Acted && latest.Acted {
		merged.Duration += earlier.Duration
	}
	merged.Warnings, merged.Notes = joinDistinct(earlier.Warnings, latest.Warnings), joinDistinct(earlier.Notes, latest.Notes)
	return merged
}

func joinDistinct(a, b []string) []string {
	return slices.Concat(a, slices.DeleteFunc(slices.Clone(b), func(text string) bool { return slices.Contains(a, text) }))
}

// skipRepeats wraps act so that a dependency without guards runs only in the first turn that needs it. Inside a pair it
// runs in each turn, because the closer has run in between. It also runs again if it uses a fact that has changed.
// The commands of a named group count as named.
func (r *run) skipRepeats(act engine.Act) engine.Act {
	isInPair := map[string]bool{}
	for n := range r.turn.manifest.Resources {
		if pair := r.turn.manifest.Resources[n].Pair; pair != nil {
			for _, id := range slices.Concat([]string{pair.Opener, pair.Closer}, pair.Inside) {
				isInPair[id] = true
			}
		}
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		isPlain := t.Resource.Spec.About().Unconditional && !isInPair[t.ID] && t.Ask.Refresh != model.Yes
		hasRun := r.turnResults[t.ID].Acted && !r.usesChangedFact(t.ID)
		if isPlain && hasRun && !slices.Contains(r.turn.members, t.ID) {
			return model.Result{ID: t.ID, Status: model.Stable, Reason: "it has run for an earlier name"}, nil
		}
		return act(ctx, t)
	}
}

// explainIdle returns why no command of the finished turn's name has run, or "".
func (r *run) explainIdle() string {
	var named *model.Resource
	reason, mayForce := "", false
	for n := range r.turn.manifest.Resources {
		command, o := &r.turn.manifest.Resources[n], &r.results[n]
		if command.ID() == r.turn.name {
			named, reason = command, o.Reason
		}
		if !slices.Contains(r.turn.members, o.ID) || command.Footprint.IsGroup {
			continue
		}
		if o.Acted {
			return ""
		}
		mayForce = mayForce || !r.Task.Force && isForceable(command, o)
	}
	if named == nil { // a fact has replaced it by several commands
		return ""
	}
	if named.Footprint.IsGroup && named.Off == "" {
		reason = "no command of the group is due"
	}
	if mayForce && named.Off == "" {
		reason += "; --force runs it"
	}
	return named.Name + " did not run: " + reason
}

// isForceable reports whether only `inputs`, `creates` or `refreshonly` has kept a command from running.
func isForceable(command *model.Resource, o *model.Result) bool {
	isUnpairedExec := command.Type == "exec" && command.Pair == nil
	return isUnpairedExec && !model.HasCause(o.Causes, model.CauseGuard) && !model.HasCause(o.Causes, model.CauseOff)
}

// watchTurn returns the Watch for a pass of a turn. The display has the resources of all turns, so that its indexes and
// its counts stay the same.
func (r *run) watchTurn(walked []model.Resource) engine.Watch {
	all := slices.Clone(r.l.Manifest.Resources)
	indexes := make(map[string]int, len(all))
	for n := range all {
		indexes[all[n].ID()] = n
	}
	shownAs := make([]int, len(walked))
	for n := range walked {
		at, isKnown := indexes[walked[n].ID()]
		if !isKnown {
			at, all = len(all), append(all, walked[n])
		}
		shownAs[n] = at
	}
	done := make(map[string]model.Result, len(all))
	maps.Copy(done, r.turnResults)
	for id, o := range r.done {
		done[id] = mergeTurns(done[id], o)
	}
	return renumber(r.show.Watch(all, done), shownAs)
}

// renumber returns a Watch that calls w with shownAs[n] in place of n.
func renumber(w engine.Watch, shownAs []int) engine.Watch {
	mapped := engine.Watch{
		Started:  func(n int) { w.Started(shownAs[n]) },
		Finished: func(n int, o *model.Result) { w.Finished(shownAs[n], o) },
	}
	if w.Output != nil {
		mapped.Output = func(n int, line []byte) { w.Output(shownAs[n], line) }
	}
	if w.CommandStarts != nil {
		mapped.CommandStarts = func(n int, start model.CommandStart) func([]byte, bool) { return w.CommandStarts(shownAs[n], start) }
	}
	return mapped
}
