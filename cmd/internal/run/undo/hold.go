package undo

import (
	"crypto/sha256"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Hold is what was undone. While each of its resources would make the same change, an apply skips them all, and removes nothing.
type Hold struct {
	Run    string `json:"run"`
	Record string `json:"record"` // its name, by which records are ordered
	Hash   string `json:"hash"`   // of the manifest of that run
	// Changes has the sums of the changes of declared resources, by id. With "" the machine is no longer as that
	// run found it. The next run then takes the sum, if it has the same manifest.
	Changes  map[string]string `json:"changes,omitempty"`
	Removals map[string]bool   `json:"removals,omitempty"` // by id: whether the resource had left the manifest
	// Undone has the sums of the changes as they were made. Where Changes has "", only a match says something.
	Undone map[string]string `json:"undone,omitempty"`
	// IsOfLockOut lets any edit of the manifest lift it: a missing account, rule or notify has no edge to what was undone.
	IsOfLockOut bool  `json:"is_of_lock_out,omitempty"`
	Sight       Sight `json:"sight,omitempty"` // that a run needs for this; with less, it might not notice the lock-out
	// Gates are the undone objects that can close a login. A run with less sight changes them under no id.
	Gates []model.Object `json:"gates,omitempty"`
	// Selection is that of a run of some resources. It holds only for these: with others, the change may be right.
	Selection model.Selection `json:"selection,omitzero"`
}

// Sight says how much of a lock-out a run can notice.
type Sight int

// The sights, from the least.
const (
	SeesFiles  Sight = iota // as a timer does
	SeesCaller              // it knows who runs it, or from where
	SeesLogin               // it tries a new one
)

// Escapes reports whether a run might not notice the lock-out that was undone.
func (h *Hold) Escapes(sight Sight) bool { return h.IsOfLockOut && sight < h.Sight }

// HoldsFor reports whether the hold is for a run with a selection.
func (h *Hold) HoldsFor(s model.Selection) bool {
	own := h.Selection
	return own.SelectsAll() || slices.Equal(own.Only, s.Only) && slices.Equal(own.Tags, s.Tags) && slices.Equal(own.SkipTags, s.SkipTags)
}

func (u *Undo) newHold(back map[int]bool, results []model.Result) *Hold {
	c := u.choice
	inexact := map[int]bool{} // a new user leaves a home, a new package its dependencies, and one that is back in another version has a note
	for n, node := range u.nodes {
		it := c.items[node.item]
		inexact[node.item] = it.Kind == model.ObjectUser && it.Former.IsAbsent || it.Kind == model.ObjectPackage && (it.Former.IsAbsent || len(results[n].Notes) > 0)
	}
	h := &Hold{Run: c.Run(), Record: filepath.Base(c.dir), Hash: c.hash, Changes: map[string]string{}, Removals: map[string]bool{}, Undone: map[string]string{}}
	h.IsOfLockOut, h.Selection, h.Sight = c.IsLockOut() || c.IsOfPort(), c.Selection, c.Sight
	h.Gates = c.listGates(back)
	for _, s := range c.listSteps() {
		returned, stay := c.countBack(s, back)
		_, isRepeated := h.Changes[s.ID]
		isInexact := stay > 0 || slices.ContainsFunc(s.Items, func(n int) bool { return inexact[n] })
		switch {
		case returned == 0:
		case s.IsRemoval:
			h.Removals[s.ID] = s.HasLeft
		case isInexact || isRepeated || len(c.Runs) > 1 || len(h.Removals) > 0: // after a removal, a plan of the step alone may show another change
			h.Changes[s.ID], h.Undone[s.ID] = "", s.Sum
		default:
			h.Changes[s.ID], h.Undone[s.ID] = s.Sum, s.Sum
		}
	}
	return h
}

func (r *Record) listGates(back map[int]bool) (gates []model.Object) {
	for n, it := range r.items {
		if back[n] && it.IsGate && !it.isRefresh() {
			gates = append(gates, it.Object)
		}
	}
	return gates
}

// DecodeHold returns the hold of Encode, or nil.
func DecodeHold(text []byte) *Hold {
	var h Hold
	if json.Unmarshal(text, &h) != nil {
		return nil
	}
	return &h
}

// Encode returns nil for a hold of nothing.
func (h *Hold) Encode() []byte {
	if h == nil || len(h.Changes)+len(h.Removals) == 0 {
		return nil
	}
	text, _ := json.Marshal(h) // it has only texts and booleans
	return text
}

// Add returns a hold together with that of a further undo. h may be nil.
func (h *Hold) Add(further *Hold) *Hold {
	if h == nil {
		return further
	}
	for id, sum := range h.Undone {
		if h.Record > further.Record || further.Undone[id] == "" {
			further.Undone[id] = sum
		}
	}
	if h.Record > further.Record {
		further.Run, further.Record, further.Hash = h.Run, h.Record, h.Hash
	}
	for _, id := range slices.Concat(h.ListChanged(), further.ListChanged()) {
		further.Changes[id] = ""
	}
	maps.Copy(further.Removals, h.Removals)
	further.Gates = append(slices.DeleteFunc(further.Gates, h.hasGate), h.Gates...)
	if h.Escapes(SeesFiles) {
		further.IsOfLockOut, further.Sight = true, max(h.Sight, further.Sight)
	}
	if h.Selection.SelectsAll() {
		further.Selection = h.Selection
	}
	return further
}

// Extend adds the removals that have waited in the undone run, if it has undone one. They have left together.
func (h *Hold) Extend(waiting []string) {
	for i := 0; len(h.Removals) > 0 && i < len(waiting); i++ {
		h.Removals[waiting[i]] = true
	}
}

// ListChanged returns the ids of the declared resources.
func (h *Hold) ListChanged() []string { return slices.Sorted(maps.Keys(h.Changes)) }

// Select returns the held resources and some others, with all that is upstream of them. After an edit it adds what is downstream,
// and upstream of that: a change there may complete the one that was undone, as the application's copy of a password does.
func (h *Hold) Select(whole *model.Manifest, others []string) *model.Manifest {
	ids := append(h.ListChanged(), others...)
	if len(ids) == 0 {
		return &model.Manifest{}
	}
	follows := make([]bool, len(whole.Resources))
	for i := 0; whole.Hash != h.Hash && i < len(whole.Order); i++ {
		n := whole.Order[i]
		r := &whole.Resources[n]
		_, isHeld := h.Changes[r.ID()]
		follows[n] = isHeld || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return follows[e.On] })
		if follows[n] {
			ids = append(ids, r.ID())
		}
	}
	return model.Selection{Only: ids}.Select(whole)
}

// IsLifted reports whether the manifest asks for something else than what was undone. planned has the plan of
// m, the result of Select. isComplete says that no resource waits for a fact.
func (h *Hold) IsLifted(whole, m *model.Manifest, planned []model.Result, isComplete bool, sight Sight) bool {
	return h.IsOfLockOut && sight >= h.Sight && whole.Hash != h.Hash || h.isEdited(whole, m, planned, isComplete)
}

func (h *Hold) hasGate(o model.Object) bool { return slices.Contains(h.Gates, o) }

// Concerns reports whether a checked change or removal is held, or has a held object under another id.
func (h *Hold) Concerns(o *model.Result) bool {
	_, isChange := h.Changes[o.ID]
	_, isRemoval := h.Removals[o.ID]
	return isChange || isRemoval || o.Reversal != nil && slices.ContainsFunc(o.Reversal.Subjects, func(s model.Subject) bool {
		return s.Part != model.PartRefresh && h.hasGate(s.Object)
	})
}

// ListOwners returns the resources that have a held object, or a file of sudo or sshd.
func (h *Hold) ListOwners(whole *model.Manifest) (ids []string) {
	isHeld := func(c model.Claim) bool {
		return c.IsExclusive() && (h.hasGate(c.Object) || model.FindGrantor(c.Name) != "")
	}
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if r.Off == "" && slices.ContainsFunc(r.Objects, isHeld) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// isEdited reports whether an edit concerns the held change.
func (h *Hold) isEdited(whole, m *model.Manifest, planned []model.Result, isComplete bool) bool {
	declared := map[string]bool{}
	for i := range whole.Resources {
		r := &whole.Resources[i]
		declared[r.ID()] = r.Off == ""
		if r.Off == "" && h.Removals[r.ID()] && whole.Hash != h.Hash {
			return true
		}
	}
	for id, sum := range h.Changes {
		if sum == "" && isComplete && !declared[id] && whole.Hash == h.Hash { // only an older run had it
			delete(h.Changes, id)
		}
	}
	if isComplete && slices.ContainsFunc(h.ListChanged(), func(id string) bool { return !declared[id] }) {
		return true
	}
	return h.showsCorrection(whole, m, planned)
}

// showsCorrection reports whether the plan has another change of a held resource, or the other half of its change.
func (h *Hold) showsCorrection(whole, m *model.Manifest, planned []model.Result) bool {
	for n := range planned {
		r, o := &m.Resources[n], &planned[n]
		_, isHeld := h.Changes[o.ID]
		isOtherHalf := whole.Hash != h.Hash && len(r.Objects) > 0 && o.Status == model.WouldRun
		if isHeld && h.differs(whole, r, o) || !isHeld && isOtherHalf {
			return true
		}
	}
	return false
}

// differs reports whether a resource is certain to make another change.
func (h *Hold) differs(whole *model.Manifest, r *model.Resource, o *model.Result) bool {
	isCertain := o.Status == model.WouldRun || o.Status == model.WouldRefresh
	if made := h.Undone[o.ID]; isCertain && made != "" && isSameChange(sumChange(r, o), made) {
		h.Changes[o.ID] = made
		return false
	}
	return h.differsFromSum(whole, r, o, isCertain)
}

func (h *Hold) differsFromSum(whole *model.Manifest, r *model.Resource, o *model.Result, isCertain bool) bool {
	switch was := h.Changes[o.ID]; {
	case whole.Hash != h.Hash && (was == "" || o.Status == model.Stable):
		return true
	case o.Status == model.Stable && (was == "" || len(r.Objects) == 0): // a command has nothing to follow
		delete(h.Changes, o.ID)
	case was == "" && isCertain:
		h.Changes[o.ID] = sumChange(r, o)
	default:
		// A doubt that is wrong repeats the change only once for each edit of the manifest.
		isCertain = isCertain || o.Status == model.MayRun && o.Change.DiffSum != "" && whole.Hash != h.Hash
		return o.Status == model.Stable || isCertain && !isSameChange(sumChange(r, o), was)
	}
	return false
}

// isSameChange compares two results of sumChange. A plan may not know the goal. Where both have it, the goal
// decides: the diff also changes when someone writes to the object.
func isSameChange(a, b string) bool {
	const goalAt = 2 * sha256.Size
	if len(a) > goalAt && len(b) > goalAt {
		return a[goalAt:] == b[goalAt:]
	}
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}
