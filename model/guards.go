package model

import (
	"context"
	"slices"
	"sync"
)

// GuardCheck runs `onlyif` and `unless` commands. Decision.Act is set if they pass.
type GuardCheck func(context.Context, Ask) (Decision, error)

// GuardSet has the `onlyif` and `unless` of a resource and of its role instances.
type GuardSet struct {
	// Own runs the resource's own guards, and applies `on_refresh` to them. It is nil for `exec` and `provision`,
	// whose Spec.Check runs the guards together with `creates`.
	Own GuardCheck
	// Declares reports whether the resource itself has a guard with this GuardResult.Command. It may be nil.
	Declares func(property, command string) bool
	// Inherited has one chain of guards, outermost first, for each path of instances that declares the resource.
	// The resource runs if all guards of at least one chain pass.
	Inherited [][]*InstanceGuard
}

// Check runs the inherited guards, then the resource's own guards, and then Spec.Check. If a guard skips the resource
// or fails, Check returns that guard's result.
func (r *Resource) Check(ctx context.Context, ask Ask) (Decision, error) {
	if r.Guards == nil {
		return r.Spec.Check(ctx, ask)
	}
	if _, waits := r.Spec.(*Waiting); waits {
		return r.checkWaiting(ctx, ask)
	}
	if r.Guards.Inherited == nil {
		return r.checkOwn(ctx, ask)
	}
	guards, err := r.Guards.checkInherited(ctx, ask)
	switch {
	case err != nil:
		return guards, err
	case ask.Refresh.Due == Yes && r.OnRefresh == RefreshRuns: // a refresh overrides the guards
		return r.checkOwn(ctx, ask)
	case !guards.Act:
		return r.keepRefreshOwed(guards, &ask), nil
	}
	d, err := r.checkOwn(ctx, ask)
	d.addPassedGuards(&guards)
	return d, err
}

// checkOwn is Check without the inherited guards.
func (r *Resource) checkOwn(ctx context.Context, ask Ask) (Decision, error) {
	if r.Guards.Own == nil {
		return r.Spec.Check(ctx, ask)
	}
	guards, err := r.Guards.Own(ctx, ask)
	switch {
	case err != nil:
		return guards, err
	case !guards.Act:
		return r.keepRefreshOwed(guards, &ask), nil
	}
	d, err := r.Spec.Check(ctx, ask)
	d.addPassedGuards(&guards)
	return d, err
}

// checkWaiting is Check for a resource that depends on unread facts. If an inherited guard skips the resource, the
// facts are not needed. Its own guards do not run, because they may use those facts.
func (r *Resource) checkWaiting(ctx context.Context, ask Ask) (Decision, error) {
	if r.Guards.Inherited != nil && ask.Refresh.Due != Yes {
		if guards, err := r.Guards.checkInherited(ctx, ask); err != nil || !guards.Act {
			return guards, err
		}
	}
	return r.Spec.Check(ctx, ask)
}

// addPassedGuards adds the results of guards that have passed. A guard that was not run matters only if there is work.
func (d *Decision) addPassedGuards(guards *Decision) {
	d.Guards, d.Read = append(guards.Guards, d.Guards...), append(d.Read, guards.Read...)
	if d.Act {
		d.Unread = append(d.Unread, guards.Unread...)
	}
}

// keepRefreshOwed keeps the refresh of a service pending if an `onlyif` has skipped it, because the service still runs
// with its previous configuration.
func (r *Resource) keepRefreshOwed(skipped Decision, ask *Ask) Decision {
	if ask.Refresh.Due != Yes || ask.Planned.Early {
		return skipped
	}
	isService := slices.ContainsFunc(r.Objects.Claims, func(c Claim) bool {
		return c.Kind == ObjectUnit && c.IsExclusive()
	})
	if isService && slices.Contains(skipped.Causes, Cause{Kind: CauseGuard, Property: "onlyif"}) {
		skipped.Causes = append(skipped.Causes, Cause{Kind: CauseOwed})
		skipped.Warn(skipped.Reason + ": the refresh stays owed until the guard passes")
	}
	return skipped
}

// IsGuarded reports whether Check runs guards before Spec.Check. The own guards of an `exec` or a `provision` do not
// count, and neither do the guards of a resource that depends on unread facts.
func (r *Resource) IsGuarded() bool {
	if _, waits := r.Spec.(*Waiting); waits || r.Guards == nil {
		return false
	}
	return r.Guards.Own != nil || r.Guards.Inherited != nil
}

// HasGuard reports whether the resource itself has an `onlyif` or `unless` with this GuardResult.Command.
func (r *Resource) HasGuard(property, command string) bool {
	return r.Guards != nil && r.Guards.Declares != nil && r.Guards.Declares(property, command)
}

// WithoutOuterGuards returns a copy of a guarded resource without its inherited guards. If it has none, the copy lacks
// its own guards instead.
func (r *Resource) WithoutOuterGuards() *Resource {
	copied := *r
	copied.Guards = nil
	if r.Guards.Inherited != nil {
		copied.Guards = &GuardSet{Own: r.Guards.Own, Declares: r.Guards.Declares}
	}
	return &copied
}

// checkInherited returns the result of the first chain whose guards all pass, or else of the last chain. It evaluates
// every chain, so that each instance's guards run before any of its resources makes a change.
func (g *GuardSet) checkInherited(ctx context.Context, ask Ask) (result Decision, err error) {
	for _, chain := range g.Inherited {
		all := Decision{Act: true}
		for _, guard := range chain {
			d, err := guard.check(ctx, ask)
			if err != nil {
				return d, err
			}
			d.Guards = append(all.Guards, d.Guards...)
			d.Read, d.Unread = append(all.Read, d.Read...), append(all.Unread, d.Unread...)
			if all = d; !all.Act {
				break
			}
		}
		if !result.Act {
			result = all
		}
	}
	return result, nil
}

// InstanceGuard is the `onlyif` and `unless` of a role instance. The instance's resources share it, and it caches its
// result, so the commands run once per plan or apply.
type InstanceGuard struct {
	run GuardCheck

	mu      sync.Mutex
	results map[guardPass]*guardOutcome
}

// guardPass identifies a traversal of the manifest, by Ask.Preview and Ask.Progress.IsRepeated.
type guardPass struct{ isPreview, isRepeated bool }

type guardOutcome struct {
	Decision
	err       error
	isCertain bool // no earlier resource in the plan can change the result
}

// NewInstanceGuard returns the guard of an instance whose commands are started by run.
func NewInstanceGuard(run GuardCheck) *InstanceGuard {
	return &InstanceGuard{run: run, results: map[guardPass]*guardOutcome{}}
}

// check runs the guard, or returns its cached result. Once the guard has passed for certain, later resources get a
// plain pass without details, so that the instance's own changes cannot put the result in doubt.
func (g *InstanceGuard) check(ctx context.Context, ask Ask) (Decision, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pass := guardPass{ask.Preview, ask.Progress.IsRepeated}
	cached := g.results[pass]
	if cached == nil {
		d, err := g.run(ctx, Ask{
			ID: ask.ID, SkipGuards: ask.SkipGuards, Preview: ask.Preview,
			Recall: ask.Recall, Progress: RunProgress{IsRepeated: ask.Progress.IsRepeated},
		})
		cached = &guardOutcome{d, err, !ask.Planned.Early && ask.Planned.State == nil && len(d.Unread) == 0}
		g.results[pass] = cached
	} else if cached.err == nil && cached.Act && cached.isCertain {
		return Decision{Act: true}, nil
	}
	d := cached.Decision
	d.Read, d.Unread = slices.Clone(d.Read), slices.Clone(d.Unread)
	d.Guards, d.Causes = slices.Clone(d.Guards), slices.Clone(d.Causes)
	return d, cached.err
}
