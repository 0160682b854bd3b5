package undo

import (
	"context"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// Record is what one run has changed, together with the runs that it has passed its record to.
type Record struct {
	Runs    []string
	Before  map[string]bool // what passed before the first change, by id; nil when the next run has to ask
	Secrets []string        // those that its names and commands spell out; a record of 0.4 has all of its run
	Verdict Verdict

	hash      string    // of the manifest of the last run
	rollout   time.Time // of the last run
	questions string    // from before the first run
	digests   Digests   // of the last run
	running   []string  // the ids of the services that ran before the first run
	steps     []*step
	items     []*item
	edges     map[string][]string // what each resource of steps waits for, and so on upstream
	creations map[model.Object][]*model.Creation
	sealed    map[model.Object][]*item // those whose sum after a run is known

	begun    *Order // an undo that has not ended
	attempts int    // of that undo
	tried    []int  // the items that it has chosen

	ended     *Order // the last undo that has ended
	endedAt   time.Time
	owed      []int // the refreshes that have failed in that undo
	hasFailed bool  // any of its steps has failed

	lacksSecrets bool // another process has written it, and had secrets that an undo may show

	laterPins map[string]string // as of findPins, from the later runs that settle undo has passed

	log log
}

// Verdict says whether the run of a record has been judged.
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
	Secret      []int          `json:"secret,omitempty"`  // the items in which it replaces a secret, and most of Hidden
	Hidden      []int          `json:"hidden,omitempty"`  // the items that may show a secret, although it replaces none
	Objects     []model.Object `json:"objects,omitempty"` // whose records of creation it may change; see resolver
	Lasting     string         `json:"lasting,omitempty"`
	Remainder   string         `json:"remainder,omitempty"` // as in model.Reversal
	Pins        []string       `json:"pins,omitempty"`      // as in model.Resource
	Sum         string         `json:"sum,omitempty"`       // see sumChange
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
	outcomeFailed  outcome = "failed"  // after it had begun
	outcomeParents outcome = "parents" // it has failed, and has only made directories for its path
	outcomeNothing outcome = "nothing"
)

// item is one subject as it was before the first step changed it.
type item struct {
	ID string `json:"id"` // of that step; for a refresh, of the subscriber
	model.Subject
	RawName  []byte            `json:"raw_name,omitempty"` // a Name that is no UTF-8, which JSON would change
	Former   model.Description `json:"former"`
	Restarts map[string]bool   `json:"restarts,omitempty"` // as in model.Resource
	// IsRepair says that the item is the start of a service that ran before the run. Its return refreshes that service, and its step is not held.
	IsRepair bool `json:"repair,omitempty"`

	after    string // its sum after the run; "" when that is not known
	own      string // of a file: its sum after its last step
	isMixed  bool   // something else than its steps has changed the file too
	isBack   bool
	isHidden bool // see step.Hidden
}

// isContent reports whether the return of the item may overwrite what someone else has written.
func (it *item) isContent() bool { return it.Kind == model.ObjectPath && it.Part == model.Whole }

func (it *item) isRefresh() bool { return it.Part == model.PartRefresh }

// canReturn reports whether an undo has something to bring back, and the description for it.
func (it *item) canReturn() bool {
	if it.isRefresh() || it.isBack || it.isUnchanged() {
		return false
	}
	return it.Former.Lasting == ""
}

// hadSecret reports whether the return of the item may put a former secret in force.
func (it *item) hadSecret() bool {
	return it.HasSecret && !it.Former.IsAbsent && it.Kind != model.ObjectCommand
}

func (it *item) hadSecretFile() bool { return it.hadSecret() && it.Kind == model.ObjectPath }

// readSum returns the sum of the object as it is now.
func (it *item) readSum(ctx context.Context, reversers map[string]model.Reverser) (string, error) {
	now, err := reversers[it.Reverser].Describe(ctx, it.Subject, "")
	return now.Sum, err
}

// isUnchanged reports whether the run is known to have left the object as it was.
func (it *item) isUnchanged() bool { return it.after != "" && it.after == it.Former.Sum }

// Run returns the id of the last run that has added to the record.
func (r *Record) Run() string { return r.Runs[len(r.Runs)-1] }

// listSteps returns the steps that may have changed something.
func (r *Record) listSteps() []*step {
	return slices.DeleteFunc(slices.Clone(r.steps), func(s *step) bool { return s.outcome == outcomeNothing })
}

// HasChanged reports whether a step may have changed something. A nil record has none.
func (r *Record) HasChanged() bool { return r != nil && len(r.listSteps()) > 0 }
