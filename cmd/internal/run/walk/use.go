package walk

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// uses are the objects that declared resources need without claiming them, each with the id of
// such a resource.
type uses struct {
	objects map[model.Object]string // paths also without links, and the directories above them
	paths   []string                // without those directories
	holders map[model.Object]string // the packages that alone hold one of paths; nil until it is needed
}

// useCache holds the answers of the machine until another declared resource has ended.
type useCache struct {
	using   sync.Mutex
	known   *uses
	knownAt int                       // how many declared resources had ended
	owning  map[string][]model.Object // the packages of the departing paths; nil until it is needed
}

// findUse returns why the object of a removal is still in use, or "".
func (w *Walk) findUse(ctx context.Context, ask model.Ask, r *removal) (string, error) {
	l := r.Of
	for _, on := range r.Before {
		if w.removalAt(on.Index).inUse != "" && slices.Contains(on.Of.After, l.ID) {
			return on.Of.ID + " stays, and depends on it", nil
		}
	}
	if model.IsPiece(l.Part) || l.IsInTheWay {
		return "", nil
	}
	id, holders, err := w.findUsers(ctx, ask, l)
	if id != "" {
		return id + " still needs it", nil
	}
	for _, o := range holders {
		if !w.isLeaving(ctx, ask, o) {
			return "it belongs to the " + o.String() + " now", nil
		}
	}
	return "", err
}

// isLeaving reports whether a removal of this run removes an object.
func (w *Walk) isLeaving(ctx context.Context, ask model.Ask, o model.Object) bool {
	at := slices.IndexFunc(w.removals, func(r *removal) bool { return r.Of != nil && r.Of.Object == o })
	if at < 0 {
		return false
	}
	r := w.removals[at]
	if result := w.resultOf(r.Index); result != nil {
		return result.Keep == ""
	}
	if r.predicted == nil {
		r.predicted = new(r.predict(ctx, ask))
	}
	return r.predicted.Keep == ""
}

// findUsers returns a resource that needs a leftover, or else the packages that have its path.
func (w *Walk) findUsers(ctx context.Context, ask model.Ask, l *prune.Leftover) (id string, holders []model.Object, err error) {
	w.using.Lock()
	defer w.using.Unlock()
	u, err := w.listUses(ctx, ask)
	if err != nil {
		return "", nil, err
	}
	id = u.objects[l.Object]
	switch {
	case id != "" || ask.SkipGuards:
	case l.Kind == model.ObjectPackage:
		err = w.findHolders(ctx, u)
		id = u.holders[l.Object]
	case l.Kind == model.ObjectPath:
		if id = u.objects[model.PathObject(w.Records.Resolve(l.Name))]; id == "" {
			holders, err = w.findPackages(ctx, l)
		}
	}
	return id, holders, err
}

// spareUsed returns the Ask.Owner of a purge, which also names the resources that use a path.
func (w *Walk) spareUsed(ctx context.Context, ask model.Ask) func(model.Object) string {
	return func(o model.Object) string {
		if owner := ask.Owner(o); owner != "" {
			return owner
		}
		w.using.Lock()
		defer w.using.Unlock()
		u, _ := w.listUses(ctx, ask) // a service reports the error itself
		return u.objects[model.PathObject(w.Records.Resolve(o.Name))]
	}
}

// listUses returns the objects that the declared resources use now. A link also uses its former target until
// its resource has succeeded.
func (w *Walk) listUses(ctx context.Context, ask model.Ask) (u *uses, err error) {
	w.ended.Lock()
	ended := w.count
	w.ended.Unlock()
	if w.known != nil && w.knownAt == ended {
		return w.known, nil
	}
	w.known, w.knownAt, w.owning = nil, ended, nil
	u = &uses{objects: map[model.Object]string{}}
	done := w.listSucceeded()
	for i := range w.Records.Options.Whole.Resources {
		r := &w.Records.Options.Whole.Resources[i]
		for j := 0; r.Off == "" && j < len(r.Footprint.Uses); j++ {
			w.addUse(u, model.PathObject(r.Footprint.Uses[j]), r.ID())
		}
		if r.Footprint.Leaf && len(r.Footprint.Uses) > 0 && len(r.Objects) > 0 && !done[r.ID()] {
			w.addUse(u, model.PathObject(prune.FindOwnPath(r)), r.ID())
		}
	}
	for _, typ := range w.Records.Options.Types {
		if typ.Usage.Needs == nil || ask.SkipGuards {
			continue
		}
		needs, err := typ.Usage.Needs(ctx, ask.Acted)
		if err != nil {
			return u, err
		}
		for _, o := range slices.SortedFunc(maps.Keys(needs), compareObjects) {
			w.addUse(u, o, needs[o])
		}
	}
	w.known = u
	return u, nil
}

// listSucceeded returns the ids of the resources that are as declared by now, or in a plan will be.
func (w *Walk) listSucceeded() map[string]bool {
	w.ended.Lock()
	defer w.ended.Unlock()
	ids := map[string]bool{}
	for _, o := range w.results {
		if o != nil && !o.Blocks() && !hasFailed(o) && !model.HasCause(o.Causes, model.CauseGuard) {
			ids[o.ID] = true
		}
	}
	return ids
}

func compareObjects(a, b model.Object) int { return strings.Compare(a.String(), b.String()) }

func (w *Walk) addUse(u *uses, o model.Object, id string) {
	if o.Kind != model.ObjectPath {
		u.objects[o] = id
		return
	}
	for _, name := range slices.Compact([]string{o.Name, w.Records.Resolve(o.Name), w.Records.Options.Real(o.Name)}) {
		u.paths = append(u.paths, name)
		for ; len(name) > 1 && u.objects[model.PathObject(name)] == ""; name = path.Dir(name) {
			u.objects[model.PathObject(name)] = id
		}
	}
}

// findHolders finds the packages without which a used path would be gone.
func (w *Walk) findHolders(ctx context.Context, u *uses) error {
	if u.holders != nil {
		return nil
	}
	holders, err := w.askHolders(ctx, u.paths)
	if err != nil {
		return err
	}
	u.holders = map[model.Object]string{}
	for _, name := range slices.Backward(u.paths) {
		if list := holders[name]; len(list) == 1 {
			u.holders[list[0]] = u.objects[model.PathObject(name)]
		}
	}
	return nil
}

// findPackages returns the packages that have the path of a leftover. It asks for all leftovers at once.
func (w *Walk) findPackages(ctx context.Context, l *prune.Leftover) (list []model.Object, err error) {
	if w.owning == nil {
		var paths []string
		for _, r := range w.removals {
			if r.Of != nil && r.Of.Kind == model.ObjectPath {
				paths = append(paths, r.Of.Name)
			}
		}
		w.owning, err = w.askHolders(ctx, paths)
	}
	return w.owning[l.Name], err
}

func (w *Walk) askHolders(ctx context.Context, paths []string) (map[string][]model.Object, error) {
	all := map[string][]model.Object{}
	for _, typ := range w.Records.Options.Types {
		if typ.Usage.Holders == nil || len(paths) == 0 {
			continue
		}
		holders, err := typ.Usage.Holders(ctx, paths)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, holders)
	}
	return all, nil
}
