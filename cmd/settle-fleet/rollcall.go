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

// askAgain is how long a rollout waits before it repeats a request to a machine.
const askAgain = 10 * time.Second

// rollCall pings machines to detect crashes, which a status would reveal only after two intervals. A machine counts as down
// until it replies or sends a new status.
type rollCall struct {
	missed map[string]absence
	away   map[string]time.Time // machines already down when the rollout began, with their last status time
	last   time.Time
}

// absence records a missed ping: the time of the machine's last status (told), and of the first miss (since).
type absence struct{ told, since time.Time }

// mark returns a copy of machines, updated with the ping results.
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

// call pings the machines of a rollout and records which ones do not reply.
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

// ping removes the machines that reply from missing. It retries if most do not reply, because the server may have just
// restarted and agents need time to reconnect.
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
			<-asking.Done() // wait out the timeout: Ask returns at once if no agent is connected
		}
		stop()
	}
	if err == nil && (!conn.Connected() || ctx.Err() != nil) {
		err = bus.ErrOffline // the ping itself failed, so missing replies mean nothing
	}
	return err
}

// reruns maps a machine name to the earliest time at which it may be sent another run request.
type reruns map[string]time.Time

// ask sends a run request to the machines in due. It does not wait for replies; the results arrive in their statuses.
func (asked reruns) ask(conn *bus.Conn, due []string) error {
	now := time.Now()
	due = slices.DeleteFunc(slices.Clone(due), func(name string) bool { return now.Before(asked[name]) || release.CheckMachine(name) != nil })
	request := status.Request{Op: status.OpRun, Again: true, Spread: rollout.SpreadOver(len(due))}
	again := now.Add(askAgain + time.Duration(len(due))*rollout.Pace)
	for len(due) > 0 {
		n := 0
		for size := 0; n < len(due) && size < status.MaxText*3/4; n++ { // agents ignore requests longer than status.MaxText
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
