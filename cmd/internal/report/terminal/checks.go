package terminal

import (
	"slices"
	"time"
)

// noResource is the number of a check among the running resources.
const noResource = -1

// Await shows a check in place of the resources, which wait for it, until the returned function is called.
func (p *Progress) Await(id string) (done func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	began := time.Now()
	p.checks = append(p.checks, runningResource{n: noResource, id: id, since: began, silence: began})
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.checks = slices.DeleteFunc(p.checks, func(c runningResource) bool { return c.id == id })
		for i := range p.running { // the time of the check is not theirs
			r := &p.running[i]
			if r.since.After(began) {
				continue
			}
			r.since = r.since.Add(time.Since(began))
			r.silence = time.Now()
		}
	}
}

// listAwaited returns what the run waits for. The caller holds the lock.
func (p *Progress) listAwaited() []runningResource {
	if len(p.checks) > 0 {
		return p.checks
	}
	return p.running
}
