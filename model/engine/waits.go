package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// excuse handles a Check error about missing objects. If earlier resources may create the objects, it records those
// resources in t, so that the plan shows "may run". Otherwise it clears t.Upstream and returns the error, with a hint if
// possible.
func excuse(t *Node, waiting model.WaitError, err error) error {
	t.Upstream, t.awaited = "", nil
	if t.walk == nil {
		return err
	}
	earlier := t.walk.listDue(t.Index, false)
	var makers []string
	var unprovided []model.Object
	for _, o := range waiting.Objects {
		if id := findProvider(earlier, o); id != "" {
			makers = append(makers, id)
		} else {
			unprovided = append(unprovided, o)
		}
	}
	t.isProvided = len(makers) >= min(max(1, waiting.Refusals), len(waiting.Objects))
	if !t.isProvided {
		id := chooseOpener(t.Resource, earlier, t.walk.listDue(t.Index, true))
		if id == "" {
			return t.walk.adviseOrder(t.Index, unprovided, err)
		}
		makers = append(makers, id)
	}
	t.Upstream, t.awaited = cmp.Or(makers...), slices.Compact(slices.Sorted(slices.Values(makers)))
	return err
}

// reportLacks adds a note for each missing program, unless an earlier resource provides the program or a dependency
// installs software.
func reportLacks(t *Node, o *model.Result, programs []model.Object) {
	if t.walk == nil || len(programs) == 0 {
		return
	}
	earlier := t.walk.listDue(t.Index, false)
	awaitsSoftware := slices.ContainsFunc(earlier, func(r *model.Resource) bool {
		return len(r.Objects.Installs) > 0 && slices.Contains(t.awaited, r.ID())
	})
	for _, program := range programs {
		advice := ": install it, or declare its package"
		if id := chooseMaker(t.Resource, slices.DeleteFunc(slices.Clone(earlier), isForeseeable)); id != "" {
			advice = ", unless " + id + " installs it"
		}
		if !awaitsSoftware && findProvider(earlier, program) == "" {
			o.Note("the " + program.String() + " is missing" + advice)
		}
	}
}

// listDue returns the resources with planned changes that are certain to run before n: all earlier resources with one job,
// otherwise n's transitive dependencies. If onlyWritten is set, it follows only dependencies that are explicit in the
// manifest.
func (w *walk) listDue(n int, onlyWritten bool) (due []*model.Resource) {
	mayCreate := func(on int) bool {
		return w.results[on].Pending && w.results[on].Action != model.ActionRemove && !w.m.Resources[on].Removal
	}
	if w.opts.Jobs == 1 && !onlyWritten {
		for _, on := range w.m.Order {
			if mayCreate(on) {
				due = append(due, &w.m.Resources[on])
			}
		}
		return due
	}
	seen := map[int]bool{}
	for open := []int{n}; len(open) > 0; open = open[1:] {
		for _, e := range w.m.Resources[open[0]].Upstream {
			if seen[e.On] || onlyWritten && e.By > model.ByNotify {
				continue
			}
			seen[e.On], open = true, append(open, e.On)
			if mayCreate(e.On) || onlyWritten && w.results[e.On].Pending {
				due = append(due, &w.m.Resources[e.On])
			}
		}
	}
	return due
}

// adviseOrder adds a `require` hint to err if a resource that may run after n declares one of the missing objects.
func (w *walk) adviseOrder(n int, missing []model.Object, err error) error {
	later := w.m.Order
	if w.opts.Jobs == 1 {
		later = later[slices.Index(later, n)+1:]
	}
	for _, other := range later {
		r := &w.m.Resources[other]
		if other != n && r.Off == nil &&
			slices.ContainsFunc(missing, func(o model.Object) bool { return provides(r, o) }) {
			return fmt.Errorf("%w; if %s creates it, add require: %[2]s", err, r.ID())
		}
	}
	return err
}

// findProvider returns the id of the last candidate that provides an object, or "".
func findProvider(candidates []*model.Resource, o model.Object) string {
	for _, r := range slices.Backward(candidates) {
		if provides(r, o) {
			return r.ID()
		}
	}
	return ""
}

// provides reports whether r may create the object o, or belongs to the role instance that o names.
func provides(r *model.Resource, o model.Object) bool {
	id := o.Kind + "#" + o.Name
	if r.ID() == id || slices.Contains(r.Origin.Instances, id) {
		return true
	}
	return slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool {
		switch {
		case c.Relation == model.ClaimNeeds, c.Relation == model.ClaimRemoves:
			return false
		case o.Kind == model.ObjectProgram:
			return c.NameProgram() == o.Name || c.Object == model.PathObject(o.Name)
		case c.Object == o:
			return true
		case c.Kind != model.ObjectPath || o.Kind != model.ObjectPath:
			return false
		}
		isLink := r.IsLeaf() && len(r.Objects.Uses) > 0
		return (!c.IsExclusive() || isLink) && strings.HasPrefix(o.Name, c.Name+"/") ||
			r.CreatesParents() && strings.HasPrefix(c.Name, o.Name+"/")
	})
}

// chooseOpener returns the id of a resource whose planned change could create arbitrary objects, or "". It prefers one that
// r explicitly requires, then an earlier package, command or service.
func chooseOpener(r *model.Resource, earlier, required []*model.Resource) string {
	if len(required) > 0 {
		return cmp.Or(chooseMaker(r, required), required[0].ID())
	}
	openers := slices.DeleteFunc(slices.Clone(earlier), isForeseeable)
	if len(openers) == 0 {
		return ""
	}
	return cmp.Or(chooseMaker(r, openers), openers[len(openers)-1].ID())
}

// isForeseeable reports whether a resource creates only its own objects, unlike a package, a service or a command.
func isForeseeable(r *model.Resource) bool {
	return len(r.Objects.Installs) == 0 && !onlyRuns(r) &&
		slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool { return c.Relation != model.ClaimNeeds })
}
