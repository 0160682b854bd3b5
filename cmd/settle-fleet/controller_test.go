//go:build linux

package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

var (
	rolloutSize     = flag.Int("rollout-machines", 30, "how many simulated machines a rollout has")
	controllerKills = flag.Int("controller-kills", 12, "how often the controller of a rollout is killed")
)

// record is every rollout that was written and every version that a machine has taken.
type record struct {
	world *world

	mu       sync.Mutex
	rollouts []*release.Rollout
	taken    []taking
}

// taking is a machine that applies a version for the first time, and the number of the
// rollout that it followed.
type taking struct {
	machine, release string
	n                int64
	exit             int
}

// newRecord begins a record and starts the agents of all machines.
func newRecord(w *world, operator *bus.Conn, machines []*simulated, fail func(machine, release string) bool) *record {
	w.t.Helper()
	r := &record{world: w}
	err := operator.Wanted(func(_ string, signed *release.Signed) {
		written, err := release.ParseRollout([]byte(signed.Text))
		if err != nil {
			w.t.Error(err)
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.rollouts = append(r.rollouts, written)
	})
	if err != nil {
		w.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, m := range machines {
		last := ""
		m.settle.fail = func(release string) bool { return fail(m.Config.Machine, release) }
		m.settle.ran = func(release string, exit int) {
			if release == last {
				return
			}
			last = release
			known, err := m.State.Known("web")
			if err != nil {
				w.t.Error(err)
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.taken = append(r.taken, taking{m.Config.Machine, release, known.RolloutN, exit})
		}
		if err := connectAgent(m.Agent, true); err != nil {
			w.t.Fatal(err)
		}
		running.Go(func() {
			if err := loop(ctx, m.Agent); err != nil {
				w.t.Error(err)
			}
		})
	}
	w.t.Cleanup(func() { stop(); running.Wait() })
	w.until(func() bool {
		return strings.Contains(w.ok("machines", "--on", "web@1"), fmt.Sprintf("\n%d machines, 0 silent\n", len(machines)))
	})
	return r
}

// copyEntries returns the entries so far. It waits for the last write, which may reach the
// subscription after its controller has ended.
func (r *record) copyEntries() (rollouts []*release.Rollout, takings []taking) {
	r.world.t.Helper()
	stored := r.world.lastRollout()
	r.world.until(func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		rollouts, takings = slices.Clone(r.rollouts), slices.Clone(r.taken)
		// The world has opened version 1 before the record began.
		return stored.Version == 1 || len(rollouts) > 0 && rollouts[len(rollouts)-1].N >= stored.N
	})
	return rollouts, takings
}

// check holds all rollouts so far to the invariants: waves open one after the other and once,
// no machine takes a version before its wave or after a halt, and no wave is larger than it
// says.
func (r *record) check(machines []*simulated) {
	r.world.t.Helper()
	rollouts, takings := r.copyEntries()
	labels := machines[0].Labels
	byN := map[int64]*release.Rollout{}
	var last *release.Rollout
	for _, next := range rollouts {
		byN[next.N] = next
		open := 0
		for _, m := range machines {
			if next.IsOpen(m.Config.Machine, labels) {
				open++
			}
		}
		if last != nil && last.Version == next.Version {
			switch {
			case next.N <= last.N:
				r.world.t.Errorf("rollout %d follows rollout %d", next.N, last.N)
			case next.Wave != last.Wave && next.Wave != last.Wave+1:
				r.world.t.Errorf("web@%d: wave %d follows wave %d", next.Version, next.Wave, last.Wave)
			case next.Wave == last.Wave && next.Open != last.Open && next.State != release.Done:
				r.world.t.Errorf("web@%d: wave %d was opened twice", next.Version, next.Wave)
			}
		}
		if next.State == release.Running {
			if size := waveMachines(next, len(machines)); open != size {
				r.world.t.Errorf("web@%d: wave %d is open to %d machines, not to %d", next.Version, next.Wave, open, size)
			}
		}
		last = next
	}
	for _, taken := range takings {
		followed := byN[taken.n]
		if followed == nil || fmt.Sprintf("web@%d", followed.Version) != taken.release {
			continue // web@1, or back to the version before
		}
		if !followed.IsOpen(taken.machine, labels) || followed.State == release.Halted || followed.State == release.Aborted {
			r.world.t.Errorf("%s takes %s in wave %d, which is %s and not open to it", taken.machine, taken.release, followed.Wave, followed.State)
		}
	}
}

// waveMachines returns the size of a wave such as 1 or 10%, worked out here once more.
func waveMachines(r *release.Rollout, machines int) int {
	if r.Wave == 0 {
		return 0
	}
	var n int
	fmt.Sscan(strings.TrimSuffix(r.Waves[r.Wave-1], "%"), &n) // Check has seen it
	if strings.HasSuffix(r.Waves[r.Wave-1], "%") {
		n = (machines*n + 99) / 100
	}
	return min(n, machines)
}

// A release goes to a large fleet in four waves, and a bad one stops at its canary. The full
// form: -rollout-machines 1000 -v.
func TestRolloutOverManyMachines(t *testing.T) {
	t.Parallel()
	w, machines := newSimulatedWorld(t, "", *rolloutSize)
	record := newRecord(w, w.operatorConn(), machines, func(_, release string) bool { return release == "web@3" })
	w.ok("publish", "--renew", "--name", "web", "--sign", "key")
	began := time.Now()
	out, code := w.try("rollout", "web@2", "--sign", "key")
	t.Logf("a rollout over %d machines in four waves: %.1f s, limit 60 s for 1,000", len(machines), time.Since(began).Seconds())
	if code != 0 || !strings.HasSuffix(out, fmt.Sprintf("web@2: done, wave 4 of 4, %d done\n", len(machines))) {
		t.Errorf("exits %d\n%s", code, out)
	}
	record.check(machines)
	w.ok("publish", "--renew", "--name", "web", "--sign", "key", "--may-revert-to", "2")
	out, code = w.try("rollout", "web@3", "--sign", "key", "--revert")
	if code != exitHalted || !strings.Contains(out, "web@3: halted: 1 of 1 machines failed") {
		t.Errorf("a bad release exits %d\n%s", code, out)
	}
	w.until(func() bool {
		return strings.Contains(w.ok("machines", "--on", "web@2"), fmt.Sprintf("\n%d machines, 0 silent\n", len(machines)))
	})
	record.check(machines)
	bad := 0
	_, takings := record.copyEntries()
	for _, taken := range takings {
		if taken.release == "web@3" {
			bad++
		}
	}
	if bad != 1 {
		t.Errorf("%d machines have had the bad release", bad)
	}
	// A machine runs settle at its start and for web@2. The other writes were not for it; the
	// third run leaves room for machines whose interval has ended.
	runs := 0
	for _, m := range machines {
		m.settle.mu.Lock()
		runs += len(m.settle.runs)
		m.settle.mu.Unlock()
	}
	if runs > 3*len(machines) {
		t.Errorf("%d machines have run settle %d times: each write starts a run on machines that it does not mean", len(machines), runs)
	}
}

// A controller is killed at each message to or from the server, before the message arrives.
// Another one goes on. The full form: -controller-kills 200.
func TestAKilledControllerOpensNoWaveTwice(t *testing.T) {
	t.Parallel()
	w, machines := newSimulatedWorld(t, "", 10)
	record := newRecord(w, w.operatorConn(), machines, func(string, string) bool { return false })
	between := newProxy(t, w.port)
	w.write("proxied.json", strings.Replace(w.read("op.json"), fmt.Sprint(w.port), fmt.Sprint(between.port), 1))
	const steps = 45 // a controller that is not killed exchanges about so many messages in two waves
	version := 1
	for kill := range *controllerKills {
		state := w.lastRollout().State
		args := []string{"rollout", "resume", "web", "--sign", "key"}
		if state != release.Running {
			w.ok("publish", "--renew", "--name", "web", "--sign", "key")
			version++
			args = []string{"rollout", fmt.Sprintf("web@%d", version), "--sign", "key", "--waves", "1,30%,70%,100%"}
		}
		cmd := w.command("settle-fleet", args...)
		cmd.Env = append(cmd.Env, "SETTLE_FLEET_CONTEXT="+w.path("proxied.json"))
		at := int64(1 + kill*7%steps) // 7 and the number of steps have no common divisor: every step comes
		started := make(chan struct{})
		between.set(func(n int64, _ bool) (bool, error) {
			if n < at {
				return false, nil
			}
			<-started
			_ = cmd.Process.Kill() // it may have ended
			return false, fmt.Errorf("the controller is killed at message %d", at)
		})
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		close(started)
		_ = cmd.Wait() // any end will do
	}
	between.set(func(int64, bool) (bool, error) { return false, nil })
	if w.lastRollout().State == release.Running {
		if out, code := w.try("rollout", "resume", "web", "--sign", "key"); code != 0 {
			t.Errorf("the last controller exits %d\n%s", code, out)
		}
	}
	record.check(machines)
	rollouts, _ := record.copyEntries()
	t.Logf("%d kills, %d versions, %d writes", *controllerKills, version-1, len(rollouts))
}

// lastRollout returns the rollout that the server has.
func (w *world) lastRollout() release.Rollout {
	w.t.Helper()
	var answer struct{ Rollout release.Rollout }
	if err := json.Unmarshal([]byte(w.ok("rollout", "status", "web", "-o", "json")), &answer); err != nil {
		w.t.Fatal(err)
	}
	return answer.Rollout
}
