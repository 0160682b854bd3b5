package stall

import (
	"context"
	"iter"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/project/watchdog"
)

// call is one call of Await.
type call struct {
	ctx  context.Context
	work func()
	done chan struct{} // closed when work has returned

	isAfterHurry bool // such a call, as for a remaining closer, may wait until its own context ends

	hasReturned bool
	bug         *watchdog.Panic
}

// worker runs one call after the other on its own goroutine. It switches goroutines with iter.Pull, because a channel also
// wakes an idle thread each time, which adds up to a third to the CPU time of a converged run.
//
// Await is the side that yields. So if the worker's goroutine is blocked, another goroutine can call next to resume Await.
type worker struct {
	yield func(*call) bool     // passes a call to next, and returns when next is called again
	next  func() (*call, bool) // resumes the previous yield, and waits for another
	quit  chan struct{}        // closing it ends an idle worker

	current atomic.Pointer[call] // only the goroutine that resets it may go on to use the call and the worker
	watched <-chan struct{}      // Done of the latest call's context, which most calls share
	unwatch func() bool          // stops watching that context; nil at first
}

func (m *Monitor) startWorker() *worker {
	w, ready := &worker{quit: make(chan struct{})}, make(chan struct{})
	w.next, _ = iter.Pull(func(yield func(*call) bool) { // the sequence ends by itself, so it needs no stop
		w.yield = yield
		close(ready)
		<-w.quit // yield is valid only until this function returns
	})
	context.AfterFunc(m.hurried, func() { m.abandonIfBlocked(w) })
	go m.serve(w)
	<-ready
	return w
}

// serve runs the calls of w, until w quits or a call is abandoned.
func (m *Monitor) serve(w *worker) {
	for {
		if c, ok := w.next(); !ok || !m.runCall(w, c) {
			return
		}
	}
}

// runCall runs c, and returns false if c was abandoned meanwhile. The goroutine that has abandoned c then serves w.
func (m *Monitor) runCall(w *worker, c *call) bool {
	defer close(c.done)
	if done := c.ctx.Done(); done != w.watched {
		if w.unwatch != nil {
			w.unwatch()
		}
		w.watched, w.unwatch = done, context.AfterFunc(c.ctx, func() { m.abandonIfBlocked(w) })
	}
	w.current.Store(c)
	if m.isStopping(c) { // the functions of AfterFunc may have run already
		go m.abandonIfBlocked(w)
	}
	bug := catchPanic(c.work)
	if !w.current.CompareAndSwap(c, nil) {
		return false
	}
	c.hasReturned, c.bug = true, bug
	return true
}

func (m *Monitor) isStopping(c *call) bool {
	return c.ctx.Err() != nil || m.hurried.Err() != nil && !c.isAfterHurry
}

// abandonIfBlocked takes over w if its current call should stop, and does not return in time.
func (m *Monitor) abandonIfBlocked(w *worker) {
	c := w.current.Load()
	if c == nil || !m.isStopping(c) {
		return
	}
	if m.waitForGrace(c.done) && waitUntilIdle(c.done, limit) && w.current.CompareAndSwap(c, nil) {
		m.serve(w)
	}
}

func catchPanic(work func()) (bug *watchdog.Panic) {
	defer func() {
		if p := recover(); p != nil {
			bug = &watchdog.Panic{Value: p, Stack: debug.Stack()}
		}
	}()
	work()
	return nil
}

// pool holds the idle workers.
type pool struct {
	mu       sync.Mutex
	idle     []*worker
	isClosed bool
}

// take returns an idle worker, or nil if there is none.
func (p *pool) take() *worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		w := p.idle[last]
		p.idle = p.idle[:last]
		return w
	}
	return nil
}

// put returns a worker whose call has ended.
func (p *pool) put(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isClosed {
		close(w.quit)
		return
	}
	p.idle = append(p.idle, w)
}

// close ends the idle workers. Each later call of Await, such as for a cleanup, gets a worker that ends with the call.
func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		close(w.quit)
	}
	p.idle, p.isClosed = nil, true
}
