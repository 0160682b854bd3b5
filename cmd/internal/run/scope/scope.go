// Package scope has what the parts of one run share: the supervisor, the policy for logins with its guesses, the
// judge, and each walk. Package run makes one [Run], and gives it to each of them.
//
// When a part needs something more of its run, add a field or a method here. The options of a part keep only what is
// its own: what a test has to replace, such as sshd, and what it asks of the supervisor.
//
// The scope decides nothing. It holds no copy of the manifest, so each part sees the facts that a pass has read.
package scope

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
)

// Run is one plan or apply.
type Run struct {
	Project  *project.Loaded // its manifest and types change from pass to pass
	World    resources.World
	Progress Progress

	// The request gives these.
	IsPlan            bool
	Selection         model.Selection
	SkipGuards, Again bool
	Strict            bool // a warning fails its resource
	HasSavedPlan      bool
	Planned           map[string]model.SavedDecision // the decisions of that plan
	Rollout           time.Time                      // when the operator began the run over ssh, else zero
	HasNextLogin      bool                           // the operator has named the login that is to confirm the run
	Gate              func(context.Context) bool     // as in run.Request

	// These are set when the state is open.
	Undo    model.UndoMode   // never without state
	Journal *journal.Journal // nil for a plan, and without state
	Memory  *model.Memory    // an undo before the walk brings it up to date

	// The supervisor sets these.
	Recorder       *undo.Recorder // nil for a plan, and with undo: never
	FollowsLockOut bool           // an undone lock-out has its hold
	Walked         Walked         // zero until the last pass has ended
	refreshed      sync.Map       // by id

	// The policy for logins sets these.
	HasLogin    bool        // a new login tells of a lock-out. It may be that of another user
	TestsAccess atomic.Bool // the test of the key access takes the place of the guesses about logins

	known map[string]bool // see IsKnown; nil until it is needed
}

// State returns the store of the manifest. Its Dir is "" for a run without state.
func (r *Run) State() journal.Store { return r.Project.Store }

// FindWhole returns the whole manifest, with all facts that have been read.
func (r *Run) FindWhole() *model.Manifest { return cmp.Or(r.Walked.WithFacts, r.Project.Whole) }

// LoadAgain replaces the manifest by one with the facts that the run has read, if that one is valid. Its types
// have forgotten what they have foreseen in a plan.
func (r *Run) LoadAgain(ctx context.Context) error {
	next := *r.Project
	next.Decode(ctx)
	if next.Refused != nil {
		cause := next.Refused.Error()
		if problems := next.Report.Problems; len(problems) > 0 {
			cause = problems[0].Pos.String() + ": " + problems[0].Advice.String()
		}
		return errors.New("the manifest is not valid with the facts: " + cause)
	}
	known := r.Report().Warnings
	added := slices.DeleteFunc(next.Report.Warnings, func(w model.Problem) bool { return slices.Contains(known, w) })
	next.Report.Warnings = slices.Concat(known, added)
	next.Manifest = next.Facts.Succeed(r.Project.Whole, r.Project.Manifest, next.Whole, r.Selection, r.Planned)
	*r.Project = next
	return nil
}

// NewTable returns types and reversers that have read nothing of the machine yet.
func (r *Run) NewTable(redactor *secret.Redactor) resources.Table {
	w := r.World
	w.Run = r.Report().Run
	w.Redact = redactor.Stream
	w.TestsAccess = r.Project.TestsAccess
	return resources.NewTable(w)
}

// NewReversers returns the reversers of a new table, which hide the secrets of the manifest.
func (r *Run) NewReversers() map[string]model.Reverser {
	return r.NewTable(r.Project.Redactor).Reversers
}

// ErrBarred says that the gate has not let the run change the machine.
var ErrBarred = errors.New("nothing was changed, because the command before has not succeeded")

// PassGate returns ErrBarred unless the run may change the machine.
func (r *Run) PassGate(ctx context.Context) error {
	if r.Gate == nil || r.IsPlan || r.Gate(ctx) {
		return nil
	}
	return ErrBarred
}
