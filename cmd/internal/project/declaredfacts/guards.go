package declaredfacts

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// Check evaluates the `onlyif` and `unless` guards of a role instance.
type Check = func(context.Context, model.Ask) (model.Decision, error)

// Guards caches the results of `onlyif` and `unless` commands, so that they do not run again each time the manifest is
// reloaded with new facts.
type Guards struct {
	instances sync.Map // model.Decision by model.Ref
	exits     sync.Map // cached exit codes, by the key passed to Recall
	isExpired atomic.Bool
}

// Recall implements model.Ask.Recall: it returns the cached exit code for key, or calls run. The cache expires when any
// resource is applied, even if it reports no change.
func (g *Guards) Recall(key string, run func() (int, error)) (int, error) {
	known, _ := g.exits.Load(key)
	if exit, ok := known.(int); ok && !g.isExpired.Load() {
		return exit, nil
	}
	exit, err := run()
	if err == nil {
		g.exits.Store(key, exit)
	}
	return exit, err
}

// Forget clears the exit codes cached by Recall.
func (g *Guards) Forget() { g.exits.Clear() }

// Expire disables the cache of Recall. It is called before a resource is applied. g may be nil.
func (g *Guards) Expire() {
	if g != nil {
		g.isExpired.Store(true)
	}
}

// CachePerInstance wraps decode so that the guards of a role instance run only once for all of its resources, even across passes.
// Otherwise the changes of the first pass could make a guard skip the remaining resources.
func (g *Guards) CachePerInstance(decode func(*model.Body) Check) func(*model.Body) Check {
	return func(b *model.Body) Check {
		instance, check := b.Ref, decode(b)
		return func(ctx context.Context, ask model.Ask) (model.Decision, error) {
			known, _ := g.instances.Load(instance)
			if d, ok := known.(model.Decision); ok && !ask.Preview && !ask.Progress.IsRepeated {
				return d, nil
			}
			ask.ID = instance.String() // use the instance's id, whichever resource calls first
			d, err := check(ctx, ask)
			if err == nil && !ask.Preview {
				g.instances.Store(instance, d)
			}
			return d, err
		}
	}
}
