package main

import (
	"context"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// manifestState is a manifest whose state a command reads or changes, with the way in which that command ends.
type manifestState struct {
	*scope.Project
	end    exit.Ending
	format string // of the result
}

// stateQuery says which state a command means, and how much of its manifest has to load.
type stateQuery struct {
	mode        mode.Mode
	path        string
	name        string // of the flag, or ""; with a name, no manifest is read
	needs       project.Need
	format, dir string
	isLocal     bool // the key hosts does not count
}

// openState finds the state of a manifest. When it fails it has printed the reason, and end.Refused is set.
func (a *app) openState(q stateQuery, values valueFlags) *manifestState {
	o := &manifestState{format: q.format}
	if q.name == "" {
		options := project.LoadOptions{Mode: q.mode, Needs: q.needs, IsLocal: q.isLocal, StateDir: q.dir}
		if q.mode == mode.Owed || q.mode == mode.Forget { // state.FollowRenames needs the state's key
			options.World.StateDir, _ = journal.Dir(q.dir, os.Getenv, os.Geteuid()) // OpenState reports the error
		}
		o.Project = a.loadAlone(q.path, options, values)
		if q.mode == mode.Forget { // a later loop's item for a pruned output has left too
			(&run.Request{StateDir: q.dir}).HideStaleOutputs(context.Background(), o.Project)
		}
	} else {
		o.Project = scope.NewProject(newReport(q.mode, q.path), project.FromName(q.path, q.name, a.caller.formerName()))
	}
	if o.ToleratedError != nil {
		a.err.Warn(o.ToleratedError.Error() + ": what it holds now is not known")
	}
	o.end.Report = &o.Report
	if refused := o.OpenState(q.dir); refused != nil {
		a.refuseState(o, refused)
	}
	return o
}

// readState reads the state for a command that lists it, and warns before the result when
// this may not be all: the journal is gone, or others reports whether another user has state
// of the same manifest. snap is nil after a refusal.
func (a *app) readState(o *manifestState) (snap *journal.Snapshot, memory model.Memory, others bool) {
	if o.end.Refused != nil {
		return nil, memory, false
	}
	snap, err := o.Store.Read()
	if err != nil {
		a.refuseState(o, state.Refuse(err))
		return nil, memory, false
	}
	if snap.Lost {
		a.err.Warn(state.DescribeLostJournal(o.Report.State.Dir))
	}
	messages := o.Store.OtherUsers(os.Getenv, os.Geteuid())
	for _, message := range messages {
		a.err.Warn(message)
	}
	memory = snap.Memory()
	a.warnOfNameConflict(o, &memory)
	return snap, memory, len(messages) > 0
}

// refuseState ends a command with a refusal, in the format that was asked for.
func (a *app) refuseState(o *manifestState, r *exit.Refusal) []exit.Ending {
	o.Refuse(r)
	o.end = a.reportRefusal(o.Project, o.format)
	return []exit.Ending{o.end}
}

// warnOfNameConflict warns, before a result, that the state belongs to another manifest with the
// same name.
func (a *app) warnOfNameConflict(o *manifestState, m *model.Memory) {
	if other := run.DescribeNameConflict(context.Background(), o.Project, o.Store, m); other != "" {
		a.err.Warn(other)
	}
}

// change calls do with the locked state of a manifest.
func (a *app) change(o *manifestState, wait span, do func(*journal.Journal) error) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	if refused := o.ChangeState(ctx, time.Duration(wait), do); refused != nil {
		return a.refuseState(o, refused)
	}
	return []exit.Ending{o.end}
}
