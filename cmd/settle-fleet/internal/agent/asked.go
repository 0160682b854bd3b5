package agent

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// recent is how long a run counts as the one that was asked for.
const recent = 10 * time.Second

// Desk answers the requests of operators for an agent and keeps the accepted one.
// Answers come from a goroutine of the connection, rounds from the agent's own.
type Desk struct {
	Machine  string
	Labels   map[string]string
	Names    []string            // of the releases that it follows
	Requests chan status.Request // holds one

	mu           sync.Mutex
	began, ended time.Time // began is zero between rounds
}

// NewDesk returns the desk of an agent.
func NewDesk(a *Agent) *Desk {
	d := &Desk{Machine: a.Config.Machine, Labels: a.Labels, Requests: make(chan status.Request, 1)}
	for _, r := range a.Config.Releases {
		d.Names = append(d.Names, r.Name)
	}
	a.desk = d
	return d
}

// openDesk takes requests again before the status of a round goes out: an operator that sees
// the end must not find the machine busy. An agent that is about to start again would drop them.
func (a *Agent) openDesk(s *status.Status, exit int) {
	for _, r := range s.Releases {
		if r.State == status.Restarting {
			return
		}
	}
	if a.desk != nil {
		a.desk.Ended(exit)
	}
}

// Began notes that a round begins.
func (d *Desk) Began() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.began = time.Now()
}

// Ended notes that a round has ended with an exit code. After any end but success the next
// request has to run: the operator may just have repaired the machine.
func (d *Desk) Ended(exit int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.began, d.ended = time.Time{}, time.Now()
	if exit != runner.ExitOK {
		d.ended = time.Time{}
	}
}

// Outdate notes that another release is meant for this machine since its last run.
func (d *Desk) Outdate() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ended = time.Time{}
}

// Answer returns the answer to a request, nil for one that is not for this machine or
// cannot be understood.
func (d *Desk) Answer(request []byte) []byte {
	var r status.Request
	if len(request) > status.MaxText || json.Unmarshal(request, &r) != nil || !slices.Contains([]string{status.OpRun, status.OpPlan, status.OpPing}, r.Op) {
		return nil
	}
	selector, err := release.ParseSelector(r.Selector)
	if err != nil || !selector.Matches(d.Machine, d.Labels) || r.Name != "" && !slices.Contains(d.Names, r.Name) {
		return nil
	}
	text, err := json.Marshal(d.take(r))
	if err != nil {
		return nil
	}
	return text
}

// take decides about a request. It answers at once, also while a round goes on: an
// operator can then tell a busy machine from a silent one.
func (d *Desk) take(r status.Request) status.Answer {
	d.mu.Lock()
	defer d.mu.Unlock()
	a := status.Answer{Machine: d.Machine}
	switch {
	case r.Op == status.OpPing:
		a.State = status.Accepted
	case !d.began.IsZero() && r.Op == status.OpRun: // a plan waits for its turn
		a.State, a.Since = status.Busy, d.began
	case r.Op == status.OpRun && !r.Again && time.Since(d.ended) < recent:
		a.State, a.Since = status.Recent, d.ended
	default:
		a.State = status.Accepted
		select {
		case d.Requests <- r:
		default: // another request waits for its turn
			a.State, a.Since = status.Busy, time.Now()
		}
	}
	return a
}

// SpreadOf returns how long this machine waits before it begins with a request.
func SpreadOf(r status.Request, machine string) time.Duration {
	spread, err := model.ParseDuration(r.Spread)
	if err != nil {
		return 0
	}
	return Splay(machine, min(spread, time.Hour))
}

// Do runs or plans as requested and tells the end in the status. It returns the exit code of
// the run, and ExitLater after a plan, which applies nothing.
func (a *Agent) Do(ctx context.Context, r status.Request) int {
	if r.Op == status.OpPlan {
		a.planNow(ctx, r)
		return runner.ExitLater
	}
	a.asked, a.again = &status.Asked{ID: r.ID, Op: r.Op}, r.LiftHold && a.Config.Mode == "apply"
	defer func() { a.again = false }()
	return a.Round(ctx)
}
