package project

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// FromName returns a placeholder Loaded for a command that has only the manifest's name. formerName may be "".
func FromName(report model.Report, name, formerName string) *Loaded {
	return &Loaded{Report: report, Manifest: &model.Manifest{Identity: name}, formerName: formerName}
}

// findIdentity returns the name or path under which the state is stored, or "". It works even if the manifest does not
// load.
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

// findFormerName returns the value of `renamed_from`, or "". It works even if the manifest does not load.
func (l *Loaded) findFormerName() string {
	switch {
	case l.Whole != nil && l.Whole.FormerName != "":
		return l.Whole.FormerName
	case mayHaveFormerName(l.Source):
		return RecoverHead(l.Source).PlainFormerName
	}
	return l.formerName
}

// LocateState returns the manifest's store in the state directory dir, even if the manifest does not load. After a rename,
// that is the previous name's store until an apply migrates it. If the name is unknown, the store's identity is empty.
func (l *Loaded) LocateState(dir string) (journal.Store, error) {
	return state.LocateRenamed(dir, l.findIdentity(), l.findFormerName())
}

// FindState is like LocateState, but fails if the manifest did not load, or has neither a name nor a path.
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

// OpenState calls FindState, and sets l.Store and the report's state directory. It takes no lock.
func (l *Loaded) OpenState(dir string) *exit.Refusal {
	store, refused := l.FindState(dir)
	if refused == nil {
		l.Store = store
		l.Report.State.Dir = store.Dir
	}
	return refused
}

// ChangeState locks the state that OpenState found, and calls do with its journal. do may return an *exit.Refusal.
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
