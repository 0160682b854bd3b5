package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/model"
)

// news holds the rollouts that were written since the loop looked last. Messages come from
// a goroutine of the connection; only the loop touches the state directory.
type news struct {
	mu     sync.Mutex
	latest map[string]*release.Signed // by release name; nil for one that cannot be read
	rang   chan struct{}              // holds one: several writes are one reason to look
}

// put notes a rollout. It never blocks: a slow round must not hold up the connection.
func (n *news) put(name string, rollout *release.Signed) {
	n.mu.Lock()
	n.latest[name] = rollout
	n.mu.Unlock()
	select {
	case n.rang <- struct{}{}:
	default:
	}
}

// take returns the noted rollouts and forgets them.
func (n *news) take() map[string]*release.Signed {
	n.mu.Lock()
	defer n.mu.Unlock()
	latest := n.latest
	n.latest = map[string]*release.Signed{}
	return latest
}

// errRestart ends the loop of an agent that has to start again.
var errRestart = errors.New("the agent has to start again")

const (
	watchEvery  = 2 * time.Second // how often an idle agent looks whether it was replaced
	closedPause = 3 * time.Second // before an agent starts again whose connection was closed for good
)

// loop does a round at once and then one in each interval, when an operator asks, or soon
// after a rollout was written that means this machine. It ends when the context does, or
// between two rounds with errRestart.
func loop(ctx context.Context, a *agent.Agent) error {
	a.Listens = true
	heard := &news{latest: map[string]*release.Signed{}, rang: make(chan struct{}, 1)}
	desk := agent.NewDesk(a)
	desk.Began()
	if a.Conn != nil {
		defer a.Conn.Close()
		if err := a.Conn.Answer(desk.Answer); err != nil {
			return exitWith(exitUnreadable, err)
		}
		if err := a.Conn.Wanted(heard.put); err != nil {
			return exitWith(exitUnreadable, fmt.Errorf("listen for rollouts: %w", err))
		}
	}
	for do := a.Round; do != nil; do = wait(ctx, a, desk, heard) {
		desk.Began()
		desk.Ended(do(ctx))
	}
	if ctx.Err() == nil {
		return errRestart
	}
	a.Stop(ctx)
	return nil
}

// isReplaced reports whether a new agent can take the place of this one. It logs why it cannot,
// unless that is the cause in said.
func isReplaced(ctx context.Context, a *agent.Agent, said *string) bool {
	if a.Replaced == nil {
		return false
	}
	replaced, err := a.Replaced(ctx)
	if err != nil && err.Error() != *said && ctx.Err() == nil {
		*said = err.Error()
		a.Log.Error(err)
	}
	if replaced {
		a.Log.Info("the program or the configuration has changed: the agent starts again")
	}
	return replaced
}

// wait returns what the machine does next, when it is time for it; nil when it has to end or to
// start again.
func wait(ctx context.Context, a *agent.Agent, desk *agent.Desk, heard *news) func(context.Context) int {
	said := ""
	if ctx.Err() != nil || isReplaced(ctx, a, &said) {
		return nil
	}
	watch := time.NewTicker(watchEvery)
	defer watch.Stop()
	next := agent.NextRound(time.Now(), a.Config.Machine, a.Config.Interval)
	timer := time.NewTimer(time.Until(next))
	defer timer.Stop()
	var reconnected, closed <-chan struct{}
	if a.Conn != nil {
		reconnected, closed = a.Conn.Reconnected, a.Conn.Closed
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-watch.C:
			if isReplaced(ctx, a, &said) {
				return nil
			}
		case <-closed: // the library gives up after an error of the server that it does not know
			a.Log.Warn("the server has closed the connection: the agent starts again")
			_ = model.Sleep(ctx, closedPause)
			return nil
		case <-timer.C:
			return a.Round
		case r := <-desk.Requests:
			if model.Sleep(ctx, agent.SpreadOf(r, a.Config.Machine)) != nil {
				return nil
			}
			return func(ctx context.Context) int { return a.Do(ctx, r) }
		case <-reconnected:
			a.Resend(ctx)
			a.CatchUp(ctx, heard.put)
		case <-heard.rang:
			for name, rollout := range heard.take() {
				// Each machine fetches at a time of its own, so that not all ask at once.
				if spread, meant := a.Meant(name, rollout); meant {
					desk.Outdate()
					if soon := time.Now().Add(agent.Splay(a.Config.Machine, spread)); soon.Before(next) {
						next = soon
						timer.Reset(time.Until(next))
					}
				}
			}
		}
	}
}
