package run

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// visit is what a host remembers of the applies over ssh. Only new keys may be added.
type visit struct {
	Names  []string  `json:"names"` // in the inventory; the first is its own
	Commit string    `json:"commit,omitempty"`
	By     string    `json:"by,omitempty"` // who has applied that commit first, and when
	At     time.Time `json:"at,omitzero"`

	otherName string // as in schedule.Input
}

// admitVisit compares a run over ssh with the earlier ones. An apply that is admitted is recorded before it changes anything.
func (r *run) admitVisit() *exit.Refusal {
	guest, v := r.l.options.Guest, &r.visit
	if guest == nil || r.l.Report.State.Dir == "" {
		return nil
	}
	_ = json.Unmarshal(journal.Store{Dir: r.l.Report.State.Dir, Identity: r.l.Whole.Identity}.ReadVisit(), v) // without it, this is the first
	name, checkout := guest.Visitor()
	if refused := r.compareCommit(checkout); refused != nil {
		return refused
	}
	if checkout.Commit != "" && checkout.Commit != v.Commit {
		v.Commit, v.By, v.At = checkout.Commit, checkout.By, r.l.Report.Started.UTC()
	}
	r.compareName(name)
	return state.Refuse(r.saveVisit())
}

// compareCommit refuses a checkout that lacks the commit last applied. A plan warns, and earlier editions get a note.
func (r *run) compareCommit(checkout model.Checkout) *exit.Refusal {
	v := &r.visit
	if v.Commit == "" || v.Commit == checkout.Commit || r.Older {
		return nil
	}
	const advice = "pull it first; --older goes on, for a way back or after a rebase"
	applied := fmt.Sprintf("the commit %.12s, which %s applied here at %s", v.Commit, v.By, v.At.Format("2006-01-02 15:04 UTC"))
	switch has := r.l.options.Guest.HasCommit(v.Commit); {
	case has == model.Yes:
	case has == model.Maybe:
		r.note("settle cannot tell whether this project has "+applied, cmp.Or(checkout.Doubt, "git gave no answer"))
	case r.l.Whole.Edition < 3:
		r.note("this checkout lacks "+applied, "edition 3 stops such an apply")
	case r.Mode == "plan":
		r.l.warn("apply will refuse: this checkout lacks "+applied, advice)
	default:
		return exit.Refuse(exit.Stale, "%s: this checkout lacks %s: %s", r.l.Report.Manifest, applied, advice)
	}
	return nil
}

// compareName finds another name under which the host has been applied.
func (r *run) compareName(name string) {
	v := &r.visit
	at := slices.IndexFunc(v.Names, func(other string) bool { return other != name })
	switch {
	case at < 0 || r.Adopt:
		v.Names = []string{name}
	case r.l.Whole.Edition < 3:
		r.note("this host is "+name+" now, and was last applied as "+v.Names[at], "in edition 3 it removes nothing until --adopt")
		v.Names = []string{name}
	default:
		v.otherName = v.Names[at]
		r.note("this host is "+name+" now, and has been applied as "+v.otherName+", so nothing is pruned", "correct the address, or give it its present name with apply --adopt")
	}
}

// saveOtherName remembers the name of a run that has changed a host of another name. Its objects are there now.
func (r *run) saveOtherName() error {
	if r.visit.otherName == "" || r.l.Report.Summary.Count[model.Changed] == 0 {
		return nil
	}
	if name, _ := r.l.options.Guest.Visitor(); !slices.Contains(r.visit.Names, name) {
		r.visit.Names = append(r.visit.Names, name)
	}
	return r.saveVisit()
}

func (r *run) saveVisit() error {
	if r.state.locked == nil {
		return nil
	}
	text, _ := json.Marshal(r.visit) // it has only texts and a time
	return r.state.locked.SaveVisit(text)
}
