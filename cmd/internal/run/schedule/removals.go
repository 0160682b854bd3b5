package schedule

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// Removal is the removal of a leftover, or the purge of a directory. Numbers are indexes of nodes.
type Removal struct {
	Index int
	Of    *prune.Leftover // nil for a purge
	Dir   int             // of a purge: its directory

	Before       []*Removal // go first
	Covered      []*Removal // of a purge: those of the leftovers in its directory
	Successors   []int      // resources that may do what the object did
	Replacements []int      // resources that need its path or its id, or edit its file
	Early        Reason     // why it goes before a declared resource
	IsFollowed   bool       // a declared resource comes after it

	// Closes is set for the step that ends the logins of the account Of. It comes after all removals,
	// and waits for none.
	Closes bool
	Twin   int // a declared resource that may have the object in another spelling, or -1

	Spellings []string // the other names of its path, under which a plan foresees the removal too
	Notes     []string // for its result

	covers   []*prune.Leftover // of a purge: those in its directory, also without a removal
	isSource bool              // the object is a source of packages, and goes before them
}

// RemovalAt returns the removal with an index, or nil for a declared resource.
func (s *Schedule) RemovalAt(n int) *Removal {
	if n < len(s.Input.Selected.Resources) {
		return nil
	}
	return s.Removals[n-len(s.Input.Selected.Resources)]
}

// RemovalOf returns the removal of a leftover, or nil when this pass has none.
func (s *Schedule) RemovalOf(l *prune.Leftover) *Removal { return s.removalOf[l] }

// Purges reports whether a resource is a directory with a purge, or that purge.
func Purges(r *model.Resource) bool { return r.Footprint.Purge != nil && r.Off == "" }

// HasProgram reports whether the object of a leftover is none of the kinds that settle removes itself.
func HasProgram(l *prune.Leftover) bool { return rank(l.Creation) == rankOther }

// RunsProgram reports whether a resource is the program of a type, and neither off nor waiting for a fact.
func RunsProgram(r *model.Resource) bool {
	if _, waits := r.Spec.(*model.Waiting); waits {
		return false
	}
	kind := program.KindOf(r.Type)
	return slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Kind == kind && ranks[kind] == rankOther })
}

// listPurged returns the directories that have a purge.
func (s *Schedule) listPurged() (dirs []int) {
	for n := range s.Input.Selected.Resources {
		if Purges(&s.Input.Selected.Resources[n]) {
			dirs = append(dirs, n)
		}
	}
	return dirs
}

// addRemovals appends the removals and the purges to the resources of the pass.
func (s *Schedule) addRemovals() {
	list := s.listRemovable()
	leavers := s.listLeavers()
	dirs := s.listPurged()
	if len(list)+len(leavers)+len(dirs) == 0 {
		return
	}
	s.Manifest = new(*s.Input.Selected)
	s.Manifest.Resources = slices.Grow(slices.Clip(s.Manifest.Resources), len(list)+len(dirs))
	s.removalOf = map[*prune.Leftover]*Removal{}
	taken := s.Input.Selected.ListIDs()
	for _, l := range list {
		s.addLeftover(l, taken)
	}
	for _, l := range leavers {
		s.addClosing(l, taken)
	}
	for _, n := range dirs {
		s.addPurge(n, taken)
	}
	for i, before := range orderRemovals(s.locateAll(list)) {
		for _, on := range before {
			s.Removals[i].Before = append(s.Removals[i].Before, s.Removals[on])
		}
	}
	s.place()
	for i, l := range list {
		if l.Kind == model.ObjectPath {
			s.Removals[i].Spellings = s.Records.ListSpellings(l.Name)
		}
	}
}

// addLeftover adds the removal of a leftover. taken has the ids of the nodes so far.
func (s *Schedule) addLeftover(l *prune.Leftover, taken map[string]bool) {
	if prune.IsAccess(l.Creation) { // the bare id would say that the account goes
		taken[l.ID] = true
	}
	r := &Removal{Of: l, Twin: s.findTwin(l)}
	s.removalOf[l] = r
	ref := takeName(l.ID, describeDetail(l), taken)
	s.addNode(KindRemoval, r, model.Resource{Ref: ref, Tries: 1, Spec: l.Spec})
}

func (s *Schedule) addClosing(l leaver, taken map[string]bool) {
	ref := takeName(l.account.ID+" (login)", l.account.Name, taken)
	s.addNode(KindClosing, &Removal{Of: l.account, Closes: true}, model.Resource{Ref: ref, Tries: 1, Spec: l.closing})
	s.closings++
}

func (s *Schedule) addPurge(n int, taken map[string]bool) {
	dir := &s.Input.Selected.Resources[n]
	ref := takeName(dir.ID(), "purge", taken)
	s.addNode(KindPurge, &Removal{Dir: n}, model.Resource{
		Ref:           ref,
		Spec:          dir.Footprint.Purge,
		Footprint:     model.Footprint{Purge: dir.Footprint.Purge},
		Upstream:      []model.Edge{{On: n, By: model.ByObject}},
		Subscribers:   slices.Clone(dir.Subscribers),
		Tries:         dir.Tries,
		TrySleep:      dir.TrySleep,
		IgnoreFailure: dir.IgnoreFailure,
		Sensitive:     dir.Sensitive,
	})
}

// addNode appends a removal, with the resource as which the engine walks it.
func (s *Schedule) addNode(kind Kind, r *Removal, resource model.Resource) {
	m := s.Manifest
	r.Index = len(m.Resources)
	resource.Pos = model.Pos{File: m.Path}
	resource.Removal = true
	m.Resources = append(m.Resources, resource)
	s.Removals = append(s.Removals, r)
	s.Nodes = append(s.Nodes, Node{Kind: kind, Ref: resource.Ref})
}

// ListReported returns the resources of Manifest that a report has. A purge is a part of its directory there.
func (s *Schedule) ListReported() []model.Resource {
	return s.Manifest.Resources[:len(s.Input.Selected.Resources)+len(s.removalOf)+s.closings]
}
