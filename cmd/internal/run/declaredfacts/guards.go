package declaredfacts

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// Check is the decoded onlyif and unless of an instance.
type Check = func(context.Context, model.Ask) (model.Decision, error)

// Guards keeps the answers of guards through the loads of one run, so that facts do not make it ask twice.
type Guards struct {
	instances sync.Map // model.Decision by model.Ref
	exits     sync.Map // see Recall
	isExpired atomic.Bool
}

// Recall is model.Ask.Recall. The answers hold until a resource acts, also one that reports no change.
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

// Forget drops the answers of Recall.
func (g *Guards) Forget() { g.exits.Clear() }

// Expire is called before a resource acts. g may be nil.
func (g *Guards) Expire() {
	if g != nil {
		g.isExpired.Store(true)
	}
}

// Remember returns a decoder for the guards of instances. An instance is asked once for all of its
// resources, also when they run in several passes: what the first pass has made must not stop the rest.
func (g *Guards) Remember(decode func(*model.Body) Check) func(*model.Body) Check {
	return func(b *model.Body) Check {
		instance, check := b.Ref, decode(b)
		return func(ctx context.Context, ask model.Ask) (model.Decision, error) {
			known, _ := g.instances.Load(instance)
			if d, ok := known.(model.Decision); ok && !ask.Preview && !ask.IsRepeated {
				return d, nil
			}
			ask.ID = instance.String() // any of its resources may be the first to ask
			d, err := check(ctx, ask)
			if err == nil && !ask.Preview {
				g.instances.Store(instance, d)
			}
			return d, err
		}
	}
}
