package model

import "slices"

// Ask is the input to a resource's Check: everything that comes from the run, and not from the manifest. The zero value
// is an apply without state, in which nothing has changed yet.
type Ask struct {
	ID string // of the resource, for messages
	CheckMode
	Purpose CheckPurpose
	// Force is set for a command that settle task runs regardless of `inputs`, `creates` and `refreshonly`.
	Force    bool
	Progress RunProgress
	Refresh  PendingRefresh
	Last     LastRun
	Planned  PlannedChanges
	// NeedsReversal is set if a decision to act must include Decision.Reversal.
	NeedsReversal bool
	Lookups
}

// CheckMode contains the options of a run that affect a Check.
type CheckMode struct {
	Preview        bool // the run is a plan, so Check may take extra time to predict what Run would find
	SkipGuards     bool // Check must start no process, so guards do not run
	AskHelpers     bool // --ask-helpers: Check may also start programs that predict the changes
	RemembersState bool // a later run will read the LastState that this run stores
}

// CheckPurpose is the reason for a call of Check.
type CheckPurpose int8

const (
	// ForDecision is the usual call, in dependency order. Its result decides whether the resource acts.
	ForDecision CheckPurpose = iota
	// ForProbe is a call outside the dependency order, such as an opener's check whether a step has work. The resource
	// does not act on the result.
	ForProbe
	// ForRecheck verifies a resource after the last change of an apply. Nothing acts on the result.
	ForRecheck
	// ForFinalState is like ForProbe, but follows the last traversal. Types must not reuse what they cached before.
	ForFinalState
	// ForHold checks a resource that a hold skips, before settle starts a service that depends on it. Nothing acts on
	// the result. Reversal.Remainder then describes the work that the present object still needs.
	ForHold
	// ForReading is used only by script types, when they run `get` outside a Check, as for a snapshot or a listing.
	ForReading
)

// IsOutOfOrder reports whether Check is called outside the dependency order, so that RunProgress does not apply.
func (p CheckPurpose) IsOutOfOrder() bool {
	return p == ForProbe || p == ForRecheck || p == ForFinalState
}

// RunProgress is how far the run has come. Types that cache a query use it through Ask.Moment.
type RunProgress struct {
	Acted      int  // how many resources of other types have acted in this run
	IsRepeated bool // this is the second traversal of the manifest, in which no result of the first one is valid
}

// PendingRefresh describes whether and why a resource is refreshed.
type PendingRefresh struct {
	Due     Certainty
	Restart bool          // the refresh comes through `restart_on`
	By      []string      // ids of the publishers that changed in this run, in the order of Resource.Upstream
	Assumed int           // how many of By have Result.IsAssumed
	Owed    []OwedRefresh // refreshes that earlier runs have left pending
	Waived  []WaivedGuard // for an opener: the guards that must not keep it from opening for a step's outstanding work
}

// WaivedGuard identifies a guard by its property and its command, or the property `creates`, whose Command is "".
type WaivedGuard struct{ Property, Command string }

// Waives reports whether Check has to decide without the guard.
func (ask *Ask) Waives(g WaivedGuard) bool { return slices.Contains(ask.Refresh.Waived, g) }

// Certainty is a yes or no that a plan may be unable to decide.
type Certainty int

// The values of Certainty. Maybe occurs only in a plan.
const (
	No Certainty = iota
	Maybe
	Yes
)

// LastRun is what the journal has stored about a resource.
type LastRun struct {
	State      string      // Effect.LastState of its last run, or "" if that is unknown
	Unfinished string      // id of the run that left `creates` unfinished, or ""
	Replaced   Replacement // a `creates` path whose file has changed since a failed attempt
}

// PlannedChanges are the changes that the run will make before a resource acts, but has not made yet.
type PlannedChanges struct {
	State *PlannedState // in a plan, what earlier resources will leave; may be nil
	Early bool          // a dependency has yet to act, so what Check reads now may change
	// Departure is set for the steps of Type.Remove and Type.Close of an account.
	Departure *Departure
}

// Lookups are the functions through which a Check queries the run. Each may be nil.
type Lookups struct {
	// Peers returns the resources of the same type that could act together with this resource, including itself. It is
	// nil without About.Joins, or if there are no such resources.
	Peers func() []*Resource
	// Owner returns the resource of the whole manifest, or the other manifest in the state directory, that declares or
	// copies an object or a path below it. For a path, a resource of another type that fills a parent directory counts
	// too. Owner returns "" if there is none.
	Owner func(Object) string
	// Recall returns the exit code of a guard: the cached code for key if that is still valid, or else run's result.
	Recall func(key string, run func() (exit int, err error)) (exit int, err error)
	// Batched waits for Batchable.ReadBatch, and returns its answer unless a resource has acted since.
	Batched func() BatchAnswer
	// Proof returns the newest fingerprint of an object that settle has created, or "".
	Proof func(Object) string
}
