package prune

import (
	"sync"

	"github.com/settle-cm/settle/model"
)

// Options is the input to Review.
type Options struct {
	Whole     *model.Manifest   // including unselected resources
	Types     []model.Type      // the types that decoded the manifest
	Invalid   map[string]string // validation error of each type omitted from Types
	Creations []*model.Creation
	Last      []byte            // the result of EncodeHistory after the last apply
	Found     []*model.Creation // the pre-existing objects listed in Last
	Now       int64             // the start of the run, in Unix nanoseconds

	Facts map[string]string // HMAC of each declared fact that was read, by setting name

	Sum          model.KeyedSum
	Redact       func(string) string
	EvalSymlinks func(path string) string // resolves symlinks
	Respell      func(path string) string // spells a path as its disk lists it; nil if all disks are case-sensitive
	Exists       func(path string) bool
	Others       func() [][]byte // returns the stored ListClaims of the other manifests

	Warnings     model.Problems    // from loading the manifest
	Files        map[string][]byte // contents of the manifest's input files, by absolute path
	OverrideDirs []string          // absolute paths of the override directories

	Prune     bool
	Confirmed bool   // --prune was given: ignore warnings and emptied files
	Veto      Stay   // if set, why this run removes nothing
	Path      string // path of the manifest file
	SameName  string // another manifest file of the same name that was applied last
	Twin      string // a possible previous name of this manifest; see identity.Visit
	// Origin is a hex digest of the project directory on the controller for a run over ssh, or "".
	Origin string
	Adopt  bool // --adopt: take over the objects of other manifests of the same name
	Jobs   Jobs

	SkipsKept bool // an earlier pass has added the records for the paths of Whole that have `keep: true`
}

// Records is the result of comparing the ownership records with the manifest.
type Records struct {
	Options   Options
	Creations []*model.Creation // Options.Creations, updated
	Leftovers []*Leftover
	Changed   []*model.Creation // records not yet written to the journal

	history       *history
	isFoundPutOff bool
	// pathAliases maps the key that a resource declares to the key of its record, if the two paths differ only by symlinks or
	// case. A fingerprint is valid for one path only, so the record moves at the next change.
	pathAliases map[model.CreationKey]model.CreationKey

	dirs   map[string]string // cache for ResolveCached
	linked map[string]string // the entries of dirs whose path has a symlink

	mu  sync.Mutex // guards all, whose lookups fill caches
	all *owners    // cached result of listAllClaims

	// These are computed on first use, since a run without changes needs few of them.
	own        func() *owners                    // claims of Options.Whole
	ids        func() map[string]bool            // resource ids in Options.Whole
	declared   func() map[string]*model.Resource // enabled resources, by id and alias
	off        func() map[string]*model.Resource // resources disabled by `when`
	stamps     func() map[string]string
	checkouts  func() map[string]bool
	unrecorded func() map[string]bool
	dependents func() map[string][]string
	restarts   func() map[string][]string
	spared     func() map[string]string
	prunable   func() map[model.CreationKey]bool
	aboveKept  func() map[string]bool

	manifestsByDir func() map[string]string
	enabledTypes   func() map[string]bool
	concealedKeys  func() map[string]string
	keyHolders     func() map[model.Object]bool
	separate       func() map[string]bool // ids of the instances with `separate: true`
}

// Leftover is an orphan: a recorded object that the manifest no longer declares.
type Leftover struct {
	*model.Creation
	Stay  Stay           // if set, why it is kept regardless of the host's state
	Spec  model.Spec     // the removal step; nil if its type has none
	OffBy model.OffCause // the condition that disabled its resource, if still declared

	Access model.AccessRule
	Need   Stay // the result of findNeed, even if Stay is another reason

	GoesWithAccount bool // a membership or ssh key whose account is also removed
	IsInDoubt       bool // may be orphaned only in this run; a purge skips it even without Stay
	HasMoved        bool // pre-existing, and its resource now manages another object
	IsInTheWay      bool // a resource needs its path for another kind of file

	doubt Stay // the result of doubtRules
}

// Review finds the orphaned objects and updates the other ownership records. It writes nothing.
func Review(opts Options) *Records {
	p := newRecords(opts)
	for _, c := range opts.Creations {
		p.replace(c, p.review(c))
	}
	p.recordFoundPieces()
	kept := p.listMissingKept()
	p.Creations = append(p.Creations, kept...)
	p.Changed = append(p.Changed, kept...)
	p.compareFiles()
	for _, l := range p.Leftovers {
		if r := p.off()[l.ID]; r != nil {
			l.OffBy = r.OffCause()
		}
		p.decideStay(l)
	}
	p.reviewAccess()
	return p
}

func newRecords(opts Options) *Records {
	m := opts.Whole
	opts.addRespelling()
	p := &Records{
		Options:     opts,
		Creations:   make([]*model.Creation, 0, len(opts.Creations)),
		history:     readHistory(opts.Last, opts.Creations),
		pathAliases: map[model.CreationKey]model.CreationKey{},
		dirs:        map[string]string{},
		linked:      map[string]string{},
	}
	p.own = sync.OnceValue(func() *owners { return newOwners(m, opts.Sum) })
	p.ids = sync.OnceValue(m.ListIDs)
	p.declared = sync.OnceValue(func() map[string]*model.Resource { return indexResources(m, false) })
	p.off = sync.OnceValue(func() map[string]*model.Resource { return indexResources(m, true) })
	p.stamps = sync.OnceValue(p.listStamps)
	p.checkouts = sync.OnceValue(p.listCheckouts)
	p.unrecorded = sync.OnceValue(func() map[string]bool { return listUnrecordedKinds(m, opts.Creations) })
	p.dependents = sync.OnceValue(func() map[string][]string { return listDependents(m) })
	p.restarts = sync.OnceValue(func() map[string][]string { return listRestarts(m) })
	p.prunable = sync.OnceValue(p.listPrunable)
	p.spared = sync.OnceValue(p.listSpared)
	p.aboveKept = sync.OnceValue(func() map[string]bool { return listAboveKept(m) })
	p.manifestsByDir = sync.OnceValue(p.listManifestsByDir)
	p.enabledTypes = sync.OnceValue(func() map[string]bool { return listEnabledTypes(m) })
	p.keyHolders = sync.OnceValue(func() map[model.Object]bool { return listKeyHolders(m) })
	p.concealedKeys = sync.OnceValue(p.listConcealedKeys)
	p.separate = sync.OnceValue(func() map[string]bool { return listSeparate(m) })
	return p
}

// replace stores next as the updated form of stored, and adds any difference to p.Changed.
func (p *Records) replace(stored, next *model.Creation) {
	if !isSame(next, stored) {
		p.Changed = append(p.Changed, next)
	}
	if next.Key() != stored.Key() {
		p.Changed = append(p.Changed, Dropped(stored))
	}
	if !isDrop(next) {
		p.Creations = append(p.Creations, next)
	}
}

// indexResources indexes by id and alias the resources disabled by `when` if isOff is true, and otherwise the enabled ones.
func indexResources(m *model.Manifest, isOff bool) map[string]*model.Resource {
	byID := map[string]*model.Resource{}
	for i := range m.Resources {
		if r := &m.Resources[i]; (r.Off != nil) == isOff {
			byID[r.ID()] = r
			byID[r.AliasID()] = r
		}
	}
	return byID
}
