package scope

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/providers/journal"
)

// FindState is like LocateState, but fails if the manifest did not load, or has neither a name nor a path.
func (p *Project) FindState(dir string) (journal.Store, *exit.Refusal) {
	if p.Refused != nil {
		return journal.Store{}, p.Refused
	}
	if p.Manifest.Identity == "" {
		return journal.Store{}, exit.Refuse(exit.Usage, "%s: a manifest from standard input needs a name to be remembered: begin it with name:", p.Report.Manifest)
	}
	store, err := p.LocateState(dir)
	return store, state.Refuse(err)
}

// OpenState calls FindState, and sets p.Store and the report's state directory. It takes no lock.
func (p *Project) OpenState(dir string) *exit.Refusal {
	store, refused := p.FindState(dir)
	if refused == nil {
		p.Store = store
		p.Report.State.Dir = store.Dir
	}
	return refused
}

// ChangeState locks the state that OpenState found, and calls do with its journal. do may return an *exit.Refusal.
func (p *Project) ChangeState(ctx context.Context, wait time.Duration, do func(*journal.Journal) error) *exit.Refusal {
	locked, err := p.Store.Lock(ctx, wait, state.DescribeProcess("", p.Report.Started, nil))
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
