package prune

import (
	"sync"

	"github.com/settle-cm/settle/model"
)

// Options are a manifest, its records, and the questions that a review may ask about paths.
type Options struct {
	Whole     *model.Manifest   // with the resources that are not selected
	Types     []model.Type      // those that have decoded the manifest
	Invalid   map[string]string // the problem of each type that is missing from Types because of it
	Creations []*model.Creation
	Last      []byte            // the result of EncodeHistory after the last apply
	Found     []*model.Creation // the objects that Last lists as found in place
	Now       int64             // the start of the run, in Unix nanoseconds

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
	Twin      string // another manifest that may be the former name of this one, as in identity.Visit
	// Origin tells apart the directories from which this state is applied over ssh. It is a digest
	// in hex, or "".
	Origin string
	Adopt  bool // the objects of other manifests of the same name belong to this one from now on
	Jobs   Jobs
}

// Records are the creation records, compared with the manifest.
type Records struct {
	Options   Options
	Creations []*model.Creation // the current form of Options.Creations
	Leftovers []*Leftover
	Changed   []*model.Creation // the records that the journal lacks

	history       *history
	isFoundPutOff bool
	// respelled has the key of each record that its resource reaches by another path, under the key
	// of that path. A proof holds for one path, so the next change moves the record.
	respelled map[model.CreationKey]model.CreationKey

	dirs   map[string]string // see Locate
	linked map[string]string // those of dirs that have a link on their way

	mu  sync.Mutex // over all, which fills caches when it is asked
	all *owners    // see listAllClaims

	// Each of these is computed on first use. A converged run needs few of them.
	own        func() *owners                    // the claims of Whole
	ids        func() map[string]bool            // of Whole
	declared   func() map[string]*model.Resource // the resources of Whole that are on
	off        func() map[string]*model.Resource // the others
	stamps     func() map[string]string          // see listStamps
	checkouts  func() map[string]bool            // see listCheckouts
	unrecorded func() map[string]bool            // see listUnrecordedKinds
	dependents func() map[string][]string        // see listDependents
	restarts   func() map[string][]string        // see listRestarts
	spared     func() map[string]string          // see listSpared
	prunable   func() map[model.CreationKey]bool // see listPrunable
	aboveKept  func() map[string]bool            // see listAboveKept

	manifestsByDir func() map[string]string // see listManifestsByDir
}

// Leftover is the record of an object that has left the manifest.
type Leftover struct {
	*model.Creation
	Stay  Stay           // why it stays whatever the machine says
	Spec  model.Spec     // of its type; nil when that removes nothing
	OffBy model.OffCause // why its resource is off, if the manifest still has that

	GoesWithAccount bool // it is a membership of an account that goes too
	IsInDoubt       bool // this run cannot tell that it has left; a purge then spares it, also if Stay is not set
	HasMoved        bool // it was found, and its resource now has another place
	IsInTheWay      bool // a declared resource needs its path for an entry of another kind

	doubt Stay // the answer of doubtRules
}

// Review finds the objects that are left behind, and brings the other records up to date. It writes nothing.
func Review(opts Options) *Records {
	p := newRecords(opts)
	for _, c := range opts.Creations {
		p.replace(c, p.review(c))
	}
	kept := p.listMissingKept()
	p.Creations = append(p.Creations, kept...)
	p.Changed = append(p.Changed, kept...)
	p.compareFiles()
	for _, l := range p.Leftovers {
		if r := p.off()[l.ID]; r != nil {
			l.OffBy = r.OffBy
		}
		p.decideStay(l)
	}
	p.reviewAccess()
	return p
}

func newRecords(opts Options) *Records {
	m := opts.Whole
	p := &Records{
		Options:   opts,
		Creations: make([]*model.Creation, 0, len(opts.Creations)),
		history:   readHistory(opts.Last, opts.Creations),
		respelled: map[model.CreationKey]model.CreationKey{},
		dirs:      map[string]string{},
		linked:    map[string]string{},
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
	return p
}

// replace notes the current form of a stored record, and what the journal needs to have it.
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

// indexResources returns the resources whose when is false, or all others, by id and by alias.
func indexResources(m *model.Manifest, isOff bool) map[string]*model.Resource {
	byID := map[string]*model.Resource{}
	for i := range m.Resources {
		if r := &m.Resources[i]; (r.Off != "") == isOff {
			byID[r.ID()] = r
			byID[r.AliasID()] = r
		}
	}
	return byID
}
