package undo

import (
	"cmp"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// format identifies the file format in the first line of an undo record.
const format = "settle.undo/v1"

// entry is one JSON line of an undo record. The format is stable: keys may only be added.
type entry struct {
	Format       string              `json:"format,omitempty"`
	Start        *start              `json:"start,omitempty"`
	Items        []*item             `json:"items,omitempty"`
	Edges        map[string][]string `json:"edges,omitempty"`
	Creations    []creations         `json:"creations,omitempty"`
	Step         *step               `json:"step,omitempty"`
	Secrets      []string            `json:"secrets,omitempty"`
	OmitsSecrets bool                `json:"omits_secrets,omitempty"` // see Record.lacksSecrets
	Mixed        []int               `json:"mixed,omitempty"`         // see item.isModifiedByOthers
	End          *end                `json:"end,omitempty"`
	Seal         *seal               `json:"seal,omitempty"`
	Undo         *Order              `json:"undo,omitempty"`
	Chosen       []int               `json:"chosen,omitempty"`  // the items that Undo selected
	IsSkipped    bool                `json:"skipped,omitempty"` // see Record.wasSkipped
	Lost         []int               `json:"lost,omitempty"`    // the items whose content dropTransient has deleted
	Undone       *undone             `json:"undone,omitempty"`
}

// start is the entry that each run writes before its first change.
type start struct {
	Run    string          `json:"run"`
	Before map[string]bool `json:"before"`

	Again int `json:"again,omitempty"` // the manifest's key `again`
	// HasNothingToRestore is set for a task that has selected nothing that a rollback could restore, such as a test.
	HasNothingToRestore bool `json:"nothing_to_restore,omitempty"`

	Digest  Digest    `json:"digest,omitzero"` // of the whole manifest
	Rollout time.Time `json:"rollout,omitzero"`
	// Questions are the health checks stored for `settle check` before the run.
	Questions string `json:"questions,omitempty"`
}

// creations are an object's ownership records from before the run.
type creations struct {
	Object model.Object      `json:"object"`
	List   []*model.Creation `json:"list,omitempty"`
}

// end is the entry written after a resource has made its change.
type end struct {
	Step    int            `json:"step"`
	Outcome outcome        `json:"outcome"`
	Objects []model.Object `json:"objects,omitempty"` // added to step.Objects
	Own     map[int]string `json:"own,omitempty"`     // see item.sumAfterStep
}

// seal is the entry written at the end of a run, and before its rollback. After has each item's checksum at that time.
type seal struct {
	After   map[int]string `json:"after,omitempty"`
	Verdict Verdict        `json:"verdict,omitempty"`
	// DropsBaseline is set if no health check regressed. A run that continues the record then measures its own baseline instead
	// of using Before.
	DropsBaseline bool `json:"asks_again,omitempty"`
	// Digests is set if the run is unverified, because only such a run can be rolled back for a lockout.
	Digests Digests `json:"digests,omitzero"`
	// Inputs has the digests of the tracked inputs before and after the run. It is set if a step has a Release.
	Inputs TrackedInputs `json:"inputs,omitempty"`
	// Release covers the resources of this run's steps that have no release of their own.
	Release *Release `json:"release,omitempty"`
	// HasSucceeded is set if the run has applied all its resources, and no health check has failed.
	HasSucceeded bool `json:"succeeded,omitempty"`
}

// undone is the entry written after a rollback.
type undone struct {
	Items []int     `json:"items,omitempty"`
	Owed  []int     `json:"owed,omitempty"`
	At    time.Time `json:"at"`

	HasFailed bool `json:"failed,omitempty"` // a step of the rollback failed
}

// replay applies a log entry to the in-memory record.
func (r *Record) replay(e *entry) {
	for _, it := range e.Items {
		it.Name = cmp.Or(string(it.RawName), it.Name)
	}
	r.items = append(r.items, e.Items...)
	r.Secrets = append(r.Secrets, e.Secrets...)
	for id, upstream := range e.Edges {
		r.edges[id] = append(r.edges[id], upstream...)
	}
	for _, c := range e.Creations {
		r.creations[c.Object] = c.List
	}
	for _, n := range e.Mixed {
		r.items[n].isModifiedByOthers = true
	}
	for _, n := range e.Lost {
		r.items[n].Former.Lasting = hasNoBackup
	}
	switch {
	case e.Start != nil:
		r.replayStart(e.Start)
	case e.Step != nil:
		r.replayStep(e.Step)
	case e.End != nil:
		r.replayEnd(e.End)
	case e.Seal != nil:
		r.replaySeal(e.Seal)
	case e.Undo != nil:
		r.begun = e.Undo
		r.attempts++
		r.tried = append(r.tried, e.Chosen...)
	case e.Undone != nil:
		r.replayUndone(e.Undone)
	}
	r.wasSkipped = r.wasSkipped || e.IsSkipped
}

func (r *Record) replayStart(s *start) {
	if len(r.Runs) == 0 {
		r.questions = s.Questions
		r.running = ListRunning(s.Before)
		r.baseline, r.hasNothingToRestore = s.Before, true
	}
	r.again, r.hasNothingToRestore = max(r.again, s.Again), r.hasNothingToRestore && s.HasNothingToRestore
	r.firstStepOfRun, r.hasSucceeded = len(r.steps), false
	r.digests = Digests{Manifest: s.Digest}
	r.Runs = append(r.Runs, s.Run)
	r.Before = s.Before
	r.rollout = s.Rollout
}

func (r *Record) replayStep(s *step) {
	r.steps = append(r.steps, s)
	r.Verdict = VerdictNone
	for _, n := range s.Items {
		r.unseal(r.items[n].Object)
		r.items[n].sumAfterStep = ""
	}
	for _, n := range s.Secret {
		if !slices.Contains(s.Hidden, n) {
			r.items[n].HasSecret = true
		}
	}
	for _, n := range s.Hidden {
		r.items[n].isHidden = true
	}
}

func (r *Record) replayEnd(e *end) {
	s := r.steps[e.Step]
	s.outcome = e.Outcome
	s.Objects = append(s.Objects, e.Objects...)
	for n, sum := range e.Own {
		r.items[n].sumAfterStep = sum
	}
	if s.outcome == outcomeChanged {
		r.handOver(s)
	}
}

// handOver moves to s the items that an earlier step changed on its behalf, such as a package installed in a shared
// transaction.
func (r *Record) handOver(s *step) {
	for _, n := range s.Items {
		it := r.items[n]
		if !it.IsForAnother || it.ID == s.ID {
			continue
		}
		for _, earlier := range r.steps {
			if earlier.ID == it.ID {
				earlier.Items = slices.DeleteFunc(earlier.Items, func(other int) bool { return other == n })
			}
		}
		it.ID = s.ID
		it.IsForAnother = false
	}
}

func (r *Record) replaySeal(s *seal) {
	for n, sum := range s.After {
		it := r.items[n]
		it.sumAfterRun = sum
		r.sealed[it.Object] = append(r.sealed[it.Object], it)
	}
	for _, st := range r.steps {
		st.Release = st.Release.withInputDigests(s.Inputs)
	}
	if s.Release != nil {
		r.nonCommandRelease = s.Release.withMissingFrom(r.nonCommandRelease)
	}
	r.nonCommandRelease, r.hasSucceeded = r.nonCommandRelease.withInputDigests(s.Inputs), s.HasSucceeded
	if s.DropsBaseline {
		r.Before = nil
	}
	if s.Digests != (Digests{}) {
		r.digests = s.Digests
	}
	r.Verdict = s.Verdict
}

// unseal clears the post-run checksums of all parts of an object, because changing one part can alter the checksums of the
// others.
func (r *Record) unseal(o model.Object) {
	for _, it := range r.sealed[o] {
		it.sumAfterRun = ""
	}
	delete(r.sealed, o)
}

func (r *Record) replayUndone(u *undone) {
	r.Verdict = VerdictGiven
	r.ended = r.begun
	r.endedAt = u.At
	r.owed = u.Owed
	r.hasFailed = u.HasFailed
	r.begun = nil
	r.attempts = 0
	r.tried = nil
	for _, n := range u.Items {
		r.items[n].undos++
		r.items[n].isRestored = !r.hasEarlierExecution(n)
	}
}
