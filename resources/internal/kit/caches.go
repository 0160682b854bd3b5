package kit

import "sync"

// Caches lists what the types of one table remember while resources are checked and applied: answers about the machine, and
// the predictions of a plan. Each name of settle task is a new walk whose model.Moment starts at zero, so a cache that
// compares moments has to be listed too. A nil *Caches lists nothing.
type Caches struct {
	mu      sync.Mutex
	forgets []func()
}

// Add registers a function that discards a cache. The function must keep what Decode has stored.
func (c *Caches) Add(forget func()) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgets = append(c.forgets, forget)
}

// Forget discards all caches. No resource may be checked or applied at the same time.
func (c *Caches) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, forget := range c.forgets {
		forget()
	}
}
