// Package undo records the objects that a run changes as they were, and has the engine bring them back.
// A Recorder writes a Record, Undo walks it, and a Hold keeps later runs from repeating what was undone.
package undo

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// format is the first entry of a record.
const format = "settle.undo/v1"

// Record is what one run has changed, together with the runs that it has passed its record to.
type Record struct {
	Runs    []string
	Before  map[string]bool // what passed before the first change, by id; nil when the next run has to ask
	Secrets []string
	Verdict Verdict

	hash      string    // of the manifest of the last run
	rollout   time.Time // of the last run
	steps     []*step
	items     []*item
	edges     map[string][]string // what each resource of steps waits for, and so on upstream
	creations map[model.Object][]*model.Creation
	sealed    map[model.Object][]*item // those whose sum after a run is known

	begun     *Order // an undo that has not ended
	attempts  int    // of that undo
	tried     []int  // the items that it has chosen
	ended     *Order // the last undo that has
	endedAt   time.Time
	owed      []int // the refreshes that have failed in it
	hasFailed bool  // any of its steps has

	laterPins map[string]string // as of findPins, from the later runs that settle undo has passed

	log
}

// Verdict says how a run has left its record.
type Verdict string

// The verdicts. A record without VerdictGiven passes to the next run.
const (
	VerdictNone      Verdict = ""          // the run was stopped, so the next one has to judge it
	VerdictPostponed Verdict = "postponed" // the next run that changes something judges both
	VerdictGiven     Verdict = "given"
)

// step is one resource that has acted.
type step struct {
	ID          string         `json:"id"`
	Pos         model.Pos      `json:"pos"`
	Instances   []string       `json:"instances,omitempty"`
	Subscribers []string       `json:"subscribers,omitempty"`
	Followers   []string       `json:"followers,omitempty"` // of a removal: the declared resources that have waited for it
	Items       []int          `json:"items,omitempty"`
	Secret      []int          `json:"secret,omitempty"`  // those of Items in which it replaces a secret
	Objects     []model.Object `json:"objects,omitempty"` // whose records of creation it may change; see resolver
	Lasting     string         `json:"lasting,omitempty"`
	Sum         string         `json:"sum,omitempty"` // see sumChange
	Stays       bool           `json:"stays,omitempty"`
	IsSensitive bool           `json:"sensitive,omitempty"`
	Removes     bool           `json:"removes,omitempty"`
	IsRemoval   bool           `json:"removal,omitempty"`  // of a leftover, or a purge
	HasLeft     bool           `json:"has_left,omitempty"` // the manifest had no resource of this id

	outcome outcome
}

// outcome is what has come of a step. It is "" when the run was killed.
type outcome string

const (
	outcomeChanged outcome = "changed"
	outcomeFailed  outcome = "failed" // after it had begun
	outcomeNothing outcome = "nothing"
)

// item is one subject as it was before the first step changed it.
type item struct {
	ID string `json:"id"` // of that step; for a refresh, of the subscriber
	model.Subject
	RawName  []byte            `json:"raw_name,omitempty"` // a Name that is no UTF-8, which JSON would change
	Former   model.Description `json:"former"`
	Restarts map[string]bool   `json:"restarts,omitempty"` // as in model.Resource

	after   string // its sum after the run; "" when that is not known
	own     string // of a file: its sum after its last step
	isMixed bool   // something else than its steps has changed the file too
	isBack  bool
}

// isContent reports whether the return of the item may overwrite what someone else has written.
func (it *item) isContent() bool { return it.Kind == model.ObjectPath && it.Part == model.Whole }

func (it *item) isRefresh() bool { return it.Part == model.PartRefresh }

// hadSecretFile reports whether the return of the item may put a former secret into a file.
func (it *item) hadSecretFile() bool {
	return it.HasSecret && it.Kind == model.ObjectPath && !it.Former.IsAbsent
}

// mayShowSecret reports whether the item's step needs the secrets of the run. The output of a program may hold any of them.
func (it *item) mayShowSecret(redact func(string) string) bool {
	if it.Kind != model.ObjectPath {
		return it.Kind != model.ObjectUser && it.Kind != model.ObjectGroup
	}
	text := it.Name + "\n" + string(it.Former.State)
	return redact(text) != text
}

// readSum returns the sum of the object as it is now.
func (r *Record) readSum(ctx context.Context, it *item, reversers map[string]model.Reverser) (string, error) {
	now, err := reversers[it.Reverser].Describe(ctx, it.Subject, "")
	return now.Sum, err
}

// isUnchanged reports whether the run is known to have left the object as it was.
func (it *item) isUnchanged() bool { return it.after != "" && it.after == it.Former.Sum }

// entry is one line of a record. Only new keys may be added.
type entry struct {
	Format    string              `json:"format,omitempty"`
	Start     *start              `json:"start,omitempty"`
	Items     []*item             `json:"items,omitempty"`
	Edges     map[string][]string `json:"edges,omitempty"`
	Creations []creations         `json:"creations,omitempty"`
	Step      *step               `json:"step,omitempty"`
	Secrets   []string            `json:"secrets,omitempty"`
	Mixed     []int               `json:"mixed,omitempty"` // see item.isMixed
	End       *end                `json:"end,omitempty"`
	Seal      *seal               `json:"seal,omitempty"`
	Undo      *Order              `json:"undo,omitempty"`
	Chosen    []int               `json:"chosen,omitempty"` // the items of that undo
	Undone    *undone             `json:"undone,omitempty"`
}

// start is written by each run before its first change.
type start struct {
	Run    string          `json:"run"`
	Hash   string          `json:"hash"`
	Before map[string]bool `json:"before"`

	Rollout time.Time `json:"rollout,omitzero"`
}

// creations are the records of an object before the run.
type creations struct {
	Object model.Object      `json:"object"`
	List   []*model.Creation `json:"list,omitempty"`
}

// resolver names a path without the links on its way, as a subject does. A run moves a record of creation to
// the name that its manifest uses. The resolver remembers the directories.
type resolver map[string]string

func (r resolver) resolve(o model.Object) model.Object {
	if o.Kind != model.ObjectPath {
		return o
	}
	dir := filepath.Dir(o.Name)
	if r[dir] == "" {
		r[dir] = files.Real(dir)
	}
	return model.PathObject(filepath.Join(r[dir], filepath.Base(o.Name)))
}

type end struct {
	Step    int            `json:"step"`
	Outcome outcome        `json:"outcome"`
	Objects []model.Object `json:"objects,omitempty"` // more than the step had
	Own     map[int]string `json:"own,omitempty"`     // see item.own
}

type seal struct {
	After     map[int]string `json:"after,omitempty"`
	Verdict   Verdict        `json:"verdict,omitempty"`
	AsksAgain bool           `json:"asks_again,omitempty"` // nothing was worse, so Before says nothing that a new answer would not
}

type undone struct {
	Items []int     `json:"items,omitempty"`
	Owed  []int     `json:"owed,omitempty"`
	At    time.Time `json:"at"`

	HasFailed bool `json:"failed,omitempty"` // a step has
}

// replay adds an entry to the record in memory.
func (r *Record) replay(e *entry) {
	for _, it := range e.Items {
		it.Name = cmp.Or(string(it.RawName), it.Name)
	}
	r.items, r.Secrets = append(r.items, e.Items...), append(r.Secrets, e.Secrets...)
	for id, upstream := range e.Edges {
		r.edges[id] = append(r.edges[id], upstream...)
	}
	for _, c := range e.Creations {
		r.creations[c.Object] = c.List
	}
	for _, n := range e.Mixed {
		r.items[n].isMixed = true
	}
	switch {
	case e.Start != nil:
		r.Runs, r.hash, r.Before = append(r.Runs, e.Start.Run), e.Start.Hash, e.Start.Before
		r.rollout = e.Start.Rollout
	case e.Step != nil:
		r.replayStep(e.Step)
	case e.End != nil:
		s := r.steps[e.End.Step]
		s.outcome, s.Objects = e.End.Outcome, append(s.Objects, e.End.Objects...)
		for n, sum := range e.End.Own {
			r.items[n].own = sum
		}
		r.handOver(s)
	case e.Seal != nil:
		r.replaySeal(e.Seal)
	case e.Undo != nil:
		r.begun, r.attempts, r.tried = e.Undo, r.attempts+1, append(r.tried, e.Chosen...)
	case e.Undone != nil:
		r.begun, r.ended, r.attempts, r.Verdict = nil, r.begun, 0, VerdictGiven
		r.endedAt, r.tried, r.owed, r.hasFailed = e.Undone.At, nil, e.Undone.Owed, e.Undone.HasFailed
		for _, n := range e.Undone.Items {
			r.items[n].isBack = true
		}
	}
}

func (r *Record) replayStep(s *step) {
	r.steps, r.Verdict = append(r.steps, s), VerdictNone
	for _, n := range s.Items {
		r.unseal(r.items[n].Object)
		r.items[n].own = ""
	}
	for _, n := range s.Secret {
		r.items[n].HasSecret = true
	}
}

// ConfiguresSSHDAfter reports whether a file of sshd has changed after the last change of some services.
func (r *Record) ConfiguresSSHDAfter(services []string) (isUnread bool) {
	isOfSSHD := func(n int) bool { return model.FindGrantor(r.items[n].Name) == "sshd" }
	for _, s := range r.steps {
		switch {
		case s.outcome != outcomeNothing && slices.ContainsFunc(s.Items, isOfSSHD):
			isUnread = true
		case s.outcome == outcomeChanged && slices.Contains(services, s.ID):
			isUnread = false
		}
	}
	return isUnread
}

// handOver gives a step that has ended the items which an earlier one has changed for it.
func (r *Record) handOver(s *step) {
	for _, n := range s.Items {
		it := r.items[n]
		if !it.IsForAnother || it.ID == s.ID || s.outcome != outcomeChanged {
			continue
		}
		for _, earlier := range r.steps {
			if earlier.ID == it.ID {
				earlier.Items = slices.DeleteFunc(earlier.Items, func(other int) bool { return other == n })
			}
		}
		it.ID, it.IsForAnother = s.ID, false
	}
}

func (r *Record) replaySeal(s *seal) {
	for n, sum := range s.After {
		it := r.items[n]
		it.after, r.sealed[it.Object] = sum, append(r.sealed[it.Object], it)
	}
	if s.AsksAgain {
		r.Before = nil
	}
	r.Verdict = s.Verdict
}

// unseal forgets how an earlier run has left an object. The change of one part shows in the sums of the others.
func (r *Record) unseal(o model.Object) {
	for _, it := range r.sealed[o] {
		it.after = ""
	}
	delete(r.sealed, o)
}

// Run returns the id of the last run that has added to the record.
func (r *Record) Run() string { return r.Runs[len(r.Runs)-1] }

// listSteps returns the steps that may have changed something.
func (r *Record) listSteps() []*step {
	return slices.DeleteFunc(slices.Clone(r.steps), func(s *step) bool { return s.outcome == outcomeNothing })
}

// HasChanged reports whether a step may have changed something. A nil record has none.
func (r *Record) HasChanged() bool { return r != nil && len(r.listSteps()) > 0 }

// MayCloseLogin reports whether a step has changed something that can close a login.
func (r *Record) MayCloseLogin() bool {
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return s.Lasting != "" || slices.ContainsFunc(s.Items, func(n int) bool { return r.items[n].IsGate })
	})
}

// hasWork reports whether an undo could still bring something back.
func (r *Record) hasWork() bool {
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return !s.Stays && slices.ContainsFunc(s.Items, func(n int) bool {
			it := r.items[n]
			return !it.isBack && !it.isRefresh() && !it.isUnchanged() && it.Former.Lasting == "" && (it.Former.Sum != "" || s.outcome != outcomeFailed)
		})
	})
}

// isUndone reports whether settle undo goes on to the run before. After a failure it does so only when --force has failed too.
func (r *Record) isUndone() bool {
	if r.hasFailed && !r.ended.Force {
		return false
	}
	return r.ended != nil && r.begun == nil && (!r.ended.IsAutomatic && r.ended.Only == nil || !r.hasLeftSomething())
}

// hasLeftSomething reports whether a change has stayed without undo: false.
func (r *Record) hasLeftSomething() bool {
	return r.hasWork() || slices.ContainsFunc(r.listSteps(), func(s *step) bool { return !s.Stays && r.findLasting(s) != "" })
}
