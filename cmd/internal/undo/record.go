package undo

import (
	"context"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// Record is the undo log of a run: its changes, and the snapshots taken before them. If the run was not verified, later
// runs continue the same record.
type Record struct {
	Runs    []string
	Before  map[string]bool // health check results before the first change, by id; nil if they must be rerun
	Secrets []string        // secrets that appear in its names and commands
	Verdict Verdict

	rollout   time.Time // when the last run's ssh rollout began
	questions string    // the health checks stored for `settle check` before the first run
	digests   Digests   // from the last run
	running   []string  // ids of the services that were running before the first run
	steps     []*step
	items     []*item
	edges     map[string][]string // dependencies by resource id, for the steps and all they depend on
	creations map[model.Object][]*model.Creation
	sealed    map[model.Object][]*item // the items whose post-run checksum is known

	again               int             // the highest value of the key `again` in the runs
	baseline            map[string]bool // Before of the first run
	hasNothingToRestore bool            // start.HasNothingToRestore is set for all runs
	wasSkipped          bool            // `settle undo` has skipped the record, and rolled back an earlier run

	firstStepOfRun    int      // index of the last run's first step
	hasSucceeded      bool     // seal.HasSucceeded of the last run
	nonCommandRelease *Release // seal.Release of all runs

	begun    *Order // a rollback that has started but not finished
	attempts int    // how often that rollback was started
	tried    []int  // the items that it selected

	ended     *Order // the last finished rollback
	endedAt   time.Time
	owed      []int // the refreshes that failed in that rollback
	hasFailed bool  // a step of that rollback failed

	lacksSecrets bool // written by another process, whose secrets this one cannot redact

	laterPins    map[string]string // the result of findPins for the newer records that `settle undo` has passed
	skipped      []*Record         // the newer records that FindForUndo has skipped
	undoneBefore string            // see UndoneBefore

	precedesKeptAccess bool // `settle undo` has skipped or rolled back a newer run, and kept its changes of access

	log log
}

// Verdict is whether a record's changes have been through post-apply verification.
type Verdict string

// The verification states. Unless a record has VerdictGiven, the next run continues it.
const (
	VerdictNone      Verdict = ""          // not verified; if the run stops now, the next run verifies it
	VerdictPostponed Verdict = "postponed" // the next run that changes something verifies both
	VerdictGiven     Verdict = "given"
)

// step is the record of one resource's change.
type step struct {
	ID           string         `json:"id"`
	Pos          model.Pos      `json:"pos"`
	Instances    []string       `json:"instances,omitempty"`
	Subscribers  []string       `json:"subscribers,omitempty"`
	Followers    []string       `json:"followers,omitempty"` // for a removal: the declared resources that depended on it
	Items        []int          `json:"items,omitempty"`
	Secret       []int          `json:"secret,omitempty"`  // the items in which it replaced a secret, unless Hidden has them
	Hidden       []int          `json:"hidden,omitempty"`  // other items whose rollback may print a secret
	Objects      []model.Object `json:"objects,omitempty"` // objects whose ownership records it may change; see resolver
	Irreversible string         `json:"lasting,omitempty"`
	Remainder    string         `json:"remainder,omitempty"` // see model.Reversal
	Pins         []string       `json:"pins,omitempty"`      // see model.Resource
	Sum          string         `json:"sum,omitempty"`       // see sumChange
	Release      *Release       `json:"release,omitempty"`   // set for a command with an `undo` command
	Reason       string         `json:"reason,omitempty"`    // redacted; see quoteReasons
	HasUndoFalse bool           `json:"stays,omitempty"`
	IsOnRequest  bool           `json:"on_request,omitempty"`
	IsSensitive  bool           `json:"sensitive,omitempty"`
	Removes      bool           `json:"removes,omitempty"`
	IsRemoval    bool           `json:"removal,omitempty"`  // the pruning of an orphaned object, or a purge
	IsUndeclared bool           `json:"has_left,omitempty"` // the manifest no longer declared this id
	LastState    string         `json:"last,omitempty"`     // of a `file` or `archive`, before the step

	outcome outcome
}

// outcome is the result of a step. It is "" if the run was killed during the step.
type outcome string

const (
	outcomeChanged outcome = "changed"
	outcomeFailed  outcome = "failed"  // failed after starting its change
	outcomeParents outcome = "parents" // failed, and only created parent directories
	outcomeNothing outcome = "nothing"
)

// item is the snapshot of an object, or a part of it, taken before the first step that changed it.
type item struct {
	ID string `json:"id"` // that step's resource; for a refresh, the subscriber
	model.UndoTarget
	RawName  []byte          `json:"raw_name,omitempty"` // set if Name is not valid UTF-8, which JSON would corrupt
	Former   model.Snapshot  `json:"former"`
	Restarts map[string]bool `json:"restarts,omitempty"` // see model.Resource
	// IsRepair is set if the run started a service that was running before the run, but had stopped since. The rollback
	// refreshes that service, and does not put it on hold.
	IsRepair bool `json:"repair,omitempty"`
	// Private is the key of the item's privatePart, or "". Variables are the names to which Detail then refers.
	Private   string   `json:"private,omitempty"`
	Variables []string `json:"variables,omitempty"`

	unavailable        string // why this machine lacks the privatePart, or ""
	sumAfterRun        string // checksum after the run, or "" if unknown
	sumAfterStep       string // for a file: checksum after the last step that changed it
	isModifiedByOthers bool   // something else also modified the file during the run
	isRestored         bool
	undos              int  // how many rollbacks have restored it
	isHidden           bool // see step.Hidden
}

// isContent reports whether the item is a whole path, so that restoring it may overwrite someone else's content.
func (it *item) isContent() bool { return it.Kind == model.ObjectPath && it.Part == model.Whole }

func (it *item) isRefresh() bool { return it.Part == model.PartRefresh }

// canRestore reports whether the item still needs restoring, and has a usable snapshot.
func (it *item) canRestore() bool {
	if it.isRefresh() || it.isRestored || it.isUnchanged() {
		return false
	}
	return it.Former.Lasting == ""
}

// hadSecret reports whether restoring the item may make an old secret valid again.
func (it *item) hadSecret() bool {
	return it.HasSecret && !it.Former.IsAbsent && it.Kind != model.ObjectCommand
}

func (it *item) hadSecretFile() bool { return it.hadSecret() && it.Kind == model.ObjectPath }

// readSum returns the object's current checksum.
func (it *item) readSum(ctx context.Context, reversers map[string]model.Reverser) (string, error) {
	now, err := reversers[it.Reverser].Describe(ctx, it.UndoTarget, "")
	return now.Sum, err
}

// isUnchanged reports whether the object's checksum after the run equals its snapshot's.
func (it *item) isUnchanged() bool { return it.sumAfterRun != "" && it.sumAfterRun == it.Former.Sum }

// Run returns the id of the last run that wrote to the record.
func (r *Record) Run() string { return r.Runs[len(r.Runs)-1] }

// listSteps returns the steps that may have changed something.
func (r *Record) listSteps() []*step {
	return slices.DeleteFunc(slices.Clone(r.steps), func(s *step) bool { return s.outcome == outcomeNothing })
}

// HasChanged reports whether any step may have changed something. r may be nil.
func (r *Record) HasChanged() bool { return r != nil && len(r.listSteps()) > 0 }
