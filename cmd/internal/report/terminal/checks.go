package terminal

import (
	"slices"
	"time"
)

// noResource is the resource index used for health checks in the progress display.
const noResource = -1

// Await shows a health check instead of the resources that wait for it, until done is called. Several checks may run at once.
func (p *Progress) Await(id string) (done func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	began := time.Now()
	if len(p.checks) == 0 {
		p.checksSince = began
	}
	p.checks = append(p.checks, runningResource{n: noResource, id: id, since: began, silence: began})
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.checks = slices.DeleteFunc(p.checks, func(c runningResource) bool { return c.id == id })
		if len(p.checks) > 0 {
			return
		}
		for i := range p.running { // exclude the duration of the health checks from each resource's timer
			r := &p.running[i]
			if r.since.After(p.checksSince) {
				continue
			}
			r.since = r.since.Add(time.Since(p.checksSince))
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
