package prune

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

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

// findUse returns why the object of a step is still in use, or "".
func (s *step) findUse(ctx context.Context, ask model.Ask) (string, error) {
	p, l := s.run, s.of
	for _, on := range s.before {
		if on.inUse != "" && slices.Contains(on.of.After, l.ID) {
			return on.of.ID + " stays, and depends on it", nil
		}
	}
	if model.IsPiece(l.Part) || l.inTheWay {
		return "", nil
	}
	id, holders, err := p.findUsers(ctx, ask, l)
	if id != "" {
		return id + " still needs it", nil
	}
	for _, o := range holders {
		if !p.isLeaving(ctx, ask, o) {
			return "it belongs to the " + o.String() + " now", nil
		}
	}
	return "", err
}

// isLeaving reports whether a step of this run removes an object.
func (p *Run) isLeaving(ctx context.Context, ask model.Ask, o model.Object) bool {
	at := slices.IndexFunc(p.steps, func(s *step) bool { return s.of != nil && s.of.Object == o })
	if at < 0 {
		return false
	}
	s := p.steps[at]
	if result := p.resultOf(s.index); result != nil {
		return result.Keep == ""
	}
	if s.predicted == nil {
		s.predicted = new(s.predict(ctx, ask))
	}
	return s.predicted.Keep == ""
}

// findUsers returns a resource that needs a leftover, or else the packages that have its path.
func (p *Run) findUsers(ctx context.Context, ask model.Ask, l *leftover) (id string, holders []model.Object, err error) {
	p.using.Lock()
	defer p.using.Unlock()
	u, err := p.listUses(ctx, ask)
	if err != nil {
		return "", nil, err
	}
	id = u.objects[l.Object]
	switch {
	case id != "" || ask.SkipGuards:
	case l.Kind == model.ObjectPackage:
		err = p.findHolders(ctx, u)
		id = u.holders[l.Object]
	case l.Kind == model.ObjectPath:
		if id = u.objects[model.PathObject(p.resolve(l.Name))]; id == "" {
			holders, err = p.findPackages(ctx, l)
		}
	}
	return id, holders, err
}

// spareUsed returns the Ask.Owner of a purge, which also names the resources that use a path.
func (p *Run) spareUsed(ctx context.Context, ask model.Ask) func(model.Object) string {
	return func(o model.Object) string {
		if owner := ask.Owner(o); owner != "" {
			return owner
		}
		p.using.Lock()
		defer p.using.Unlock()
		u, _ := p.listUses(ctx, ask) // a service reports the error itself
		return u.objects[model.PathObject(p.resolve(o.Name))]
	}
}

// listUses returns the objects that the declared resources use now. A link also uses its former target until
// its resource has succeeded.
func (p *Run) listUses(ctx context.Context, ask model.Ask) (u *uses, err error) {
	ended := p.countEnded()
	if p.known != nil && p.knownAt == ended {
		return p.known, nil
	}
	p.known, p.knownAt, p.owning = nil, ended, nil
	u = &uses{objects: map[model.Object]string{}}
	done := p.listSucceeded()
	for i := range p.Whole.Resources {
		r := &p.Whole.Resources[i]
		for j := 0; r.Off == "" && j < len(r.Footprint.Uses); j++ {
			p.addUse(u, model.PathObject(r.Footprint.Uses[j]), r.ID())
		}
		if r.Footprint.Leaf && len(r.Footprint.Uses) > 0 && len(r.Objects) > 0 && !done[r.ID()] {
			p.addUse(u, model.PathObject(findOwnPath(r)), r.ID())
		}
	}
	for _, typ := range p.Types {
		if typ.Usage.Needs == nil || ask.SkipGuards {
			continue
		}
		needs, err := typ.Usage.Needs(ctx, ask.Acted)
		if err != nil {
			return u, err
		}
		for _, o := range slices.SortedFunc(maps.Keys(needs), compareObjects) {
			p.addUse(u, o, needs[o])
		}
	}
	p.known = u
	return u, nil
}

func compareObjects(a, b model.Object) int { return strings.Compare(a.String(), b.String()) }

func (p *Run) addUse(u *uses, o model.Object, id string) {
	if o.Kind != model.ObjectPath {
		u.objects[o] = id
		return
	}
	for _, name := range slices.Compact([]string{o.Name, p.resolve(o.Name), p.Real(o.Name)}) {
		u.paths = append(u.paths, name)
		for ; len(name) > 1 && u.objects[model.PathObject(name)] == ""; name = path.Dir(name) {
			u.objects[model.PathObject(name)] = id
		}
	}
}

// findHolders finds the packages without which a used path would be gone.
func (p *Run) findHolders(ctx context.Context, u *uses) error {
	if u.holders != nil {
		return nil
	}
	holders, err := p.askHolders(ctx, u.paths)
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
func (p *Run) findPackages(ctx context.Context, l *leftover) (list []model.Object, err error) {
	if p.owning == nil {
		var paths []string
		for _, s := range p.steps {
			if s.of != nil && s.of.Kind == model.ObjectPath {
				paths = append(paths, s.of.Name)
			}
		}
		p.owning, err = p.askHolders(ctx, paths)
	}
	return p.owning[l.Name], err
}

func (p *Run) askHolders(ctx context.Context, paths []string) (map[string][]model.Object, error) {
	all := map[string][]model.Object{}
	for _, typ := range p.Types {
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
