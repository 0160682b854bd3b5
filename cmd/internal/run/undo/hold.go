package undo

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Hold is what was undone. While each of its resources would make the same change, an apply skips them all,
// and removes nothing. lift.go says when it ends.
type Hold struct {
	Run    string `json:"run"`
	Record string `json:"record"` // its name, by which records are ordered
	Hash   string `json:"hash"`   // of the manifest of that run, with the text of its types. Only a hold without Digests needs it
	// Digests identify the manifest of the undone run. Each apply that keeps the hold updates them. A hold from settle 0.7 has none.
	Digests Digests `json:"digests,omitzero"`
	// Running are the ids of the services that ran before the undone run.
	Running []string `json:"running,omitempty"`
	// Changes has the sums of the changes of declared resources, by id. With "" the machine is no longer as that
	// run found it. The next run then takes the sum, if it has the same manifest.
	Changes  map[string]string `json:"changes,omitempty"`
	Removals map[string]bool   `json:"removals,omitempty"` // by id: whether the resource had left the manifest
	// Undone has the sums of the changes as they were made. Where Changes has "", only a match says something.
	Undone map[string]string `json:"undone,omitempty"`
	Cause  *Cause            `json:"cause,omitempty"`

	IsOfLockOut bool  `json:"is_of_lock_out,omitempty"`
	IsOfAccess  bool  `json:"is_of_access,omitempty"` // the test of the key access has found that lock-out
	Sight       Sight `json:"sight,omitempty"`        // that a run needs to notice this lock-out
	// Gates are the undone objects that can close a login. A run with less sight changes them under no id.
	Gates []model.Object `json:"gates,omitempty"`
	// Selection is that of a run of some resources. It holds only for these: with others, the change may be right.
	Selection model.Selection `json:"selection,omitzero"`

	// Apart are the ids of the resources that another hold has had beside this one, and of the services that the run has repaired.
	Apart []string `json:"apart,omitempty"`
	// IsOlder says that a later run was undone before this one. Hash is then that of the later run.
	IsOlder bool `json:"is_older,omitempty"`
	// IsOfFailure says that nothing was undone: the change has failed, and must not be tried again. Record is then "".
	IsOfFailure bool `json:"is_of_failure,omitempty"`
	// IsFurther says that the state had another hold when this one began. Its fault then has an id of its own.
	IsFurther bool `json:"is_further,omitempty"`
}

// Sight says how much of a lock-out a run can notice.
type Sight int

// The sights, from the least.
const (
	SeesFiles  Sight = iota // as a timer does
	SeesCaller              // it knows who runs it, or from where
	SeesLogin               // it tries a new one
)

// newHold returns the hold of each step of which something is back.
func (a *attempt) newHold() *Hold {
	order := &a.choice.order
	h := &Hold{
		Run: a.record.Run(), Record: filepath.Base(a.record.log.dir), Hash: a.record.hash,
		Changes: map[string]string{}, Removals: map[string]bool{}, Undone: map[string]string{},
		IsOfLockOut: order.endsLockOut(), Sight: order.Sight, Gates: a.listGates(), Selection: order.Selection,
		Cause: newCause(order, a.opts.Whole), IsOfAccess: order.Layer > 0,
		Digests: a.record.digests, Running: a.record.running, IsFurther: a.opts.FollowsHold,
	}
	inexact := a.listInexact()
	for _, s := range a.record.listSteps() {
		returned, staying := a.countBack(s)
		switch {
		case returned == 0, s.outcome == outcomeParents:
		case a.record.hasRepair(s): // the next plan lacks the start, and would pass for a correction
			h.Apart = append(h.Apart, s.ID)
		case s.IsRemoval:
			h.Removals[s.ID] = s.HasLeft
		default:
			isExact := staying == 0 && !slices.ContainsFunc(s.Items, func(n int) bool { return inexact[n] })
			h.addChange(s, isExact && len(a.record.Runs) == 1)
		}
	}
	for _, id := range a.opts.WaitingRemovals {
		if len(h.Removals) > 0 { // they have left the manifest together with an undone one
			h.Removals[id] = true
		}
	}
	return h
}

// NewFailureHold returns the hold of a change that has failed in a run of a manifest.
func NewFailureHold(run string, whole *model.Manifest, digester Digester, r *model.Resource, failed *model.Result) *Hold {
	id, sum := r.ID(), sumChange(r, failed)
	h := &Hold{
		Run: run, Hash: whole.Hash, Changes: map[string]string{id: sum}, Undone: map[string]string{id: sum}, IsOfFailure: true,
		Cause: &Cause{Worse: []string{id}, Again: whole.Again},
	}
	h.Digests = digester.digest(whole, h.Select(whole).ListIDs(), false)
	h.noteConnected(whole)
	return h
}

// addChange holds the change of a declared resource. isAsBefore says that its objects are as its check found them.
func (h *Hold) addChange(s *step, isAsBefore bool) {
	_, hasActedTwice := h.Changes[s.ID]
	followsRemoval := len(h.Removals) > 0 // a plan of the step alone may then show another change
	h.Undone[s.ID] = s.Sum
	if isAsBefore && !hasActedTwice && !followsRemoval {
		h.Changes[s.ID] = s.Sum
	} else {
		h.Changes[s.ID] = ""
	}
}

// listInexact returns the items whose return leaves traces, by which the next plan shows another change.
func (a *attempt) listInexact() map[int]bool {
	inexact := map[int]bool{}
	for n, node := range a.nodes {
		switch it := a.record.items[node.item]; it.Kind {
		case model.ObjectUser: // a new one leaves its home
			inexact[node.item] = it.Former.IsAbsent
		case model.ObjectPackage: // a new one leaves its dependencies, and one that is back in another version has a note
			inexact[node.item] = it.Former.IsAbsent || len(a.results[n].Notes) > 0
		}
	}
	return inexact
}

func (a *attempt) listGates() (gates []model.Object) {
	for n, it := range a.record.items {
		if a.isBack[n] && it.IsGate && !it.isRefresh() {
			gates = append(gates, it.Object)
		}
	}
	return gates
}

// join returns a hold together with that of a further undo, which it changes. h may be nil.
func (h *Hold) join(further *Hold) *Hold {
	if h == nil {
		return further
	}
	isNewer := h.Record > further.Record // settle undo goes back in time
	for id, sum := range h.Undone {
		if isNewer || further.Undone[id] == "" {
			further.Undone[id] = sum
		}
	}
	if further.isEmpty() && !further.IsOfLockOut { // it has only repeated refreshes, or left all
		further.Cause = h.Cause
	} else {
		further.Cause = h.Cause.join(further.Cause)
	}
	if isNewer {
		further.Run, further.Record, further.Hash = h.Run, h.Record, h.Hash
		further.Digests = overlay(further.Digests, h.Digests)
	} else {
		further.Digests = overlay(h.Digests, further.Digests)
		further.Running = h.Running
	}
	further.Apart = slices.Compact(slices.Sorted(slices.Values(slices.Concat(h.Apart, further.Apart))))
	further.IsFurther = further.IsFurther || h.IsFurther
	for _, id := range slices.Concat(h.ListChanged(), further.ListChanged()) {
		further.Changes[id] = ""
	}
	maps.Copy(further.Removals, h.Removals)
	further.Gates = append(slices.DeleteFunc(further.Gates, h.HasGate), h.Gates...)
	if h.IsOfAccess {
		further.IsOfAccess = true
	}
	if h.Escapes(SeesFiles) {
		further.IsOfLockOut = true
		further.Sight = max(h.Sight, further.Sight)
	}
	if h.Selection.SelectsAll() {
		further.Selection = h.Selection
	}
	return further
}

func (h *Hold) isEmpty() bool { return len(h.Changes)+len(h.Removals) == 0 }

func (h *Hold) followsLockOut() bool { return h.IsOfLockOut || h.IsOfAccess }

// ListChanged returns the ids of the declared resources.
func (h *Hold) ListChanged() []string { return slices.Sorted(maps.Keys(h.Changes)) }

// Describe returns the hold as a report has it, with the ids of the resources that it keeps back.
func (h *Hold) Describe(ids []string) model.SingleHold {
	held := model.SingleHold{Run: h.Run, Resources: ids, HasFailed: h.IsOfFailure}
	if h.Cause != nil {
		held.Worse, held.Again = h.Cause.Worse, h.Cause.Again+1
	}
	return held
}

// ListHeld returns the ids of the declared resources, and then those of the removals.
func (h *Hold) ListHeld() []string {
	return append(h.ListChanged(), slices.DeleteFunc(slices.Sorted(maps.Keys(h.Removals)), h.HasChange)...)
}

// HasChange reports whether the change of a declared resource is held.
func (h *Hold) HasChange(id string) bool {
	_, isHeld := h.Changes[id]
	return isHeld
}

// HasRemoval reports whether a removal is held.
func (h *Hold) HasRemoval(id string) bool {
	_, isHeld := h.Removals[id]
	return isHeld
}

// HasGate reports whether an object that can close a login is held.
func (h *Hold) HasGate(o model.Object) bool { return slices.Contains(h.Gates, o) }

// Concerns reports whether a checked change or removal is held, or has a held object under another id.
func (h *Hold) Concerns(o *model.Result) bool {
	if h.HasChange(o.ID) || h.HasRemoval(o.ID) {
		return true
	}
	changesGate := func(s model.Subject) bool { return s.Part != model.PartRefresh && h.HasGate(s.Object) }
	return o.Reversal != nil && slices.ContainsFunc(o.Reversal.Subjects, changesGate)
}

// Escapes reports whether a run might not notice the lock-out that was undone.
func (h *Hold) Escapes(sight Sight) bool { return h.IsOfLockOut && sight < h.Sight }

// HoldsFor reports whether the hold is for a run with a selection.
func (h *Hold) HoldsFor(s model.Selection) bool {
	own := h.Selection
	if own.SelectsAll() {
		return true
	}
	return slices.Equal(own.Only, s.Only) && slices.Equal(own.Tags, s.Tags) && slices.Equal(own.SkipTags, s.SkipTags)
}
