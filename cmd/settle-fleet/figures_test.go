//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/agent"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

var (
	fleetSize  = flag.Int("machines", 30, "how many machines the simulator has")
	syncAlways = flag.Bool("sync-always", false, "have the server of the simulator sync each message")
)

// figures measures what many machines do together. It logs each time beside its limit and
// fails for errors only: how long something takes says as much about the machine that it
// runs on.
type figures struct {
	t        *testing.T
	w        *world
	machines []*simulated
	busy     time.Duration // processor time so far
}

// each has every machine do something, at most atOnce of them at a time.
func (f *figures) each(what, limit string, atOnce int, do func(*simulated) error) {
	f.t.Helper()
	var wait sync.WaitGroup
	var failed atomic.Int64
	var first atomic.Pointer[error]
	gate := make(chan struct{}, atOnce)
	took := make([]time.Duration, len(f.machines))
	began := time.Now()
	for i, m := range f.machines {
		gate <- struct{}{}
		wait.Go(func() {
			defer func() { <-gate }()
			start := time.Now()
			if err := do(m); err != nil {
				failed.Add(1)
				first.CompareAndSwap(nil, &err)
			}
			took[i] = time.Since(start)
		})
	}
	wait.Wait()
	slices.Sort(took)
	f.log(what, limit, time.Since(began), fmt.Sprintf("median %v, slowest %v", took[len(took)/2].Round(time.Millisecond), took[len(took)-1].Round(time.Millisecond)))
	if n := failed.Load(); n > 0 {
		f.t.Errorf("%s: %d of %d machines fail, the first with: %v", what, n, len(f.machines), *first.Load())
	}
}

// log prints a time and the processor time of both sides since the line before: on a busy
// machine only the second one says something about the program.
func (f *figures) log(what, limit string, took time.Duration, more string) {
	f.t.Helper()
	before := f.busy
	f.busy = f.processorTime()
	f.t.Logf("%-62s %7.2f s   limit %-5s processor %6.2f s   %s", what, took.Seconds(), limit, (f.busy - before).Seconds(), more)
}

// processorTime returns the processor time of this process and of the server.
func (f *figures) processorTime() time.Duration {
	f.t.Helper()
	var total time.Duration
	for _, pid := range []int{os.Getpid(), f.w.server.Process.Pid} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err != nil {
			f.t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(text), ") ")
		var user, system int
		fields := strings.Fields(rest) // the third field of the file is the first one here
		fmt.Sscan(fields[11], &user)
		fmt.Sscan(fields[12], &system)
		total += time.Duration(user+system) * 10 * time.Millisecond // ticks of Linux
	}
	return total
}

func (f *figures) serverMemory(when string) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", f.w.server.Process.Pid))
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Logf("server %s: %s", when, strings.Join(regexp.MustCompile(`Vm(HWM|RSS):\s+\d+ kB`).FindAllString(string(text), -1), ", "))
}

// everyone is a limit of machines at once that none reaches.
const everyone = 1 << 20

// The simulator: the agent's real code for many machines, and one server. The full form, with
// its figures: -machines 10000 -v.
func TestLargeFleet(t *testing.T) {
	if *fleetSize < 1000 {
		t.Parallel()
	}
	jetstream := ""
	if *syncAlways {
		jetstream = syncEachMessage(t)
	}
	w, machines := newSimulatedWorld(t, jetstream, *fleetSize)
	f := &figures{t: t, w: w, machines: machines}
	f.busy = f.processorTime()
	operator := w.operatorConn()
	var heard atomic.Int64
	f.serverMemory("before")
	f.each("connect, with three subscriptions each", "20 s", 200, func(m *simulated) error { return m.connect(&heard) })
	f.serverMemory("with all machines")
	f.each("look: the rollout and the release, all at once", "10 s", everyone, lookOnce)
	f.heardByAll(&heard)
	for _, kib := range []int{64, 256} {
		f.fetch(operator, kib)
	}
	f.each("the first round: look, verify, fetch, apply, tell; 200 at once", "–", 200, roundOnce)
	f.each("a round without news, 1,000 at once", "–", 1000, roundOnce) // agents spread their rounds over the interval
	f.each("tell a report of 4 KiB, all at once", "5 s", everyone, tellReport)
	f.each("tell the status, all at once", "4 s", everyone, tellStatus)
	f.each("look for lost reports, all at once", "6 s", everyone, func(m *simulated) error {
		last, err := m.Conn.LastRun(t.Context(), "figures", m.Config.Machine)
		if err == nil && last == nil {
			err = errors.New("its report is lost")
		}
		return err
	})
	f.operatorReads(operator)
	f.serverMemory("in the end")
}

// connect gives a machine its connection and the subscriptions of a working agent.
func (m *simulated) connect(heard *atomic.Int64) error {
	if err := connectAgent(m.Agent, true); err != nil {
		return err
	}
	desk := agent.NewDesk(m.Agent)
	if err := m.Conn.Answer(desk.Answer); err != nil {
		return err
	}
	if err := m.Conn.Wanted(func(string, *release.Signed) { heard.Add(1) }); err != nil {
		return err
	}
	for end := time.Now().Add(time.Minute); !m.Conn.Connected(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			return errors.New("no connection within a minute")
		}
	}
	return nil
}

func lookOnce(m *simulated) error {
	news, err := m.Conn.Look(context.Background(), "web")
	if err != nil || news.Rollout == nil {
		return errors.Join(err, errors.New("there is no rollout"))
	}
	signed, err := m.Conn.Release(context.Background(), "web", 1)
	if err != nil || signed == nil {
		return errors.Join(err, errors.New("there is no release"))
	}
	return nil
}

func roundOnce(m *simulated) error {
	if code := m.Round(context.Background()); code != 0 {
		return fmt.Errorf("the round exits %d", code)
	}
	s, err := agent.LastStatus(m.State)
	if err == nil && (s.Releases["web"].Version != 1 || s.Releases["web"].News != "" || s.Unsent > 0) {
		err = fmt.Errorf("after a round it stands at %+v, with %d reports unsent", s.Releases["web"], s.Unsent)
	}
	return err
}

func tellReport(m *simulated) error {
	header := map[string]string{"Nats-Msg-Id": m.Config.Machine + "/figures/1", "Nats-Expected-Last-Subject-Sequence": "0", agent.HeaderInstance: m.Identity.Instance}
	_, err := m.Conn.Publish(context.Background(), m.Conn.RunSubject("figures", m.Config.Machine), header, make([]byte, reportSize))
	return err
}

func tellStatus(m *simulated) error {
	text, err := os.ReadFile(m.State.Dir + "/status.json")
	if err == nil {
		_, err = m.Conn.Publish(context.Background(), m.Conn.StatusSubject(m.Config.Machine), nil, text)
	}
	return err
}

// heardByAll writes the rollout anew and waits until every machine has the message.
func (f *figures) heardByAll(heard *atomic.Int64) {
	f.t.Helper()
	heard.Store(0)
	began := time.Now()
	f.w.writeRollout(release.OpenAll("demo", "web", 1, 0, numberAfter(0)))
	f.w.until(func() bool { return heard.Load() == int64(len(f.machines)) })
	f.log("one rollout write is heard by all", "2 s", time.Since(began), "")
}

// fetch has every machine fetch a bundle of random bytes and compare its digest.
func (f *figures) fetch(operator *bus.Conn, kib int) {
	f.t.Helper()
	packed := make([]byte, kib<<10)
	random := rand.NewChaCha8([32]byte{byte(kib)})
	_, _ = random.Read(packed) // never fails
	sum := sha256.Sum256(packed)
	r := &release.Release{Name: fmt.Sprint("bundle", kib), Version: 1, Digest: "sha256:" + hex.EncodeToString(sum[:]), Size: int64(len(packed))}
	if err := operator.PutRelease(f.t.Context(), r, &release.Signed{}, packed); err != nil {
		f.t.Fatal(err)
	}
	limit := map[int]string{64: "20 s", 256: "40 s"}[kib]
	f.each(fmt.Sprintf("fetch a bundle of %d KiB and verify it, 200 at once", kib), limit, 200, func(m *simulated) error {
		hash := sha256.New()
		if err := m.Conn.Fetch(context.Background(), r, hash); err != nil {
			return err
		}
		if hex.EncodeToString(hash.Sum(nil)) != r.Hex() {
			return errors.New("the bundle is another one")
		}
		return nil
	})
}

// operatorReads measures the commands of an operator over the whole fleet.
func (f *figures) operatorReads(operator *bus.Conn) {
	f.t.Helper()
	for _, format := range []string{"text", "json", "html"} {
		// In this process the garbage collector would look through every simulated machine.
		command := f.w.command("settle-fleet", "machines", "-o", format)
		began := time.Now()
		out, err := command.Output()
		if err != nil {
			f.t.Fatalf("machines -o %s: %v", format, err)
		}
		own := command.ProcessState.UserTime() + command.ProcessState.SystemTime()
		f.log("machines -o "+format, "1 s", time.Since(began), fmt.Sprintf("%d KiB, processor time of the command %.2f s", len(out)>>10, own.Seconds()))
		if n := len(f.machines); format == "text" && !strings.Contains(string(out), fmt.Sprintf("%d machines, 0 silent\n", n)) {
			f.t.Errorf("machines does not list %d machines:\n%.500s", n, out)
		}
	}
	r := newRequest(operator, status.Request{Op: status.OpPlan})
	for _, m := range f.machines {
		r.expected = append(r.expected, m.Config.Machine)
	}
	began := time.Now()
	if err := r.ask(f.t.Context()); err != nil {
		f.t.Fatal(err)
	}
	f.log("run --plan: the answers of all", "3 s", time.Since(began), "")
	if len(r.answers) != len(f.machines) {
		f.t.Errorf("%d of %d machines answer", len(r.answers), len(f.machines))
	}
}
