package stall

import (
	"runtime/debug"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project/watchdog"
)

// worker is a goroutine that serves one call of Await after the other. A new goroutine for each call would have to grow its
// stack each time, which takes about as long as checking a converged command.
type worker struct {
	work chan func()     // closing it ends the goroutine
	done chan struct{}   // gets a value after each piece of work
	bug  *watchdog.Panic // of the latest work; valid after done
}

func (w *worker) serve() {
	for work := range w.work {
		w.bug = catchPanic(work)
		w.done <- struct{}{}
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

// take returns an idle worker, or starts a new worker. It never waits.
func (p *pool) take() *worker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		w := p.idle[last]
		p.idle = p.idle[:last]
		return w
	}
	w := &worker{work: make(chan func(), 1), done: make(chan struct{}, 1)}
	go w.serve()
	return w
}

// put returns a worker whose work is done.
func (p *pool) put(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isClosed {
		close(w.work)
		return
	}
	p.idle = append(p.idle, w)
}

// close ends the idle workers. Each later call of Await, such as for a cleanup, gets a worker that ends with the call.
func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		close(w.work)
	}
	p.idle, p.isClosed = nil, true
}
