package terminal

import (
	"sync/atomic"
	"time"
)

// BeginSome is Begin for some of several things, which keep the numbers that they have among all.
func (p *Progress) BeginSome(some, all int) {
	p.Begin(some)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hadOutput = make([]atomic.Bool, all)
}

// Rename changes the text of a running host, and counts its time anew.
func (p *Progress) Rename(n int, id string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.running {
		if p.running[i].n == n {
			p.running[i] = runningResource{n: n, id: id, since: time.Now(), silence: time.Now()}
		}
	}
}

// Hide removes the status area, so that a question can be asked on the terminal. It waits until
// an earlier caller has called the function that it returns.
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
