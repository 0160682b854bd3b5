// Package prune removes from a machine the objects that have left its manifest. It records
// what resources create, finds the records that no resource owns any more, and adds their
// removals to a run as steps. A step runs as late as it can (place.go), only after success
// (hold.go), and only for an object that nothing uses (use.go). The types check and remove the objects themselves.
package prune

import (
	"cmp"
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

	Exists func(path string) bool
	Last   []byte // the result of Run.Standing after the last apply
	Now    int64  // the start of the run, in Unix nanoseconds

	Warnings model.Problems    // of loading the manifest
	Files    map[string][]byte // that the manifest has read, by absolute path
	Levels   []string          // the absolute paths of its directories of overrides

	Prune     bool
	Confirmed bool   // by --prune, which overrides a warning and an empty file
	First     bool   // --prune-now: the removals go first, and wait for nothing
	FailFast  bool   // the first failure ends the run
	Veto      string // why this run removes nothing; "" without a reason
	Path      string // of the manifest file
	Rival     string // another manifest file of the same name, from which the state was last applied
	// Origin tells apart the directories from which this state is applied over ssh. It is a digest
	// in hex, or "".
	Origin string
	Adopt  bool // the objects of rivals belong to this manifest from now on
}

// survey compares the records with the manifest before a run.
type survey struct {
	Options
	standing *standing
	dirs     map[string]string      // see locate
	linked   map[string]string      // those of dirs that have a link on their way
	kin      func() map[string]bool // see listKin
	ids      func() map[string]bool // of Whole

	left []*leftover
	own  func() *owners // the claims of Whole
	mu   sync.Mutex     // over all, which fills caches when it is asked
	all  *owners        // see listAll

	declared func() map[string]*model.Resource // those of Whole that are on

	facts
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
	notes []string   // for its removal

	inTheWay bool // a declared resource needs its path for an entry of another kind
}

// newSurvey finds the objects that are left behind, and updates the records of everything else.
func newSurvey(opts Options) (*survey, error) {
	p := &survey{Options: opts, dirs: map[string]string{}, linked: map[string]string{}, standing: readStanding(opts.Last, opts.Creations)}
	p.respelled = map[model.CreationKey]model.CreationKey{}
	p.own = sync.OnceValue(func() *owners { return newOwners(p.Whole, p.Sum) })
	p.stamps, p.spared = newStamps(p.Whole, p.Origin, p.Sum), sync.OnceValue(p.listSpared)
	p.lasting, p.kin = sync.OnceValue(p.listLasting), sync.OnceValue(func() map[string]bool { return p.listKin(opts.Creations) })
	p.dependents = sync.OnceValue(func() map[string][]string { return listDependents(p.Whole) })
	p.restarts = sync.OnceValue(func() map[string][]string { return listRestarts(p.Whole) })
	p.ids = sync.OnceValue(p.Whole.ListIDs)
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
	changed = append(changed, p.recordLasting()...)
	p.compareFiles()
	for _, l := range p.left {
		l.doubt = p.findDoubt(l.Creation, off()[l.ID])
		l.kept = p.findObjection(l)
		l.spec = p.makeRemoval(l.Creation, p.Prune && l.kept == "")
		if l.spec == nil && l.kept == "" {
			l.kept = p.explainNoRemoval(l)
		}
	}
	if p.Journal == nil {
		return p, nil
	}
	return p, appendRecords(p.Journal, changed)
}

// review returns the current form of a record, and notes it when it has no owner.
func (p *survey) review(c *model.Creation, off func() map[string]*model.Resource) *model.Creation {
	switch h, owned := p.findOwner(c); {
	case c.Keep:
		return p.reviewLasting(c, h, owned)
	case owned:
		return p.reviewOwned(c, h)
	case c.IsBaseline(), off()[c.ID] != nil && off()[c.ID].Keep:
		return dropped(c)
	}
	return p.reviewUnowned(c)
}

// reviewOwned gives a record the facts of the resource that claims its object.
func (p *survey) reviewOwned(c *model.Creation, h holder) *model.Creation {
	switch ref, _ := model.ParseRef(c.ID); {
	case p.Prune && h.needsOtherKind(c):
		return p.leave(c, &leftover{inTheWay: true})
	case h.resource.Keep || h.resource.Type != ref.Type && model.IsPiece(c.Part):
		return dropped(c) // a piece ends with the content that replaces it
	case h.resource.Type == ref.Type:
		next := ownedBy(*c, h.resource, p.Whole, p.facts)
		next.Part = h.choosePart(c)
		return next
	}
	next := *c
	next.Left = 0
	return &next
}

// reviewUnowned notes a record as left behind, unless it is of a parent that is still in use.
func (p *survey) reviewUnowned(c *model.Creation) *model.Creation {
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
	return p.leave(c, &leftover{moved: mover != nil})
}

// leave notes a record as left behind, and returns its current form.
func (p *survey) leave(c *model.Creation, l *leftover) *model.Creation {
	next := *c
	next.Left = cmp.Or(c.Left, p.Now)
	if next.Rival == "" {
		next.Rival = p.Rival
	}
	if p.Adopt || next.Rival == p.Path {
		next.Rival = ""
	}
	if origin := findOrigin(c); origin != "" && origin != p.stamps()[originSetting] && (p.Adopt || p.kin()[origin]) {
		next.Settings = slices.DeleteFunc(slices.Clone(next.Settings), func(s string) bool { return s == origin })
	}
	l.Creation, l.step = &next, -1
	p.left = append(p.left, l)
	return &next
}

// findOwner returns the claim that keeps a creation in the manifest, also by another path to it.
func (p *survey) findOwner(c *model.Creation) (holder, bool) {
	h, ok := p.own().find(c)
	if ok || c.Kind != model.ObjectPath {
		return h, ok
	}
	resolved := p.resolve(c.Name)
	if h, ok = p.findUser(c.Key()); ok && h.resource != nil && h.IsExclusive() && !h.editsOnly(c) && p.resolve(h.Name) == resolved {
		p.respelled[model.CreationKey{Object: h.Object, Part: c.Key().Part}] = c.Key()
		return h, true
	}
	for _, tree := range p.own().trees {
		if rest, below := strings.CutPrefix(resolved, p.Real(tree)+"/"); below && !isAtOrBelow(c.Name, tree) {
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

// resolve returns a path without the links that lead to its directory.
func (p *survey) resolve(name string) string {
	return path.Join(p.Real(path.Dir(name)), path.Base(name))
}

// locate is resolve with a cache, for one goroutine.
func (p *survey) locate(name string) string {
	dir := path.Dir(name)
	if p.dirs[dir] == "" {
		if p.dirs[dir] = p.Real(dir); p.dirs[dir] != dir {
			p.linked[dir] = p.dirs[dir]
		}
	}
	if p.dirs[dir] == dir {
		return name
	}
	return path.Join(p.dirs[dir], path.Base(name))
}

// listSpellings returns the other names that the manifest and the records have for a path.
func (p *survey) listSpellings(name string) (names []string) {
	resolved := p.locate(name)
	for dir, target := range p.linked {
		if rest, below := strings.CutPrefix(resolved, target+"/"); below {
			names = append(names, path.Join(dir, rest))
		}
	}
	return slices.DeleteFunc(append(names, resolved), func(other string) bool { return other == name })
}

// index returns the resources whose when is false, or all others, by id and by alias.
func (p *survey) index(off bool) map[string]*model.Resource {
	byID := map[string]*model.Resource{}
	for i := range p.Whole.Resources {
		if r := &p.Whole.Resources[i]; (r.Off != "") == off {
			byID[r.ID()], byID[r.AliasID()] = r, r
		}
	}
	return byID
}

func (p *survey) makeRemoval(c *model.Creation, isStep bool) model.Spec {
	ref, _ := model.ParseRef(c.ID)
	at := slices.IndexFunc(p.Types, func(t model.Type) bool { return t.Name == ref.Type })
	if at < 0 || p.Types[at].Remove == nil {
		return nil
	}
	left := leftoverOf(c)
	left.IsStep = isStep
	return p.Types[at].Remove(left)
}

func (p *survey) explainNoRemoval(l *leftover) string {
	ref, _ := model.ParseRef(l.ID)
	if !slices.ContainsFunc(p.Types, func(t model.Type) bool { return t.Name == ref.Type }) {
		return "the folder of its type, types/" + ref.Type + ", is gone"
	}
	return "its type removes nothing"
}

func leftoverOf(c *model.Creation) model.Leftover {
	return model.Leftover{ID: c.ID, Object: c.Object, Part: c.Part, Proofs: c.Proofs, Backup: c.Backup}
}

// findObjection returns why an object stays although it has no owner, or "".
func (p *survey) findObjection(l *leftover) string {
	switch {
	case l.Found && l.Kind == model.ObjectPath:
		return "programs may keep their data among unpacked files"
	case l.Found:
		return "settle did not create it, or not all of it"
	case !p.Prune && l.doubt != doubtOfFact && l.Rival == "": // --prune does not end these doubts
		return ""
	case l.doubt != "":
		return l.doubt
	}
	switch h, ok := p.findUser(l.Key()); {
	case !ok, l.inTheWay && h.resource != nil:
		return ""
	case p.isInTheWay(l.Creation, h):
		l.inTheWay = true
		return ""
	case h.IsExclusive() && h.resource == nil:
		return "it belongs to " + h.String()
	default:
		return h.String() + " still needs it"
	}
}

// isInTheWay reports whether a claim is of a path below a former file. A former link is of use to
// such a path, unless the resource would create the directory.
func (p *survey) isInTheWay(c *model.Creation, h holder) bool {
	if c.Kind != model.ObjectPath || slices.Contains(c.Proofs, model.ProofOfDirectory) {
		return false
	}
	name := p.resolve(c.Name)
	if p.Real(name) != name {
		return h.resource != nil && h.resource.Footprint.Parents && h.IsExclusive() && strings.HasPrefix(h.Name, c.Name+"/")
	}
	return strings.HasPrefix(p.resolve(h.Name), name+"/")
}

// findUser returns a claim that needs an object: of this manifest or another one, and under any
// of the object's paths.
func (p *survey) findUser(key model.CreationKey) (holder, bool) {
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
func (p *survey) listAll() *owners {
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

// nameOwner is Ask.Owner for the resources of a type, which knows the entries of its own trees.
func (p *survey) nameOwner(o model.Object, typ string) string {
	o.Name = storedName(o, p.Sum)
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
