// Package prune removes from a machine the objects that have left its manifest. It records
// what resources create, finds the records that no resource owns any more, and adds their
// removals to a run as steps. The types check and remove the objects themselves.
package prune

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Options describe a run.
type Options struct {
	Whole     *model.Manifest // with the resources that are not selected
	Selected  *model.Manifest
	Types     []model.Type // those that have decoded the manifest
	Creations []*model.Creation
	Journal   engine.Journal // nil for a run that records nothing
	Sum       model.KeyedSum
	Redact    func(string) string
	Real      func(path string) string // returns a path without links
	Others    func() [][]byte          // returns the ListClaims of the other manifests of the state

	Prune bool
	Veto  string // why this run removes nothing; "" without a reason
	Path  string // of the manifest file
	Rival string // another manifest file of the same name, from which the state was last applied
	// Origin tells apart the projects that share this state without having chosen so: over ssh,
	// those without a name whose directories have the same one. It is a digest in hex, or "".
	Origin string
	Adopt  bool // the objects of rivals belong to this manifest from now on
}

// Run is the pruning of one run.
type Run struct {
	Options
	// Manifest is Selected, with a step for each removal.
	Manifest *model.Manifest

	left []*leftover
	own  func() *owners // the claims of Whole
	mu   sync.Mutex     // over all, which fills caches when it is asked
	all  *owners        // see listAll

	declared func() map[string]*model.Resource // those of Whole that are on

	stamps  stamps
	spared  func() map[string]string // see listSpared
	lasting func() map[string]bool   // see listLasting
}

// leftover is a record without an owner.
type leftover struct {
	*model.Creation
	doubt string     // why this run cannot tell that it has left the manifest
	kept  string     // why it stays whatever the machine says
	spec  model.Spec // of its type; nil when that removes nothing
	moved bool       // it was found, and its resource now has another place
	step  int        // index in Run.Manifest; -1 without a step
}

// New finds the objects that are left behind, and updates the records of everything else.
func New(opts Options) (*Run, error) {
	p := &Run{Options: opts, Manifest: opts.Selected}
	p.own = sync.OnceValue(func() *owners { return newOwners(p.Whole, p.Sum) })
	p.stamps, p.spared = newStamps(p.Whole, p.Origin, p.Sum), sync.OnceValue(p.listSpared)
	p.lasting = sync.OnceValue(p.listLasting)
	var changed []*model.Creation
	p.Creations = make([]*model.Creation, 0, len(opts.Creations))
	off := sync.OnceValue(func() map[string]*model.Resource { return p.index(true) })
	p.declared = sync.OnceValue(func() map[string]*model.Resource { return p.index(false) })
	for _, c := range opts.Creations {
		next := p.review(c, off)
		if !isSame(next, c) {
			changed = append(changed, next)
		}
		if next.Key() != c.Key() {
			changed = append(changed, dropped(c))
		}
		if next.ID != "" {
			p.Creations = append(p.Creations, next)
		}
	}
	for _, l := range p.left {
		l.doubt = p.findDoubt(l.Creation, off()[l.ID])
		l.kept = p.findObjection(l)
		l.spec = p.makeRemoval(l.Creation, p.Prune && l.kept == "")
		if l.spec == nil && l.kept == "" {
			l.kept = "its type removes nothing"
		}
	}
	if p.Prune {
		p.addSteps()
	}
	if p.Journal == nil {
		return p, nil
	}
	return p, appendRecords(p.Journal, changed)
}

// review returns the current form of a record, and notes it when it has no owner.
func (p *Run) review(c *model.Creation, off func() map[string]*model.Resource) *model.Creation {
	ref, _ := model.ParseRef(c.ID)
	h, owned := p.findOwner(c)
	switch {
	case owned && (h.resource.Keep || h.resource.Type != ref.Type && model.IsPiece(c.Part)):
		return dropped(c) // a piece ends with the content that replaces it
	case owned && h.resource.Type == ref.Type:
		next := ownedBy(*c, h.resource, p.Whole, p.stamps)
		next.Part = h.choosePart(c)
		return next
	case owned:
		return c
	case c.IsBaseline(), off()[c.ID] != nil && off()[c.ID].Keep:
		return dropped(c)
	}
	return p.reviewUnowned(c)
}

// reviewUnowned notes a record as left behind, unless it is of a parent that is still in use.
func (p *Run) reviewUnowned(c *model.Creation) *model.Creation {
	if c.Part == model.PartParent {
		if p.lasting()[c.Name] {
			return dropped(c)
		}
		if _, inUse := p.own().findBelow(c.Name); inUse {
			return c
		}
	}
	var mover *model.Resource
	if c.Found && c.Kind == model.ObjectPath {
		mover = p.declared()[c.ID]
	}
	if mover != nil && mover.Keep {
		return dropped(c)
	}
	next := *c
	if next.Rival == "" {
		next.Rival = p.Rival
	}
	if p.Adopt || next.Rival == p.Path {
		next.Rival = ""
	}
	if p.Adopt {
		next.Settings = slices.DeleteFunc(slices.Clone(next.Settings), func(s string) bool { return strings.HasPrefix(s, originSetting+"=") })
	}
	p.left = append(p.left, &leftover{Creation: &next, moved: mover != nil, step: -1})
	return &next
}

// findOwner returns the claim that keeps a creation in the manifest, also by another path to it.
func (p *Run) findOwner(c *model.Creation) (holder, bool) {
	h, ok := p.own().find(c)
	if ok || c.Kind != model.ObjectPath {
		return h, ok
	}
	h, ok = p.findUser(c.Key())
	return h, ok && h.resource != nil && h.IsExclusive() && !h.editsOnly(c) && p.resolve(h.Name) == p.resolve(c.Name)
}

// resolve returns a path without the links that lead to its directory.
func (p *Run) resolve(name string) string { return path.Join(p.Real(path.Dir(name)), path.Base(name)) }

// index returns the resources whose when is false, or all others, by id and by alias.
func (p *Run) index(off bool) map[string]*model.Resource {
	byID := map[string]*model.Resource{}
	for i := range p.Whole.Resources {
		if r := &p.Whole.Resources[i]; (r.Off != "") == off {
			byID[r.ID()], byID[r.AliasID()] = r, r
		}
	}
	return byID
}

func (p *Run) makeRemoval(c *model.Creation, isStep bool) model.Spec {
	ref, _ := model.ParseRef(c.ID)
	at := slices.IndexFunc(p.Types, func(t model.Type) bool { return t.Name == ref.Type })
	if at < 0 || p.Types[at].Remove == nil {
		return nil
	}
	left := leftoverOf(c)
	left.IsStep = isStep
	return p.Types[at].Remove(left)
}

func leftoverOf(c *model.Creation) model.Leftover {
	return model.Leftover{ID: c.ID, Object: c.Object, Part: c.Part, Proofs: c.Proofs, Backup: c.Backup}
}

// findObjection returns why an object stays although it has no owner, or "".
func (p *Run) findObjection(l *leftover) string {
	switch {
	case l.Found:
		return "settle did not create it, or not all of it"
	case !p.Prune:
		return ""
	case l.doubt != "":
		return l.doubt
	}
	switch h, ok := p.findUser(l.Key()); {
	case !ok || p.isInTheWay(l.Creation, h):
		return ""
	case h.IsExclusive() && h.resource == nil:
		return "it belongs to " + h.String()
	default:
		return h.String() + " still needs it"
	}
}

// isInTheWay reports whether a claim is of a path below a former file. Only a directory or a link
// is of use to such a path.
func (p *Run) isInTheWay(c *model.Creation, h holder) bool {
	if c.Kind != model.ObjectPath || slices.Contains(c.Proofs, model.ProofOfDirectory) {
		return false
	}
	name := p.resolve(c.Name)
	return p.Real(name) == name && strings.HasPrefix(p.resolve(h.Name), name+"/")
}

// findUser returns a claim that needs an object: of this manifest or another one, and under any
// of the object's paths.
func (p *Run) findUser(key model.CreationKey) (holder, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = p.listAll()
	}
	h, ok := p.all.findUser(key)
	if ok || key.Kind != model.ObjectPath {
		return h, ok
	}
	key.Name = p.resolve(key.Name)
	return p.all.findUser(key)
}

// listAll returns the claims of all manifests, and the sources of this one.
func (p *Run) listAll() *owners {
	all := newOwners(p.Whole, p.Sum)
	for i := range p.Whole.Resources {
		r := &p.Whole.Resources[i]
		for _, source := range r.Spec.About().Sources {
			if r.Off == "" {
				all.add(holder{Claim: &model.Claim{Object: model.PathObject(path.Clean(source)), Role: model.RoleNeeds}, resource: r})
			}
		}
	}
	for _, text := range p.Others() {
		all.addList(text)
	}
	dirs := map[string]string{}
	all.addRealPaths(func(name string) string {
		dir := path.Dir(name)
		if dirs[dir] == "" {
			dirs[dir] = p.Real(dir)
		}
		return path.Join(dirs[dir], path.Base(name))
	})
	return all
}

// Watch returns an act that answers Ask.Owner, and records what resources create.
func (p *Run) Watch(act engine.Act) engine.Act {
	if !slices.ContainsFunc(p.Manifest.Resources, func(r model.Resource) bool { return len(r.Objects) > 0 || r.Removal }) {
		return act // commands alone: two more calls for each would cost 1 % of a converged run
	}
	if p.Journal != nil {
		act = (&ledger{journal: p.Journal, walked: p.Manifest, sum: p.Sum, stamps: p.stamps, redact: p.Redact, initial: p.Creations}).watch(act)
	}
	owner := make(map[string]func(model.Object) string, len(p.Types))
	for _, typ := range p.Types {
		owner[typ.Name] = func(o model.Object) string { return p.nameOwner(o, typ.Name) }
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		t.Ask.Owner = owner[t.Resource.Type]
		return act(ctx, t)
	}
}

// nameOwner is Ask.Owner for the resources of a type, which knows the entries of its own trees.
func (p *Run) nameOwner(o model.Object, typ string) string {
	if h, ok := p.findUser(model.CreationKey{Object: o}); ok {
		return h.String()
	}
	if o.Kind != model.ObjectPath {
		return ""
	}
	if id := p.spared()[p.resolve(o.Name)]; id != "" {
		return id
	}
	for _, dir := range []string{path.Dir(o.Name), p.Real(path.Dir(o.Name))} {
		for ; len(dir) > 1; dir = path.Dir(dir) {
			for _, h := range p.all.byObject[model.PathObject(dir)] {
				if h.Role == model.RoleFills && (h.resource == nil || h.resource.Type != typ) {
					return h.String()
				}
			}
		}
	}
	return ""
}
