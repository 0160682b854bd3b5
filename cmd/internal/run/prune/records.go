// Package prune keeps the records of the objects that settle has created. Review finds those that
// have left the manifest, and why some of them are kept. A Ledger records what resources create.
package prune

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// Options hold a manifest, its records, and the questions that a review may ask about paths.
type Options struct {
	Whole     *model.Manifest   // with the resources that are not selected
	Types     []model.Type      // those that have decoded the manifest
	Invalid   map[string]string // the problem of each type that is missing from Types because of it
	Creations []*model.Creation
	Last      []byte // the result of EncodeHistory after the last apply
	Now       int64  // the start of the run, in Unix nanoseconds

	Facts map[string]string // the keyed sums of the declared facts that were read, by the name of their setting

	Sum    model.KeyedSum
	Redact func(string) string
	Real   func(path string) string // returns a path without links
	Exists func(path string) bool
	Others func() [][]byte // returns the ListClaims of the other manifests of the state

	Warnings model.Problems    // of loading the manifest
	Files    map[string][]byte // that the manifest has read, by absolute path
	Levels   []string          // the absolute paths of its directories of overrides

	Prune     bool
	Confirmed bool   // by --prune, which overrides a warning and an empty file
	Veto      Stay   // why this run removes nothing
	Path      string // of the manifest file
	SameName  string // another manifest file of the same name, from which the state was last applied
	// Origin tells apart the directories from which this state is applied over ssh. It is a digest
	// in hex, or "".
	Origin string
	Adopt  bool // the objects of other manifests of the same name belong to this one from now on
}

// Records are the creation records, compared with the manifest.
type Records struct {
	Options   Options
	Creations []*model.Creation // the current form of Options.Creations
	Leftovers []*Leftover
	Changed   []*model.Creation // the records that the journal lacks

	history   *history
	dirs      map[string]string      // see Locate
	linked    map[string]string      // those of dirs that have a link on their way
	checkouts func() map[string]bool // see listCheckouts
	ids       func() map[string]bool // of Whole

	own func() *owners // the claims of Whole
	mu  sync.Mutex     // over all, which fills caches when it is asked
	all *owners        // see listAll

	declared func() map[string]*model.Resource // those of Whole that are on
	off      func() map[string]*model.Resource // the others

	unrecorded func() map[string]bool // see listUnrecordedKinds
	stamps     stamps
	dependents func() map[string][]string // see listDependents
	restarts   func() map[string][]string // see listRestarts
	// respelled has the key of each record that its resource reaches by another path, under the key
	// of that path. A proof holds for one path, so the next change moves the record.
	respelled map[model.CreationKey]model.CreationKey

	spared    func() map[string]string // see listSpared
	aboveKept func() map[string]bool   // see listAboveKept
}

// Leftover is the record of an object that has left the manifest.
type Leftover struct {
	*model.Creation
	Stay Stay       // why it stays whatever the machine says
	Spec model.Spec // of its type; nil when that removes nothing
	Off  string     // why its resource is off, if the manifest still has that

	GoesWithAccount bool // it is a membership of an account that goes too
	IsInDoubt       bool // this run cannot tell that it has left; a purge then spares it, also if Stay is not set
	HasMoved        bool // it was found, and its resource now has another place
	IsInTheWay      bool // a declared resource needs its path for an entry of another kind
}

// Review finds the objects that are left behind, and brings the other records up to date. It writes nothing.
func Review(opts Options) *Records {
	p := &Records{Options: opts, dirs: map[string]string{}, linked: map[string]string{}, history: readHistory(opts.Last, opts.Creations)}
	p.respelled = map[model.CreationKey]model.CreationKey{}
	p.own = sync.OnceValue(func() *owners { return newOwners(p.Options.Whole, p.Options.Sum) })
	p.stamps, p.spared = sync.OnceValue(p.listStamps), sync.OnceValue(p.listSpared)
	p.aboveKept, p.ids = sync.OnceValue(p.listAboveKept), sync.OnceValue(p.Options.Whole.ListIDs)
	p.checkouts = sync.OnceValue(func() map[string]bool { return p.listCheckouts(opts.Creations) })
	p.unrecorded = sync.OnceValue(func() map[string]bool { return listUnrecordedKinds(p.Options.Whole, opts.Creations) })
	p.dependents = sync.OnceValue(func() map[string][]string { return listDependents(p.Options.Whole) })
	p.restarts = sync.OnceValue(func() map[string][]string { return listRestarts(p.Options.Whole) })
	p.Creations = make([]*model.Creation, 0, len(opts.Creations))
	p.off = sync.OnceValue(func() map[string]*model.Resource { return p.index(true) })
	p.declared = sync.OnceValue(func() map[string]*model.Resource { return p.index(false) })
	for _, c := range opts.Creations {
		next := p.review(c)
		if !isSame(next, c) {
			p.Changed = append(p.Changed, next)
		}
		if next.Key() != c.Key() {
			p.Changed = append(p.Changed, Dropped(c))
		}
		if next.ID != "" {
			p.Creations = append(p.Creations, next)
		}
	}
	p.Changed = append(p.Changed, p.recordKept()...)
	p.compareFiles()
	for _, l := range p.Leftovers {
		doubt := p.findDoubt(l.Creation, p.off()[l.ID])
		l.IsInDoubt = doubt.IsSet()
		l.Stay = p.findObjection(l, doubt)
		if r := p.off()[l.ID]; r != nil {
			l.Off = r.Off
		}
		l.Spec = p.makeRemoval(l.Creation, p.Options.Prune && !l.Stay.IsSet())
		if l.Spec == nil && !l.Stay.IsSet() {
			l.Stay = p.explainNoRemoval(l)
		}
	}
	p.reviewAccess()
	return p
}

// review returns the current form of a record, and notes it when it has no owner.
func (p *Records) review(c *model.Creation) *model.Creation {
	switch h, owned := p.findOwner(c); {
	case c.Keep:
		return p.reviewKept(c, h, owned)
	case owned:
		return p.reviewOwned(c, h)
	case c.IsBaseline(), p.off()[c.ID] != nil && p.off()[c.ID].Keep:
		return Dropped(c)
	case isAdopted(c):
		return p.reviewAdopted(c)
	}
	return p.reviewUnowned(c)
}

// reviewOwned gives a record the details of the resource that claims its object.
func (p *Records) reviewOwned(c *model.Creation, h holder) *model.Creation {
	switch ref, _ := model.ParseRef(c.ID); {
	case p.Options.Prune && h.needsOtherKind(c):
		return p.leave(c, &Leftover{IsInTheWay: true})
	case h.resource.Keep || h.resource.Type != ref.Type && model.IsPiece(c.Part):
		return Dropped(c) // a piece ends with the content that replaces it
	case h.resource.Type == ref.Type:
		next := p.ownedBy(*c, h.resource, p.Options.Whole)
		next.Part = h.choosePart(c)
		return next
	}
	next := *c
	next.Left, next.Restored = 0, false
	return &next
}

// reviewUnowned notes a record as left behind, unless it is of a parent that is still in use.
func (p *Records) reviewUnowned(c *model.Creation) *model.Creation {
	if c.Part == model.PartParent {
		if p.aboveKept()[c.Name] {
			return Dropped(c)
		}
		if _, inUse := p.own().findBelow(c.Name); inUse && c.Restored {
			next := *c
			next.Restored = false
			return &next
		} else if inUse {
			return c
		}
	}
	var mover *model.Resource
	if c.Found && c.Kind == model.ObjectPath {
		mover = p.declared()[c.ID]
	}
	if mover != nil && mover.Keep {
		return Dropped(c)
	}
	return p.leave(c, &Leftover{HasMoved: mover != nil})
}

// leave notes a record as left behind, and returns its current form.
func (p *Records) leave(c *model.Creation, l *Leftover) *model.Creation {
	next := *c
	next.Left = cmp.Or(c.Left, p.Options.Now)
	if next.Rival == "" {
		next.Rival = p.Options.SameName
	}
	if p.Options.Adopt || next.Rival == p.Options.Path {
		next.Rival = ""
	}
	if origin := findOrigin(c); origin != "" && origin != p.stamps()[originSetting] && (p.Options.Adopt || p.checkouts()[origin]) {
		next.Settings = slices.DeleteFunc(slices.Clone(next.Settings), func(s string) bool { return s == origin })
	}
	l.Creation = &next
	p.Leftovers = append(p.Leftovers, l)
	return &next
}

// findOwner returns the claim that keeps a creation in the manifest, also by another path to it.
func (p *Records) findOwner(c *model.Creation) (holder, bool) {
	h, ok := p.own().find(c)
	if ok || c.Kind != model.ObjectPath {
		return h, ok
	}
	resolved := p.Resolve(c.Name)
	if h, ok = p.findUser(c.Key()); ok && h.resource != nil && h.IsExclusive() && !h.editsOnly(c) && p.Resolve(h.Name) == resolved {
		p.respelled[model.CreationKey{Object: h.Object, Part: c.Key().Part}] = c.Key()
		return h, true
	}
	for _, tree := range p.own().trees {
		if rest, below := strings.CutPrefix(resolved, p.Options.Real(tree)+"/"); below && !disk.IsWithin(c.Name, tree) {
			respelled := *c
			respelled.Name = path.Join(tree, rest)
			if h, ok = p.own().find(&respelled); ok {
				p.respelled[respelled.Key()] = c.Key()
				return h, true
			}
		}
	}
	return holder{}, false
}

// index returns the resources whose when is false, or all others, by id and by alias.
func (p *Records) index(off bool) map[string]*model.Resource {
	byID := map[string]*model.Resource{}
	for i := range p.Options.Whole.Resources {
		if r := &p.Options.Whole.Resources[i]; (r.Off != "") == off {
			byID[r.ID()], byID[r.AliasID()] = r, r
		}
	}
	return byID
}

// findType returns the type of the resource with an id, or nil.
func (p *Records) findType(id string) *model.Type {
	ref, _ := model.ParseRef(id)
	at := slices.IndexFunc(p.Options.Types, func(t model.Type) bool { return t.Name == ref.Type })
	if at < 0 {
		return nil
	}
	return &p.Options.Types[at]
}

func (p *Records) makeRemoval(c *model.Creation, isStep bool) model.Spec {
	typ := p.findType(c.ID)
	if typ == nil || typ.Remove == nil {
		return nil
	}
	left := leftoverOf(c)
	left.IsStep, left.Edition = isStep, p.Options.Whole.Edition
	return typ.Remove(left)
}

func (p *Records) explainNoRemoval(l *Leftover) Stay {
	ref, _ := model.ParseRef(l.ID)
	switch {
	case p.findType(l.ID) != nil:
		return Stay{Why: TypeRemovesNothing, Text: "its type removes nothing"}
	case p.Options.Invalid[ref.Type] != "":
		return Stay{Why: InvalidType, Text: "its type is invalid: " + p.Options.Invalid[ref.Type]}
	}
	return Stay{Why: MissingType, Text: "the folder of its type, types/" + ref.Type + ", is gone"}
}

func leftoverOf(c *model.Creation) model.Leftover {
	return model.Leftover{ID: c.ID, Object: c.Object, Part: c.Part, Proofs: c.Proofs, Backup: c.Backup, Found: c.Found}
}

// findObjection returns why an object stays although it has no owner.
func (p *Records) findObjection(l *Leftover, doubt Stay) Stay {
	switch {
	case l.Found && l.Kind == model.ObjectPath:
		return Stay{Why: Unpacked, Text: "programs may keep their data among unpacked files"}
	case l.Found:
		return Stay{Why: NotCreated, Text: "settle did not create it, or not all of it"}
	case l.Restored:
		return Stay{Why: Restored, Text: "settle restore has put it back"}
	case !p.Options.Prune && doubt.Why != MovedFact && l.Rival == "": // --prune does not end these doubts
		return Stay{}
	case doubt.IsSet():
		return doubt
	}
	switch h, ok := p.findUser(l.Key()); {
	case !ok, l.IsInTheWay && h.resource != nil:
		return Stay{}
	case p.isInTheWay(l.Creation, h):
		l.IsInTheWay = true
		return Stay{}
	case h.IsExclusive() && h.resource == nil:
		return Stay{Why: OtherManifest, Text: "it belongs to " + h.String()}
	case p.staysForHome(l):
		return Stay{Why: NeededForHome, ID: h.id(), Text: h.String() + " still needs it"}
	default:
		return Stay{Why: Needed, ID: h.id(), Text: h.String() + " still needs it"}
	}
}

// isInTheWay reports whether a claim is of a path below a former file. A former link is of use to
// such a path, unless the resource would create the directory.
func (p *Records) isInTheWay(c *model.Creation, h holder) bool {
	if c.Kind != model.ObjectPath || slices.Contains(c.Proofs, model.ProofOfDirectory) {
		return false
	}
	name := p.Resolve(c.Name)
	if p.Options.Real(name) != name {
		return h.resource != nil && h.resource.Footprint.Parents && h.IsExclusive() && strings.HasPrefix(h.Name, c.Name+"/")
	}
	return strings.HasPrefix(p.Resolve(h.Name), name+"/")
}

// findUser returns a claim that needs an object: of this manifest or another one, and under any
// of the object's paths.
func (p *Records) findUser(key model.CreationKey) (holder, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = p.listAll()
	}
	h, ok := p.all.findUser(key)
	if ok || key.Kind != model.ObjectPath {
		return h, ok
	}
	key.Name = p.Resolve(key.Name)
	return p.all.findUser(key)
}

// listAll returns the claims of all manifests, and the sources of this one.
func (p *Records) listAll() *owners {
	all := newOwners(p.Options.Whole, p.Options.Sum)
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		for _, source := range r.Spec.About().Sources {
			if r.Off == "" {
				all.add(holder{Claim: &model.Claim{Object: model.PathObject(path.Clean(source)), Role: model.RoleNeeds}, resource: r})
			}
		}
	}
	for _, text := range p.Options.Others() {
		all.addList(text)
	}
	dirs := map[string]string{}
	all.addRealPaths(func(name string) string {
		dir := path.Dir(name)
		if dirs[dir] == "" {
			dirs[dir] = p.Options.Real(dir)
		}
		return path.Join(dirs[dir], path.Base(name))
	})
	return all
}

// NameOwner is Ask.Owner for the resources of a type, which knows the entries of its own trees.
func (p *Records) NameOwner(o model.Object, typ string) string {
	o.Name = storedName(o, p.Options.Sum)
	if h, ok := p.findUser(model.CreationKey{Object: o}); ok {
		return h.String()
	}
	if o.Kind != model.ObjectPath {
		return ""
	}
	if id := p.spared()[p.Resolve(o.Name)]; id != "" {
		return id
	}
	for _, dir := range []string{path.Dir(o.Name), p.Options.Real(path.Dir(o.Name))} {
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
