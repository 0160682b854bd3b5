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

// uses lists the objects that declared resources need but do not own, each with the id of one such resource.
type uses struct {
	objects  map[model.Object]string // paths are also listed with symlinks resolved, and with their parents
	paths    []string                // the used paths, without their parent directories
	packages map[model.Object]string // packages that are the sole provider of a used path; computed lazily
}

// useCache caches which objects are in use, until another declared resource finishes.
type useCache struct {
	mu       sync.Mutex
	known    *uses
	knownAt  int                       // number of finished declared resources when known was computed
	packages map[string][]model.Object // packages that contain each orphaned path; computed lazily
}

// findUsers returns the id of a resource that needs orphan l or, if there is none, the packages that contain l's path.
func (w *Walk) findUsers(ctx context.Context, ask model.Ask, l *prune.Leftover) (string, []model.Object, error) {
	w.pruning.uses.mu.Lock()
	defer w.pruning.uses.mu.Unlock()
	u, err := w.listUses(ctx, ask)
	if err != nil {
		return "", nil, err
	}
	if id := u.objects[l.Object]; id != "" || ask.SkipGuards {
		return id, nil, nil
	}
	switch l.Kind {
	case model.ObjectPackage:
		err = w.findUsedPackages(ctx, u)
		return u.packages[l.Object], nil, err
	case model.ObjectPath:
		if id := u.objects[model.PathObject(w.pruning.records.Resolve(l.Name))]; id != "" {
			return id, nil, nil
		}
		packages, err := w.findPackages(ctx, l)
		return "", packages, err
	}
	return "", nil, nil
}

// treatUsersAsOwners wraps ask.Owner so that a resource that only uses an object of the given kind counts as its owner. Purges and
// user removals then keep that object.
func (w *Walk) treatUsersAsOwners(ctx context.Context, ask model.Ask, kind string) func(model.Object) string {
	return func(o model.Object) string {
		if owner := ask.Owner(o); owner != "" || o.Kind != kind {
			return owner
		}
		w.pruning.uses.mu.Lock()
		defer w.pruning.uses.mu.Unlock()
		u, _ := w.listUses(ctx, ask) // the service reports any error itself
		if o.Kind == model.ObjectPath {
			o = model.PathObject(w.pruning.records.Resolve(o.Name))
		}
		return u.objects[o]
	}
}

// listUses returns the objects that the declared resources currently use. On error the result is partial. The caller must
// hold w.pruning.uses.mu.
func (w *Walk) listUses(ctx context.Context, ask model.Ask) (*uses, error) {
	cache := &w.pruning.uses
	ended := w.progress.countDeclared()
	if cache.known != nil && cache.knownAt == ended {
		return cache.known, nil
	}
	cache.known = nil
	cache.knownAt = ended
	cache.packages = nil
	u := &uses{objects: map[model.Object]string{}}
	w.addDeclaredUses(u)
	if !ask.SkipGuards {
		if err := w.addNeeds(ctx, ask, u); err != nil {
			return u, err
		}
	}
	cache.known = u
	return u, nil
}

// addDeclaredUses adds the paths that resources use according to the manifest.
func (w *Walk) addDeclaredUses(u *uses) {
	succeeded := w.progress.listSucceeded()
	for i := range w.whole.Resources {
		r := &w.whole.Resources[i]
		if !r.IsDisabled() {
			for _, name := range r.Objects.Uses {
				w.addUse(u, model.PathObject(name), r.ID())
			}
			w.addGeneratedUses(u, r)
		}
		if isLink(r) && !succeeded[r.ID()] { // the symlink still points to its previous target
			w.addUse(u, model.PathObject(prune.FindOwnPath(r)), r.ID())
		}
	}
}

// addGeneratedUses adds the orphaned files that a pattern under `generates` of r matches.
func (w *Walk) addGeneratedUses(u *uses, r *model.Resource) {
	if r.Generates() == nil {
		return
	}
	for _, l := range w.pruning.records.Leftovers {
		if l.Kind == model.ObjectPath && r.Generates().Contains(l.Name, false) {
			w.addUse(u, model.PathObject(l.Name), r.ID())
		}
	}
}

func isLink(r *model.Resource) bool {
	return r.IsLeaf() && len(r.Objects.Uses) > 0 && len(r.Objects.Claims) > 0
}

// addNeeds adds the uses that resource types read from the machine, such as the account that a unit runs as.
func (w *Walk) addNeeds(ctx context.Context, ask model.Ask, u *uses) error {
	for _, typ := range w.pruning.records.Options.Types {
		var needs map[model.Object]string
		var err error
		switch {
		case typ.Usage.NeedsAfter != nil:
			needs, err = typ.Usage.NeedsAfter(ctx, w.describeComingFiles(ctx))
		case typ.Usage.Needs != nil:
			needs, err = typ.Usage.Needs(ctx, ask.Progress.Acted)
		}
		if err != nil {
			return err
		}
		for _, o := range slices.SortedFunc(maps.Keys(needs), compareObjects) {
			w.addUse(u, o, needs[o])
		}
	}
	return nil
}

// describeComingFiles returns the files that the run will change or prune, so that a systemd drop-in that is being removed
// does not keep objects in use.
func (w *Walk) describeComingFiles(ctx context.Context) model.ComingFiles {
	foreseen := map[string]model.Outcome{}
	for _, o := range w.outcomes.PlannedState().ListBelow("") {
		foreseen[o.Name] = o
	}
	isPruned := func(name string) bool {
		return slices.ContainsFunc(w.pruning.removals, func(r *removal) bool {
			if r.object() != model.PathObject(name) || model.IsPiece(r.orphan.Part) {
				return false
			}
			d, err := probe(ctx, r.typeSpec, model.Ask{ID: r.orphan.ID}) // not r.Check, whose rules would call listUses again
			return err == nil && d.Act
		})
	}
	return model.ComingFiles{Foreseen: foreseen, IsPruned: isPruned}
}

func compareObjects(a, b model.Object) int { return strings.Compare(a.String(), b.String()) }

func (w *Walk) addUse(u *uses, o model.Object, id string) {
	if o.Kind != model.ObjectPath {
		u.objects[o] = id
		return
	}
	spellings := []string{o.Name, w.pruning.records.Resolve(o.Name), w.pruning.records.Options.EvalSymlinks(o.Name)}
	for _, name := range slices.Compact(spellings) {
		u.paths = append(u.paths, name)
		for ; len(name) > 1; name = path.Dir(name) {
			if u.objects[model.PathObject(name)] != "" { // the parent directories are already recorded too
				break
			}
			u.objects[model.PathObject(name)] = id
		}
	}
}

// findUsedPackages sets u.packages to the packages whose removal would delete a used path.
func (w *Walk) findUsedPackages(ctx context.Context, u *uses) error {
	if u.packages != nil {
		return nil
	}
	packages, err := w.askPackages(ctx, u.paths)
	if err != nil {
		return err
	}
	u.packages = map[model.Object]string{}
	for _, name := range slices.Backward(u.paths) {
		if list := packages[name]; len(list) == 1 {
			u.packages[list[0]] = u.objects[model.PathObject(name)]
		}
	}
	return nil
}

// findPackages returns the packages that contain the path of orphan l. The first call looks up all orphans at once.
func (w *Walk) findPackages(ctx context.Context, l *prune.Leftover) (list []model.Object, err error) {
	if w.pruning.uses.packages == nil {
		var paths []string
		for _, r := range w.pruning.removals {
			if r.object().Kind == model.ObjectPath {
				paths = append(paths, r.orphan.Name)
			}
		}
		w.pruning.uses.packages, err = w.askPackages(ctx, paths)
	}
	return w.pruning.uses.packages[l.Name], err
}

// askPackages returns the installed packages that contain each of paths.
func (w *Walk) askPackages(ctx context.Context, paths []string) (map[string][]model.Object, error) {
	all := map[string][]model.Object{}
	for _, typ := range w.pruning.records.Options.Types {
		if typ.Usage.Holders == nil || len(paths) == 0 {
			continue
		}
		packages, err := typ.Usage.Holders(ctx, paths)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, packages)
	}
	return all, nil
}
