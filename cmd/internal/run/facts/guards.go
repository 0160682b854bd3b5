package facts

import (
	"context"
	"sync"

	"github.com/settle-cm/settle/model"
)

// Check is the decoded onlyif and unless of an instance.
type Check = func(context.Context, model.Ask) (model.Decision, error)

// Guards keeps the answers that the guards of instances have given in an apply. An instance is asked once for
// all of its resources, also when they run in several passes: what the first pass has made must not stop the rest.
type Guards struct {
	mu      sync.Mutex
	answers map[model.Ref]model.Decision
}

// Remember returns a decoder of guards whose answers last through the loads of one run.
func (g *Guards) Remember(decode func(*model.Body) Check) func(*model.Body) Check {
	return func(b *model.Body) Check {
		instance, check := b.Ref, decode(b)
		return func(ctx context.Context, ask model.Ask) (model.Decision, error) {
			if d, ok := g.find(instance); ok && !ask.Preview {
				return d, nil
			}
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
