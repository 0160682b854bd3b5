package schedule

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// Removal is a node that removes an orphaned object, expires an account or purges a directory. The ints are node indexes.
type Removal struct {
	Index  int
	Orphan *prune.Leftover // the orphan; nil for a purge
	Dir    int             // for a purge, the directory resource

	Before       []*Removal // removals that must run first
	Covered      []*Removal // for a purge, the removals of orphans in the directory
	Successors   []int      // resources that may take over the object's job
	Replacements []int      // resources that need the object's path, uid or gid, or edit its file
	Early        Reason     // why the removal is moved before a declared resource
	IsFollowed   bool       // a declared resource runs after this removal

	// ExpiresAccount is set if the node expires the user account in Orphan. It runs after all removals, even if they fail.
	ExpiresAccount bool
	Twin           int // a resource that may declare the same object with another spelling, or -1

	Spellings []string // other names of the path through symlinks, which a plan also treats as removed
	Notes     []string // notes to add to the result

	covers       []*prune.Leftover // for a purge, all orphans in the directory, including those that are kept
	isRepository bool              // the object is a package repository, removed before packages are installed
}

// RemovalAt returns the removal at node index n, or nil for a declared resource.
func (s *Schedule) RemovalAt(n int) *Removal {
	if n < len(s.Input.Selected.Resources) {
		return nil
	}
	return s.Removals[n-len(s.Input.Selected.Resources)]
}

// RemovalOf returns the removal of orphan l, or nil if this pass does not remove l.
func (s *Schedule) RemovalOf(l *prune.Leftover) *Removal { return s.removalOf[l] }

// Purges reports whether r is a directory whose undeclared entries are deleted, or the purge node that deletes them.
func Purges(r *model.Resource) bool { return r.Purge() != nil && r.Off == nil }

// IsRemovedByScript reports whether orphan l is removed by its resource type's script, not by built-in code.
func IsRemovedByScript(l *prune.Leftover) bool { return rank(l.Creation) == rankOther }

// RunsScript reports whether r is implemented by a script, is enabled, and does not depend on an unread fact.
func RunsScript(r *model.Resource) bool {
	if _, waits := r.Spec.(*model.Waiting); waits {
		return false
	}
	kind := program.KindOf(r.Type)
	return slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool {
		return c.Kind == kind && ranks[kind] == rankOther
	})
}

// listPurged returns the indexes of the directory resources that purge undeclared entries.
func (s *Schedule) listPurged() (dirs []int) {
	for n := range s.Input.Selected.Resources {
		if Purges(&s.Input.Selected.Resources[n]) {
			dirs = append(dirs, n)
		}
	}
	return dirs
}

// addRemovals appends the nodes for removals, account expiries and purges to the pass, and orders them.
func (s *Schedule) addRemovals() {
	list := s.listRemovable()
	leavers := s.listRemovedUsers()
	dirs := s.listPurged()
	if len(list)+len(leavers)+len(dirs) == 0 {
		return
	}
	s.Manifest = new(*s.Input.Selected)
	s.Manifest.Resources = slices.Grow(slices.Clip(s.Manifest.Resources), len(list)+len(dirs))
	s.removalOf = map[*prune.Leftover]*Removal{}
	s.closingOf = map[model.Object]*Removal{}
	taken := s.Input.Selected.ListIDs()
	for _, l := range list {
		s.addLeftover(l, taken)
	}
	for _, l := range leavers {
		s.addAccountExpiry(l, taken)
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
			s.Removals[i].Spellings = s.Records.ListPathAliases(l.Name)
		}
	}
}

// addLeftover adds a node that removes orphan l. taken contains the node ids in use.
func (s *Schedule) addLeftover(l *prune.Leftover, taken map[string]bool) {
	if prune.IsAccess(l.Creation) { // force a suffix: the bare id would suggest that the account is removed
		taken[l.ID] = true
	}
	r := &Removal{Orphan: l, Twin: s.findTwin(l)}
	s.removalOf[l] = r
	id := l.ID
	if l.Kind == model.ObjectGrants { // the bare id stays free for the removal of the object itself
		id += " (" + removalSuffix(l) + ")"
	}
	ref := takeName(id, removalSuffix(l), taken)
	s.addNode(KindRemoval, r, model.Resource{Ref: ref, Spec: l.Spec, Tries: 1})
}

func (s *Schedule) addAccountExpiry(l removedUser, taken map[string]bool) {
	ref := takeName(l.account.ID+" (login)", l.account.Name, taken)
	r := &Removal{Orphan: l.account, ExpiresAccount: true}
	s.closingOf[l.account.Object] = r
	s.addNode(KindAccountExpiry, r, model.Resource{Ref: ref, Spec: l.closing, Tries: 1})
}

func (s *Schedule) addPurge(n int, taken map[string]bool) {
	dir := &s.Input.Selected.Resources[n]
	ref := takeName(dir.ID(), "purge", taken)
	s.addNode(KindPurge, &Removal{Dir: n}, model.Resource{
		Ref: ref, Spec: dir.Purge(), Path: &model.Path{Purge: dir.Purge()},
		Upstream: []model.Edge{{On: n, By: model.ByObject}}, Subscribers: slices.Clone(dir.Subscribers),
		Tries: dir.Tries, TrySleep: dir.TrySleep, IgnoreFailure: dir.IgnoreFailure, Sensitive: dir.Sensitive,
	})
}

// addNode appends removal r, and the resource that represents it in the engine.
func (s *Schedule) addNode(kind Kind, r *Removal, resource model.Resource) {
	m := s.Manifest
	r.Index = len(m.Resources)
	resource.Pos = model.Pos{File: m.Path}
	resource.Removal = true
	m.Resources = append(m.Resources, resource)
	s.Removals = append(s.Removals, r)
	s.Nodes = append(s.Nodes, Node{Kind: kind, Ref: resource.Ref})
}

// ListReported returns the resources of Manifest that appear in the report. Purges are left out, because they are reported
// with their directory.
func (s *Schedule) ListReported() []model.Resource {
	return s.Manifest.Resources[:len(s.Input.Selected.Resources)+len(s.removalOf)+len(s.closingOf)]
}
