// Package stall stops waiting for work that ignores the end of its context, such as a read from a hung network mount. Go
// cannot end such a goroutine, so the work is abandoned, and ends with the process. Package signals creates a [Monitor], and
// run/walk calls [Await] for each resource.
package stall

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/providers/proc"
)

// limit is how long no command must have run before work counts as blocked. Work that still runs commands, such as a cleanup,
// is not abandoned. The limit exceeds the time that package proc needs to kill a command and to deliver its output.
const limit = 4 * time.Second

// Monitor decides when the work of one context is abandoned.
type Monitor struct {
	grace        time.Duration
	hurried      context.Context // cancelled by Hurry
	endGrace     context.CancelFunc
	hurry        sync.Once
	begun, ended atomic.Int64 // calls of Await
	workers      pool
}

type contextKey struct{}

// WithMonitor returns a context for Await. grace is how long work may go on after that context, or a child of it, has ended.
func WithMonitor(ctx context.Context, grace time.Duration) (context.Context, *Monitor) {
	m := &Monitor{grace: grace}
	m.hurried, m.endGrace = context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, m.workers.close)
	return context.WithValue(ctx, contextKey{}, m), m
}

// Hurry ends the grace period; it is for the second signal. If the process is then blocked outside of Await, Hurry calls exit
// from another goroutine. Closing done prevents that.
func (m *Monitor) Hurry(done <-chan struct{}, exit func()) {
	m.hurry.Do(func() {
		m.endGrace()
		go func() {
			for before := m.ended.Load(); waitUntilIdle(done, 3*limit); before = m.ended.Load() {
				if m.begun.Load() == before { // no call of Await was active during the whole period
					exit()
					return
				}
			}
		}()
	})
}

// Await calls work, and reports whether it has returned. After false, work may still run, so the caller must not use its
// results. If ctx has no Monitor, Await always waits. As iter.Pull requires, the caller must not be locked to its thread, and
// work must undo each runtime.LockOSThread.
func Await(ctx context.Context, work func()) (hasReturned bool) {
	m, ok := ctx.Value(contextKey{}).(*Monitor)
	if !ok {
		work()
		return true
	}
	w := m.workers.take()
	if w == nil {
		w = m.startWorker()
	}
	c := &call{ctx: ctx, work: work, done: make(chan struct{}), isAfterHurry: m.hurried.Err() != nil}
	m.begun.Add(1)
	w.yield(c)
	m.ended.Add(1)
	m.workers.put(w)
	if c.bug != nil {
		panic(*c.bug)
	}
	return c.hasReturned
}

// waitForGrace waits for the end of the grace period, or for Hurry. It returns false if done is closed first.
func (m *Monitor) waitForGrace(done <-chan struct{}) bool {
	select {
	case <-done:
		return false
	case <-m.hurried.Done():
	case <-time.After(m.grace):
	}
	return true
}

// waitUntilIdle waits for a whole period in which no command runs. It returns false if done is closed first.
func waitUntilIdle(done <-chan struct{}, period time.Duration) bool {
	for left := period; left > 0; left = period - time.Since(proc.LastBusy()) {
		select {
		case <-done:
			return false
		case <-time.After(left):
		}
	}
	return true
}
