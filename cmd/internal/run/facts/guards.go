package facts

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
	mu      sync.Mutex
	answers map[model.Ref]model.Decision // of instances
	exits   sync.Map                     // see Recall
	changes atomic.Int32                 // resources that are acting, or have changed something
}

// Recall is model.Ask.Recall. The answers hold until the run changes something.
func (g *Guards) Recall(key string, run func() (int, error)) (int, error) {
	known, _ := g.exits.Load(key)
	if exit, ok := known.(int); ok && g.changes.Load() == 0 {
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

// BeginChange is called before a resource acts. g may be nil.
func (g *Guards) BeginChange() {
	if g != nil {
		g.changes.Add(1)
	}
}

// EndChange is called with the result of that resource.
func (g *Guards) EndChange(o *model.Result) {
	if g != nil && o.Status == model.Stable {
		g.changes.Add(-1)
	}
}

// Remember returns a decoder for the guards of instances. An instance is asked once for all of its
// resources, also when they run in several passes: what the first pass has made must not stop the rest.
func (g *Guards) Remember(decode func(*model.Body) Check) func(*model.Body) Check {
	return func(b *model.Body) Check {
		instance, check := b.Ref, decode(b)
		return func(ctx context.Context, ask model.Ask) (model.Decision, error) {
			if d, ok := g.find(instance); ok && !ask.Preview {
				return d, nil
			}
			ask.ID = instance.String() // any of its resources may be the first to ask
			d, err := check(ctx, ask)
			if err == nil && !ask.Preview {
				g.keep(instance, d)
			}
			return d, err
		}
	}
}

func (g *Guards) find(instance model.Ref) (model.Decision, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	d, ok := g.answers[instance]
	return d, ok
}

func (g *Guards) keep(instance model.Ref, d model.Decision) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.answers == nil {
		g.answers = map[model.Ref]model.Decision{}
	}
	g.answers[instance] = d
}
