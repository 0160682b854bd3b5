package scope

import (
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project"
)

// loadCache holds a value that is computed once for each load of the manifest.
type loadCache[T any] struct {
	mu     sync.Mutex
	loaded *project.Loaded
	value  T
}

// get returns the value for the latest load of p. It calls compute if the cached value belongs to another load.
func (c *loadCache[T]) get(p *Project, compute func() T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.loaded != p.Loaded {
		c.loaded, c.value = p.Loaded, compute()
	}
	return c.value
}
