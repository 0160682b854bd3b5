package terminal

import (
	"slices"
	"time"
)

// noResource is the resource index used for health checks in the progress display.
const noResource = -1

// Await shows a health check instead of the resources that wait for it, until done is called.
func (p *Progress) Await(id string) (done func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	began := time.Now()
	p.checks = append(p.checks, runningResource{n: noResource, id: id, since: began, silence: began})
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.checks = slices.DeleteFunc(p.checks, func(c runningResource) bool { return c.id == id })
		for i := range p.running { // exclude the health check's duration from each resource's timer
			r := &p.running[i]
			if r.since.After(began) {
				continue
			}
			r.since = r.since.Add(time.Since(began))
			r.silence = time.Now()
		}
	}
}

// listAwaited returns the running health checks, or else the running resources. The caller holds p.mu.
func (p *Progress) listAwaited() []runningResource {
	if len(p.checks) > 0 {
		return p.checks
	}
	return p.running
}
