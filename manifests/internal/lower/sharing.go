package lower

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/model"
)

// noteRequired notes the resources of one side as requirements of the other, if that is an instance.
func (k *linker) noteRequired(waiting, first side, isRefresh bool, at model.Pos) {
	in := waiting.instance
	for _, f := range first.members {
		if in == nil || f.index < 0 || waiting.has(f) {
			continue
		}
		if isDeclaredBeside(in, f) {
			k.followsSibling = entry.Put(k.followsSibling, in, k.followsSibling[in] || !isRefresh)
			k.siblings = entry.Put(k.siblings, in.id, append(k.siblings[in.id], k.out.IDs[f.index]))
			continue
		}
		if k.requires[in.id] == nil {
			k.requiredAt = entry.Put(k.requiredAt, in, at)
		}
		k.requires = entry.Put(k.requires, in.id, append(k.requires[in.id], k.out.IDs[f.index]))
	}
}

// isDeclaredBeside reports whether an instance is declared by one that has a resource. An edge between
// the two belongs to that outer instance, such as a site that notifies its web server.
func isDeclaredBeside(in *instance, r *resource) bool {
	for outer := r.in; outer != nil; outer = outer.in {
		if slices.ContainsFunc(outer.parts, func(p part) bool { return p.use != nil && p.use.instance == in }) {
			return true
		}
	}
	return false
}

// share describes the resources whose declarations have different requirements. Before edition 3
// such a resource needs them all, and the first instance of each type gets a note.
func (k *linker) share() {
	noted := map[*folders.Folder]bool{}
	byItems := map[*resource][]string{} // the requirements of the instances that add to its lists
	for _, in := range k.all {
		ids := k.listRequiredByItems(in.added, in.ways)
		for i := 0; ids != nil && i < len(in.members); i++ {
			byItems[in.members[i]] = append(byItems[in.members[i]], ids...)
		}
	}
	for _, r := range k.byIndex {
		if len(k.requires) == 0 || !r.isShared() {
			continue
		}
		in := k.findUnequal(r)
		switch {
		case in == nil:
		case r.Base.Edition >= 3:
			s := k.describeSharing(r)
			s.Own = slices.Concat(s.Own, byItems[r], k.listRequiredByItems(r.added, r.ways))
			k.out.Resources[r.index].Sharing = s
		case !noted[in.folder]:
			noted[in.folder] = true
			message := "what it waits for also holds back " + k.out.IDs[r.index] + ", which is declared elsewhere too"
			k.sink.Note(entry.Subject{ID: in.id}.Problem(k.requiredAt[in], message, "with edition: 3, an instance that is sure to run goes on after its failure, and --only of another instance leaves it out"))
		}
	}
}

// findUnequal returns an instance of a resource with a requirement that some declaration lacks, nil for none.
func (k *linker) findUnequal(r *resource) *instance {
	count := map[string]int{} // of the ways that have a requirement
	for _, way := range r.ways {
		var ids []string
		for _, u := range way {
			ids = append(ids, k.requires[u.instance.id]...)
		}
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			count[id]++
		}
	}
	isUnequal := func(id string) bool {
		owner := k.byID[id].in // where it shares the resource too, its type orders the two
		return count[id] < len(r.ways) && (owner == nil || !owner.side().has(r))
	}
	for _, in := range r.instances {
		if slices.ContainsFunc(k.requires[in.id], isUnequal) {
			return in
		}
	}
	return nil
}

func (k *linker) describeSharing(r *resource) *model.Sharing {
	s := &model.Sharing{Ways: make([][]string, len(r.ways)), Requires: k.requires, Siblings: k.siblings}
	for i, way := range r.ways {
		for _, u := range way {
			s.Ways[i] = append(s.Ways[i], u.instance.id)
		}
		// The edges of an instance to one that shares a resource with it do not tell whether it will be skipped.
		mayBeOff := func(u *use) bool {
			return u.guard != nil || u.IsUndecided() || len(k.loose[u.instance]) > 0 || k.followsSibling[u.instance]
		}
		if r.hasUndecided || slices.ContainsFunc(way, mayBeOff) {
			s.MayBeOff = append(s.MayBeOff, i)
		}
	}
	for _, property := range []string{"require", "subscribe", entry.RestartOn} {
		if refs := r.Get(property); refs != nil {
			for _, ref := range refs.Each() {
				if property == "require" || !k.isInner(ref) {
					s.Own = append(append(s.Own, k.rename(ref.Text)), k.requires[ref.Text]...) // of an instance that it requires
				}
			}
		}
	}
	return s
}

// isInner reports whether a reference stands in a type, and names a part of an instance.
func (k *linker) isInner(ref model.Value) bool {
	r, in := k.byID[k.rename(ref.Text)], k.instances[ref.Text]
	isPart := r != nil && r.in != nil || in != nil && in.in != nil
	return isPart && slices.ContainsFunc(k.Folders, func(f *folders.Folder) bool { return f.File.Path == ref.File })
}
