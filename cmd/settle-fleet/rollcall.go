package main

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// askAgain is the time after which a controller repeats a question to a machine.
const askAgain = 10 * time.Second

// rollCall finds the machines that went down without saying so. A status shows that only after
// two intervals. Each finding holds until the machine answers or sends another status.
type rollCall struct {
	missed map[string]absence
	away   map[string]time.Time // silent when the rollout began, with the time of the last status
	last   time.Time
}

// absence is a machine that has missed a roll call.
type absence struct{ told, since time.Time }

// mark returns the machines with what the roll calls have shown.
func (c *rollCall) mark(machines []rollout.Machine) []rollout.Machine {
	machines = slices.Clone(machines)
	for i := range machines {
		m := &machines[i]
		if a, ok := c.missed[m.Name]; ok && a.told.Equal(m.Told) {
			m.Silent, m.Missed = true, a.since
		}
		told, away := c.away[m.Name]
		m.Away = away && m.Silent && told.Equal(m.Told)
	}
	return machines
}

// call asks the machines of a rollout whether they are there.
func (c *rollCall) call(ctx context.Context, conn *bus.Conn, r *release.Rollout, machines []rollout.Machine) error {
	if c.missed == nil {
		c.missed, c.away = map[string]absence{}, map[string]time.Time{}
	}
	missing := map[string]time.Time{}
	for i, m := range c.mark(machines) {
		awaited := !m.Silent || !m.Away && m.Status.Version == r.Version
		if m.Listens && !machines[i].Silent && awaited && r.Selects(m.Name, m.Labels) {
			missing[m.Name] = m.Told
		}
	}
	if err := c.ping(ctx, conn, r, missing); err != nil {
		return err
	}
	c.last = time.Now()
	for name, told := range missing {
		if !c.missed[name].told.Equal(told) {
			c.missed[name] = absence{told, c.last}
		}
	}
	for _, m := range c.mark(machines) {
		if r.Wave == 0 && m.Silent {
			c.away[m.Name] = m.Told
		}
	}
	return nil
}

// ping removes the machines that answer from missing. When most do not, the server may just have
// restarted, and they get the time to connect again.
func (c *rollCall) ping(ctx context.Context, conn *bus.Conn, r *release.Rollout, missing map[string]time.Time) error {
	text, err := json.Marshal(status.Request{Op: status.OpPing, Selector: r.Selector, Name: r.Name})
	const tries = 3
	for try, all := 0, len(missing); err == nil && try < tries && 2*len(missing) > all; try++ {
		asking, stop := context.WithTimeout(ctx, answerLimit)
		err = conn.Ask(asking, text, func(data []byte) bool {
			var answer status.Answer
			if json.Unmarshal(data, &answer) == nil {
				delete(missing, answer.Machine)
				delete(c.missed, answer.Machine)
			}
			return len(missing) > 0
		})
		if err == nil && 2*len(missing) > all {
			<-asking.Done() // Ask returns at once when no agent at all is connected
		}
		stop()
	}
	if err == nil && (!conn.Connected() || ctx.Err() != nil) {
		err = bus.ErrOffline // the missing answers say nothing about the machines
	}
	return err
}

// reruns asks machines to run that are due. It holds when each may be asked again.
type reruns map[string]time.Time

// ask waits for no answer: the result of the run comes with the status.
func (asked reruns) ask(conn *bus.Conn, due []string) error {
	now := time.Now()
	due = slices.DeleteFunc(slices.Clone(due), func(name string) bool { return now.Before(asked[name]) || release.CheckMachine(name) != nil })
	request := status.Request{Op: status.OpRun, Again: true, Spread: rollout.SpreadOver(len(due))}
	again := now.Add(askAgain + time.Duration(len(due))*rollout.Pace)
	for len(due) > 0 {
		n := 0
		for size := 0; n < len(due) && size < status.MaxText*3/4; n++ { // machines ignore a longer request
			size += len(due[n]) + len(",")
			asked[due[n]] = again
		}
		request.Selector, due = strings.Join(due[:n], ","), due[n:]
		text, err := json.Marshal(request)
		if err == nil {
			err = conn.Send(text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
