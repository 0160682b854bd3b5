package task

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Turns runs the turns of a Call. For each turn, package run calls Next, walks Manifest through Wrap, and calls End.
type Turns struct {
	// These describe the current turn.
	Manifest *model.Manifest // the named commands and their dependencies
	names    []string        // the ids of the named commands
	members  []string        // see listMembers
	reloads  map[string]bool // see model.Selection
	index    int             // in Call.turns; -1 before the first

	latest     []model.Result          // of the turn that has ended last
	isComplete bool                    // the last turn has succeeded
	reportable []model.Resource        // the names on the command line, and the resources that have acted
	pending    string                  // in a plan: the id of the last resource that an earlier turn would change
	tail       sync.Map                // the ids of the commands that start after the lock; see lock.go
	beforeTail map[string]model.Result // nil until the tail starts; then the results of the rest of its turn
	lacksLock  atomic.Bool             // a call without the lock has stopped at a resource that needs it

	plan      reloadPlan
	call      *Call
	run       *scope.Run
	explain   func(line string)
	results   map[string]model.Result             // of the finished turns, by resource id
	usedFacts map[string][]string                 // ids of the facts that a resource uses, by its id; see forgetFacts
	ranWith   map[string]map[string]model.Reading // the facts at the last run of a resource, by its id
}

// NewTurns returns the Turns of a call. explain prints a line about its progress.
func NewTurns(call *Call, run *scope.Run, explain func(line string)) *Turns {
	return &Turns{
		call: call, run: run, explain: explain, index: -1,
		results: map[string]model.Result{}, usedFacts: map[string][]string{}, ranWith: map[string]map[string]model.Reading{},
	}
}

// HasNext reports whether a turn follows the current one.
func (s *Turns) HasNext() bool { return s.index+1 < len(s.call.turns) }

// Next starts the next turn, and returns the results of the resources that it must not walk. It reports false if no turn is
// left, or if the next one cannot be expanded.
func (s *Turns) Next(ctx context.Context) (done map[string]model.Result, hasStarted bool) {
	for s.HasNext() {
		if s.index++; s.index == 0 {
			s.rememberTyped()
		} else if needsReload(s.run.Project) {
			if err := s.expandAgain(ctx); err != nil {
				s.FailName(err)
				return nil, false
			}
		}
		if t := s.call.turns[s.index]; t.isEmpty {
			s.explainEmpty(t)
			s.isComplete = !s.HasNext()
			continue
		}
		s.names = s.call.turns[s.index].names
		s.reloads = map[string]bool{}
		s.use(s.selectTurn())
		return skipIfDisabled(s.Manifest, s.names[0]), true
	}
	return nil, false
}

// needsReload reports whether an earlier turn may have changed what a load finds: a fact, the matches of files(), or what a
// type other than exec has cached.
func needsReload(p *scope.Project) bool {
	isOther := func(r model.Resource) bool { return r.Type != "exec" || len(r.Instances) > 0 }
	return p.Facts.HasRead() || len(p.Files.Listed) > 0 || slices.ContainsFunc(p.Manifest.Resources, isOther)
}

// Reselect updates the turn after facts are read, which may add members to a group. previous is the whole manifest without
// these facts.
func (s *Turns) Reselect(previous *model.Manifest) {
	p := s.run.Project
	s.use(p.Facts.Reselect(previous, s.Manifest, p.Whole, model.Selection{Only: s.names, Reloads: s.reloads}, nil))
	if s.addReloads(s.Manifest) { // a fact has decided which deployments or reloads exist
		s.use(p.Facts.Reselect(p.Whole, s.Manifest, p.Whole, model.Selection{Only: s.names, Reloads: s.reloads}, nil))
	}
}

// use makes m the resources of the turn.
func (s *Turns) use(m *model.Manifest) {
	orderReloads(m, s.reloads)
	s.Manifest, s.members = m, listMembers(m, s.names)
	s.call.addNamed(s.members)
	s.call.addUndoCommands(m)
	if named := find(m, s.names[0]); named != nil && !s.HasNext() && s.call.IsServer(named) {
		s.call.Server = named.ID()
	}
	if s.isForced() {
		s.run.Project.Forced = s.members
	}
}

// isMember reports whether the turn names a resource, directly or through a group.
func (s *Turns) isMember(id string) bool { return slices.Contains(s.members, id) }

// HasActed reports whether a resource has acted in a finished turn.
func (s *Turns) HasActed(id string) bool { return s.results[id].Acted }

// Wrap returns act with the rules of a turn. firstTag is engine.Options.TagOffset.
func (s *Turns) Wrap(act engine.Act, firstTag int) engine.Act {
	act = s.doubtAfterEarlierTurns(s.skipRepeats(act))
	act = s.stopAfterLoss(s.trackLoss(s.passStdin(s.oweForced(act))))
	return s.leaveTail(s.withholdTerminal(s.startOnlyFree(act, firstTag)))
}

// End stores the results of the turn, and reports whether they allow the next turn.
func (s *Turns) End(results []model.Result) bool {
	s.latest = results
	for n := range results {
		if results[n].Status == model.NotReached && s.lacksLock.Load() {
			results[n].Reason = "the call does not have the lock"
		}
	}
	readings := maps.Clone(s.run.Project.Facts.Readings)
	for n, o := range results {
		if _, isStored := s.beforeTail[o.ID]; isStored {
			continue
		}
		if hasRun(&o) {
			s.ranWith[o.ID], s.reportable = readings, append(s.reportable, s.Manifest.Resources[n])
		}
		s.results[o.ID] = mergeTurns(s.results[o.ID], o)
	}
	for _, n := range s.Manifest.Order {
		mayEdit := s.Manifest.Resources[n].Footprint.IsConcurrent && results[n].Status.IsDue() // a formatter may be concurrent
		if results[n].Pending || mayEdit {
			s.pending = results[n].ID
		}
	}
	hasSucceeded := s.call.MayGoOn() && !slices.ContainsFunc(results, func(o model.Result) bool { return o.Blocks() })
	s.isComplete = hasSucceeded && !s.HasNext()
	return hasSucceeded
}

// Finish returns one result for each selected resource, which describes all turns.
func (s *Turns) Finish() map[string]model.Result {
	s.run.Project.Forced = nil
	s.keepRemovedForReport()
	done := map[string]model.Result{}
	for id := range s.run.Project.Manifest.ListIDs() {
		o, hasResult := s.results[id] // model.NotReached if no turn had it
		switch {
		case hasResult:
		case s.isComplete:
			o = model.Result{Status: model.Stable, Reason: "it has nothing to run"}
		case !s.call.MayGoOn():
			o = model.Result{Status: model.Skipped, Reason: afterLoss}
		}
		o.ID = id
		done[id] = o
	}
	return done
}

// skipIfDisabled returns results for the dependencies of a named command whose condition is false, so that they do not run.
// For any other command it returns nil.
func skipIfDisabled(m *model.Manifest, name string) map[string]model.Result {
	if r := find(m, name); r == nil || !r.IsDisabled() {
		return nil
	}
	done := map[string]model.Result{}
	for id := range m.ListIDs() {
		done[id] = model.Result{ID: id, Status: model.Stable, Reason: "the condition of " + name + " is false"}
	}
	delete(done, name)
	return done
}

// skipRepeats wraps act so that a dependency without guards runs only in the first turn that needs it. Inside a pair it
// runs in each turn, because the closer has run in between. It also runs again if it uses a fact that has changed.
// The commands of a named group count as named.
func (s *Turns) skipRepeats(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		isPlain := t.Resource.Spec.About().Unconditional && t.Ask.Refresh != model.Yes
		earlier := s.results[t.ID]
		isRepeat := hasRun(&earlier) && !s.usesChangedFact(t.ID)
		if isPlain && isRepeat && !s.isMember(t.ID) && !isInPair(s.Manifest, t.Resource) {
			o := model.Result{ID: t.ID, Status: model.Stable, Reason: "it has run for an earlier name"}
			if s.run.IsPlan { // in an apply, the journal has the refreshes
				o.Refreshes = earlier.Refreshes
			}
			return o, nil
		}
		return act(ctx, t)
	}
}
