package terminal

import (
	"sync/atomic"
	"time"
)

// BeginSome is like Begin for a subset of hosts: some is the number to run, and host indexes range up to all.
func (p *Progress) BeginSome(some, all int) {
	p.Begin(some)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hadOutput = make([]atomic.Bool, all)
}

// Rename changes the label of running host n, and restarts its timer.
func (p *Progress) Rename(n int, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.running {
		if p.running[i].n == n {
			p.running[i] = runningResource{n: n, id: id, since: time.Now(), silence: time.Now()}
		}
	}
}

// Hide removes the status area until show is called, so that the terminal is free for a prompt. Other callers block until
// then.
func (p *Progress) Hide() (show func()) {
	p.announcing.Lock()
	if p.stop == nil {
		return p.announcing.Unlock
	}
	close(p.stop)
	<-p.stopped
	p.console.StatusArea.Show()
	return func() {
		defer p.announcing.Unlock()
		p.stop, p.stopped = make(chan struct{}), make(chan struct{})
		go p.show()
	}
}
