package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// answerLimit is how long machines may take to say that they heard a request.
const answerLimit = 5 * time.Second

// request is one question to the machines with the answers and ends of runs so far.
type request struct {
	status.Request
	conn     *bus.Conn
	expected []string          // the known machines that are meant, in their order
	silent   map[string]string // why, for those of them that are silent
	answers  map[string]status.Answer
	ends     map[string]*machineStatus // of the machines that have done it
}

// newRequest gives a request an identity. Machines put it into their status, which tells
// the end of this request from that of an earlier one.
func newRequest(conn *bus.Conn, r status.Request) *request {
	r.ID = rand.Text()
	return &request{Request: r, conn: conn, silent: map[string]string{}, answers: map[string]status.Answer{}, ends: map[string]*machineStatus{}}
}

// expect adds a machine that the request is meant for.
func (r *request) expect(m *machineStatus) {
	r.expected = append(r.expected, m.Machine)
	if m.Stopped {
		r.silent[m.Machine] = stoppedText
	} else if m.Silent {
		r.silent[m.Machine] = silentText
	}
}

// allDiffs bounds the bytes of the diffs of all machines. Their statuses are read several times a second.
const allDiffs = 4 << 20

// do asks the machines and waits for the ends of what they do; with no time to wait it
// only asks.
func (r *request) do(ctx context.Context, limit time.Duration) error {
	if err := r.ask(ctx); err != nil {
		return exitWith(exitUnreadable, err)
	}
	if limit == 0 {
		return nil
	}
	return r.wait(ctx, limit)
}

// ask sends the request and collects answers until every known machine has answered.
func (r *request) ask(ctx context.Context) error {
	if r.Op == status.OpPlan {
		r.DiffBytes = min(allDiffs/max(len(r.expected), 1), status.MaxDiffBytes, r.conn.MaxPayload()/4)
	}
	text, err := json.Marshal(r.Request)
	if err != nil {
		return err
	}
	asking, stop := context.WithTimeout(ctx, answerLimit)
	defer stop()
	missing := map[string]bool{}
	for _, name := range r.expected {
		missing[name] = true
	}
	return r.conn.Ask(asking, text, func(data []byte) bool {
		var answer status.Answer
		if json.Unmarshal(data, &answer) == nil && missing[answer.Machine] {
			r.answers[answer.Machine] = answer
			delete(missing, answer.Machine)
		}
		return len(missing) > 0
	})
}

// wait reads the statuses until every machine that has accepted has told its end. The ends
// are there and not in a second answer, because the right to answer ends after two minutes.
func (r *request) wait(ctx context.Context, limit time.Duration) error {
	accepted := 0
	for _, answer := range r.answers {
		if answer.State == status.Accepted {
			accepted++
		}
	}
	ctx, stop := context.WithTimeout(ctx, limit)
	defer stop()
	for len(r.ends) < accepted && model.Sleep(ctx, pollEvery/4) == nil {
		all, _, err := readMachineStatuses(ctx, r.conn)
		if err != nil && ctx.Err() == nil {
			return err
		}
		for i := range all {
			m := &all[i]
			if m.Asked != nil && m.Asked.ID == r.ID && r.answers[m.Machine].State == status.Accepted {
				r.ends[m.Machine] = m
			}
		}
	}
	return nil
}

// Lines of machines that an operator has to look after one by one.
const (
	stoppedText = "silent: its agent was stopped"
	silentText  = "silent: no report for two intervals"
	unheardText = "no answer: the machine is down or cut off, or its agent runs with --once"
	busyText    = "not done: busy"
	tooLateText = "not done in time"
)

// sum counts the ends of the machines. waited says that machines which have accepted
// had time to end.
func (r *request) sum(waited bool) *sum {
	s := &sum{Machines: len(r.expected), Kinds: map[string]kindCount{}, diffs: map[string]*diffGroup{}, later: map[string]bool{}}
	groups := map[string][]string{} // by machine: its lines in the report
	for _, name := range r.expected {
		text, code := r.lineOf(name, waited)
		groups[name] = text
		switch code {
		case 0:
			s.Done++
		case exitLater:
			s.Later++
			for _, line := range text {
				s.later[line] = true
			}
		default:
			s.Failed++
		}
		if end := r.ends[name]; end != nil {
			s.addKinds(end.Asked)
			s.addDiffs(name, end.Asked)
		}
	}
	s.Groups = rollout.GroupFailures(groups)
	return s
}

// lineOf returns the lines of a machine in the report, and its exit code.
func (r *request) lineOf(name string, waited bool) ([]string, int) {
	answer, heard := r.answers[name]
	end := r.ends[name]
	switch {
	case !heard:
		return []string{cmp.Or(r.silent[name], unheardText)}, exitLater
	case answer.State == status.Busy:
		return []string{busyText}, exitLater
	case answer.State == status.Recent:
		return []string{fmt.Sprintf("ran less than 10 s ago: exit %d", answer.Exit)}, answer.Exit
	case !waited:
		return []string{status.Accepted}, 0
	case end == nil:
		return []string{tooLateText}, exitLater
	case r.Op == status.OpPlan:
		return planLines(end.Asked), end.Asked.Exit
	case end.Stopped && end.Asked.Exit != 0:
		return []string{stoppedText}, exitLater
	case end.Asked.Exit == exitLater:
		return deferredLines(end), exitLater
	case end.Asked.Exit != 0 && len(machineFailures(end)) > 0:
		return machineFailures(end), end.Asked.Exit
	case end.Asked.Exit != 0:
		return []string{fmt.Sprintf("the agent's round ended with exit %d", end.Asked.Exit)}, end.Asked.Exit
	}
	return []string{"done"}, 0
}

// deferredLines returns why settle has put a run off: the user that paused the machine, and the reason.
func deferredLines(m *machineStatus) []string {
	var all []string
	for _, name := range sortedKeys(m.Releases) {
		if r := m.Releases[name]; r.State == status.Later || r.State == status.Paused {
			all = append(all, "not done: "+r.Why)
		}
	}
	return all
}

// planLines returns what each release of a machine would do.
func planLines(asked *status.Asked) []string {
	var all []string
	for name, plan := range asked.Plans {
		switch {
		case plan.Why != "":
			all = append(all, fmt.Sprintf("%s@%d: %s", name, plan.Version, plan.Why))
		case len(plan.Changes)+plan.More == 0:
			all = append(all, fmt.Sprintf("%s@%d: nothing to do", name, plan.Version))
		}
		for _, change := range plan.Changes {
			all = append(all, change.String())
		}
		if plan.More > 0 {
			all = append(all, fmt.Sprintf("%s@%d: %d more, see settle-fleet status on the machine", name, plan.Version, plan.More))
		}
	}
	return all
}
