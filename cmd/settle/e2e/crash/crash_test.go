//go:build linux

// Package crash kills settle at any instant and checks that nothing is lost.
package crash

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/testdata/tier"
)

func TestMain(m *testing.M) { settletest.UnlessShort(m, settletest.MainWithRaceDetector) }

// crashTime is how long the proof looks for a lost refresh. A long one:
//
//	go test ./cmd/settle/e2e/crash -run TestNothingIsLost -crash 1h -timeout 0
var crashTime = flag.Duration("crash", tier.Choose(2*time.Second, 10*time.Second), "how long TestNothingIsLost looks for a lost refresh")

// firstSeed is that of the first random manifest: to look at one again, or for several
// proofs at once.
var firstSeed = flag.Uint64("seed", 1, "with which random manifest TestNothingIsLost begins")

// TestNothingIsLost is the proof of the promise: whatever ends settle, and
// whenever, every change is followed by a successful run of each subscriber.
//
// Random manifests of commands that fail at first are applied, and settle is killed
// by KILL, INT and TERM at random instants. Others apply beside the commands that a
// killed apply left, without some of the resources. Where strace is installed, settle
// is killed at any of its system calls on the state, these calls fail, and the power
// fails; without strace it is killed at each write of its journal. Then it is applied
// until it succeeds. The commands keep a log of what really happened; that, not the
// report of settle, is what the promise is held against.
func TestNothingIsLost(t *testing.T) {
	t.Parallel()
	tally := tally{until: time.Now().Add(*crashTime)}
	trials := []func(*trial){(*trial).atEachWrite, (*trial).atRandomInstants, (*trial).besideOrphans}
	if hasStrace() {
		tally.traced = true
		trials = []func(*trial){ // so often that an hour has 5 kills for 2 faults; one without power makes 200 images
			(*trial).atEachCall, (*trial).withoutPower, (*trial).withFaults, (*trial).atRandomInstants, (*trial).atEachCall,
			(*trial).withFaults, (*trial).besideOrphans, (*trial).atEachCall, (*trial).withFaults, (*trial).atRandomInstants,
			(*trial).atEachCall, (*trial).withFaults, (*trial).besideOrphans,
		}
	} else {
		t.Log("without strace: no fault is injected, and the power does not fail")
	}
	var workers sync.WaitGroup
	seeds := make(chan uint64)
	for range runtime.NumCPU() + 1 { // one waits for commands
		workers.Go(func() {
			for seed := range seeds {
				tr := &trial{T: t, seed: seed, tally: &tally, rand: rand.New(rand.NewPCG(seed, 0))}
				trials[seed%uint64(len(trials))](tr)
			}
		})
	}
	for seed := *firstSeed; !tally.enough() && !t.Failed(); seed++ {
		seeds <- seed
	}
	close(seeds)
	workers.Wait()
	t.Log(&tally)
}

// tally counts what was tried, and knows when that is enough.
type tally struct {
	until  time.Time
	traced bool
	mu     sync.Mutex

	kills, stops, faults, images, applies, plans int
}

func (c *tally) add(n *int, by int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*n += by
}

// enough says whether the time is over, and something was proved in it: on a
// busy machine that may come late.
func (c *tally) enough() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().After(c.until) && c.kills >= 20 && c.stops >= 5 && (!c.traced || c.faults >= 5 && c.images > 0)
}

func (c *tally) String() string {
	return fmt.Sprintf("%d kills, %d INTs and TERMs, %d injected faults, %d power losses, %d applies, %d plans", c.kills, c.stops, c.faults, c.images, c.applies, c.plans)
}

// trial is one random manifest that is treated badly.
type trial struct {
	*testing.T
	seed  uint64
	rand  *rand.Rand
	tally *tally
}

// atEachWrite kills a first apply at the first write of its journal, another
// first apply at the second one, until one comes to its end.
func (tr *trial) atEachWrite() {
	for n := 1; ; n++ {
		w := tr.world(2 + int(tr.seed/3)%3) // small ones: there are many writes
		survived := w.killedAtWrite(n)
		w.remembered()
		w.converge()
		if survived || tr.Failed() || tr.tally.enough() {
			return
		}
	}
}

// atRandomInstants ends several applies in turn before they have a chance.
func (tr *trial) atRandomInstants() {
	for range 4 {
		if tr.tally.enough() {
			return
		}
		w := tr.world(3 + tr.rand.IntN(5))
		for range 1 + tr.rand.IntN(5) {
			sig := []syscall.Signal{syscall.SIGKILL, syscall.SIGKILL, syscall.SIGINT, syscall.SIGTERM}[tr.rand.IntN(4)]
			w.endedAfter(time.Duration(tr.rand.IntN(60_000))*time.Microsecond, sig)
			w.remembered()
		}
		w.converge()
	}
}

// besideOrphans kills applies at random instants, and applies again while commands
// of the killed ones still run. None of them may be started a second time.
func (tr *trial) besideOrphans() {
	for range 4 {
		if tr.tally.enough() {
			return
		}
		w := tr.world(3 + tr.rand.IntN(5))
		for range 2 + tr.rand.IntN(4) {
			w.endedAfter(time.Duration(tr.rand.IntN(60_000))*time.Microsecond, syscall.SIGKILL)
			_ = w.applyWithout(nil) // it fails where a command still runs
		}
		w.startedOnce()
		w.remembered()
		w.converge()
	}
}
