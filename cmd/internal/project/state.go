package project

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// FromName stands for a manifest of which a command knows only the names. formerName may be "".
func FromName(report model.Report, name, formerName string) *Loaded {
	return &Loaded{Report: report, Manifest: &model.Manifest{Identity: name}, formerName: formerName}
}

// findIdentity returns the identity of the state, also for a manifest that does not load, or "".
func (l *Loaded) findIdentity() string {
	switch {
	case l.Manifest != nil:
		return l.Manifest.Identity
	case l.Report.Name != "":
		return l.Report.Name
	}
	if head := RecoverHead(l.Source); head.HasName {
		return head.PlainName
	}
	return l.Source.Identity
}

// findFormerName returns the key renamed_from, also of a manifest that does not load, or "".
func (l *Loaded) findFormerName() string {
	switch {
	case l.Whole != nil && l.Whole.FormerName != "":
		return l.Whole.FormerName
	case mayHaveFormerName(l.Source):
		return RecoverHead(l.Source).PlainFormerName
	}
	return l.formerName
}

// LocateState returns where the state is in a state directory, also for a manifest that does not load. Until an
// apply has taken it over, that is under the former name. The store has no identity if the name cannot be told.
func (l *Loaded) LocateState(dir string) (journal.Store, error) {
	return state.LocateRenamed(dir, l.findIdentity(), l.findFormerName())
}

// FindState is LocateState for a command that cannot work without the state. It returns the refusal of a manifest that has one.
func (l *Loaded) FindState(dir string) (journal.Store, *exit.Refusal) {
	if l.Refused != nil {
		return journal.Store{}, l.Refused
	}
	if l.Manifest.Identity == "" {
		return journal.Store{}, exit.Refuse(exit.Usage, "%s: a manifest from standard input needs a name to be remembered: begin it with name:", l.Report.Manifest)
	}
	store, err := l.LocateState(dir)
	return store, state.Refuse(err)
}

// OpenState is FindState, and sets Store and the directory in the report. It takes no lock.
func (l *Loaded) OpenState(dir string) *exit.Refusal {
	store, refused := l.FindState(dir)
	if refused == nil {
		l.Store = store
		l.Report.State.Dir = store.Dir
	}
	return refused
}

// ChangeState locks the open state, and calls do with it. do may return a refusal.
func (l *Loaded) ChangeState(ctx context.Context, wait time.Duration, do func(*journal.Journal) error) *exit.Refusal {
	locked, err := l.Store.Lock(ctx, wait, state.DescribeProcess("", l.Report.Started, nil))
	if errors.As(err, new(*journal.Held)) {
		return exit.Refuse(exit.Later, "%w%s", err, state.SuggestLockTimeout(wait))
	}
	if err == nil {
		err = do(locked)
		err = cmp.Or(err, locked.Close())
	}
	if refused, ok := errors.AsType[*exit.Refusal](err); ok {
		return refused
	}
	return state.Refuse(err)
}
