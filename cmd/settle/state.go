package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// manifestState is a manifest with the place of its state, for a command that reads or
// changes the state.
type manifestState struct {
	*run.Loaded
	store  journal.Store
	end    exit.Ending
	format string // of the result
}

// open finds the state of a manifest. When it fails it has printed the reason, and
// end.refused is set.
func (a *app) open(l *run.Loaded, format, dir string) *manifestState {
	o := &manifestState{Loaded: l, format: format}
	if l.Refused != nil {
		o.end = a.reportRefusal(l, format)
		return o
	}
	o.end.Report = &o.Report
	var refused *exit.Refusal
	if o.store, refused = findStore(l, dir); refused != nil {
		a.refuseState(o, refused)
	}
	o.Report.State.Dir = o.store.Dir
	return o
}

// stateQuery is a command that needs only the name of a manifest.
type stateQuery struct {
	mode, path  string
	name        string // of the flag, or ""
	format, dir string
	isLocal     bool // the key hosts does not count
}

// openByName is open for such a command. The resources of the manifest may be broken.
func (a *app) openByName(q stateQuery, values valueFlags) *manifestState {
	l, identity := &run.Loaded{Report: newReport(q.mode, q.path)}, q.name
	if identity == "" {
		l = a.loadAlone(q.path, run.LoadOptions{Mode: q.mode, Named: true}, values)
		identity = l.FindIdentity()
	}
	hasBrokenHosts := !q.isLocal && len(bytes.TrimSpace(argfiles.KeepKeys(l.Source.Bytes, "hosts"))) > 0
	if identity != "" && !hasBrokenHosts {
		l.Manifest, l.Refused = &model.Manifest{Identity: identity}, nil
	}
	o := a.open(l, q.format, q.dir)
	if a.guest != nil && q.name != "" && o.end.Refused == nil { // the operator has sent no manifest
		o.store, _ = state.LocateRenamed(q.dir, identity, a.guest.Project.FormerName) // open has reported the error
	}
	return o
}

// findStore returns where the state of a manifest is.
func findStore(l *run.Loaded, dir string) (journal.Store, *exit.Refusal) {
	if l.Manifest.Identity == "" {
		return journal.Store{}, exit.Refuse(exit.Usage, "%s: a manifest from standard input needs a name to be remembered: begin it with name:", l.Report.Manifest)
	}
	store, err := l.LocateByName(dir, l.Manifest.Identity)
	return store, state.Refuse(err)
}

// readState reads the state for a command that lists it, and warns before the result when
// this may not be all: the journal is gone, or others reports whether another user has state
// of the same manifest. snap is nil after a refusal.
func (a *app) readState(o *manifestState) (snap *journal.Snapshot, memory model.Memory, others bool) {
	if o.end.Refused != nil {
		return nil, memory, false
	}
	snap, err := o.store.Read()
	if err != nil {
		a.refuseState(o, state.Refuse(err))
		return nil, memory, false
	}
	if snap.Lost {
		a.err.Warn(state.DescribeLostJournal(o.Report.State.Dir))
	}
	messages := o.store.OtherUsers(os.Getenv, os.Geteuid())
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
	o.end = a.reportRefusal(o.Loaded, o.format)
	return []exit.Ending{o.end}
}

// warnOfNameConflict warns, before a result, that the state belongs to another manifest with the
// same name.
func (a *app) warnOfNameConflict(o *manifestState, m *model.Memory) {
	if other := run.DescribeNameConflict(context.Background(), o.Loaded, o.store, m); other != "" {
		a.err.Warn(other)
	}
}

// change calls do with the locked state of a manifest.
func (a *app) change(o *manifestState, wait span, do func(*journal.Journal) error) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	j, err := o.store.Lock(ctx, time.Duration(wait), state.DescribeProcess("", o.Report.Started, nil))
	if errors.As(err, new(*journal.Held)) {
		return a.refuseState(o, exit.Refuse(exit.Later, "%w%s", err, state.SuggestLockTimeout(time.Duration(wait))))
	}
	if err == nil {
		err = do(j)
		err = cmp.Or(err, j.Close())
	}
	if err == nil {
		return []exit.Ending{o.end}
	}
	refused, ok := errors.AsType[*exit.Refusal](err)
	if !ok {
		refused = state.Refuse(err)
	}
	return a.refuseState(o, refused)
}
