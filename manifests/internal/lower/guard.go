package lower

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// guard evaluates an instance's `onlyif` and `unless`. It caches the result, so they run once per plan or apply.
type guard struct {
	check func(context.Context, model.Ask) (model.Decision, error)

	mu      sync.Mutex
	answers map[[2]bool]*answer // keyed by Ask.Preview and Ask.IsRepeated
}

type answer struct {
	model.Decision
	err       error
	isCertain bool // no earlier resource in the plan can change the result
}

// decodeGuard decodes an instance's `onlyif` and `unless`. It returns nil if there are none.
func (l *lowering) decodeGuard(u *use) *guard {
	if l.Guards == nil || u.Get("onlyif") == nil && u.Get("unless") == nil {
		return nil
	}
	b := &model.Body{Ref: u.Ref, Pos: u.Pos, Base: u.Base, Values: map[string]model.Value{}}
	for _, name := range []string{"onlyif", "unless", "timeout", "sensitive"} {
		if v := u.Get(name); v != nil {
			b.Values[name] = *v
		}
	}
	g := &guard{check: l.Guards(b), answers: map[[2]bool]*answer{}}
	for _, p := range b.Problems {
		l.sink.RefuseValue(p, u.Found.Uses)
	}
	for _, p := range b.Warnings {
		l.sink.WarnValue(p, u.Found.Uses)
	}
	return g
}

// ask runs the guard, or returns its cached result. Once the guard has passed for certain, later resources get a plain pass
// without details, so that the instance's own changes cannot put the result in doubt.
func (g *guard) ask(ctx context.Context, ask model.Ask) (model.Decision, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	key := [2]bool{ask.Preview, ask.IsRepeated}
	a := g.answers[key]
	if a == nil {
		d, err := g.check(ctx, model.Ask{ID: ask.ID, SkipGuards: ask.SkipGuards, Preview: ask.Preview, Recall: ask.Recall, IsRepeated: ask.IsRepeated})
		a = &answer{d, err, !ask.Early && ask.Ahead == nil && len(d.Unread) == 0}
		g.answers[key] = a
	} else if a.err == nil && a.Act && a.isCertain {
		return model.Decision{Act: true}, nil
	}
	d := a.Decision
	d.Read, d.Unread, d.Guards, d.Causes = slices.Clone(d.Read), slices.Clone(d.Unread), slices.Clone(d.Guards), slices.Clone(d.Causes)
	return d, a.err
}

// guarded wraps a resource with the `onlyif` and `unless` of its enclosing instances. The resource runs if all guards pass
// on at least one chain of instances.
type guarded struct {
	model.Spec
	ways      [][]*use
	onRefresh model.OnRefresh
	isService bool
}

// areGuarded reports whether every instance chain in ways has an `onlyif` or `unless`.
func areGuarded(ways [][]*use) bool {
	isOpen := func(way []*use) bool { return !slices.ContainsFunc(way, func(u *use) bool { return u.guard != nil }) }
	return !slices.ContainsFunc(ways, isOpen)
}

// markGuardedService adds an empty `unless` to a service that is guarded only by its instances. With `on_refresh: check`, a
// service without its own guard would drop every refresh.
func (r *resource) markGuardedService() {
	if r.Type != "service" || r.Get("onlyif") != nil || r.Get("unless") != nil {
		return
	}
	if v := r.Get("on_refresh"); v != nil && v.Text == "check" && areGuarded(r.ways) {
		r.Set("unless", model.Value{Pos: r.Pos, Shape: model.List})
	}
}

// guardAll returns the resource's Spec, wrapped with the guards of its instances if needed.
func guardAll(r *model.Resource, ways [][]*use) model.Spec {
	if r.Spec == nil || r.Type == model.FactType || !areGuarded(ways) {
		return r.Spec
	}
	isService := slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Kind == model.ObjectUnit && c.IsExclusive() })
	g := &guarded{r.Spec, ways, r.OnRefresh, isService}
	if w, waits := r.Spec.(*model.Waiting); waits { // not wrapped, because the run detects a Waiting by its Go type
		w.Guard = g.allow
		return w
	}
	return g
}

// About returns the wrapped resource's metadata, marked as guarded.
func (g *guarded) About() model.About {
	about := g.Spec.About()
	about.Guarded, about.Joins = true, false
	return about
}

// Unguarded returns the resource without the guards of its instances.
func (g *guarded) Unguarded() model.Spec { return g.Spec }

// Keeps delegates to the wrapped resource, regardless of the guards.
func (g *guarded) Keeps(left model.Leftover) bool {
	keeper, ok := g.Spec.(model.Keeper)
	return ok && keeper.Keeps(left)
}

// Check calls the wrapped resource's Check if the instance guards pass. A refresh overrides them, as it overrides the
// resource's own guards.
func (g *guarded) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	allowed, err := g.allow(ctx, ask)
	isRefreshed := ask.Refresh == model.Yes && g.onRefresh == model.RefreshRuns
	if isRefreshed && err == nil {
		return g.Spec.Check(ctx, ask)
	}
	if g.isService && ask.Refresh == model.Yes && !ask.Early && slices.Contains(allowed.Causes, model.Cause{Kind: model.CauseGuard, Property: "onlyif"}) {
		allowed.Causes = append(allowed.Causes, model.Cause{Kind: model.CauseOwed}) // the service is still running with its previous configuration
		allowed.Warnings = []string{allowed.Reason + ": the refresh stays owed until the guard passes"}
	}
	if err != nil || !allowed.Act {
		return allowed, err
	}
	d, err := g.Spec.Check(ctx, ask)
	d.Guards, d.Read = append(allowed.Guards, d.Guards...), append(d.Read, allowed.Read...)
	if d.Act {
		d.Unread = append(d.Unread, allowed.Unread...)
	}
	return d, err
}

// allow returns the result for the first instance chain whose guards all pass, or else for the last chain. It evaluates
// every chain, so that each instance's guards run before any of its resources makes a change.
func (g *guarded) allow(ctx context.Context, ask model.Ask) (result model.Decision, err error) {
	for _, way := range g.ways {
		all := model.Decision{Act: true}
		for _, u := range way {
			if u.guard == nil || !all.Act {
				continue
			}
			d, err := u.guard.ask(ctx, ask)
			if err != nil {
				return d, err
			}
			d.Guards, d.Read, d.Unread = append(all.Guards, d.Guards...), append(all.Read, d.Read...), append(all.Unread, d.Unread...)
			all = d
		}
		if !result.Act {
			result = all
		}
	}
	return result, nil
}
