package model

import "time"

// Result is the end of one resource in a walk. It repeats nothing of its Resource,
// and its texts may still hold secrets. NewResourceReport joins both and redacts.
type Result struct {
	ID          string // of the resource
	Status      Status
	Ignored     bool     // it failed, with ignore_failure
	Action      Action   // the kind of change that it makes, if it acts
	Reason      string   // never holds a duration or a time of this run
	RefreshedBy []string // ids of the publishers that refreshed it
	RootCause   string   // id of the failure that a skip goes back to
	PassesOn    string   // of a closer that ran despite a failure: that failure's id, which blocks its dependents
	IsStopped   bool     // it, or a dependency, was skipped after a failure on which it does not depend
	IsWorkLeft  bool     // it was stopped itself although it had work, and has no ignore_failure
	Guards      []GuardResult
	ProcessEnd
	Attempts int
	Duration time.Duration
	Diff     string
	Change   Change
	Messages

	CheckDuration time.Duration // of its Check; Duration is that of acting

	NotPermitted bool      // it failed because settle lacks rights
	Measures     Measures  // summed over its attempts
	Acted        bool      // its Run was called
	Began        bool      // its Run had an effect, also when it failed
	Holds        bool      // as in Effect
	Missing      bool      // creates was missing before it acted
	IsAssumed    bool      // it acts only for a refresh that is due because the state was lost
	IsStillDue   bool      // it has failed, and its guards would still let it run
	IsOutputLost bool      // its redirected standard output has not arrived whole; only settle task sets it
	Settles      bool      // a refresh was due and Check decided not to act: nothing is owed any more
	Owes         bool      // an earlier attempt may have changed something: its subscribers are owed a refresh
	Refreshes    Certainty // whether it refreshes its subscribers
	Pending      bool      // set by a preview: it is going to act, which may change what Check reads downstream
	Stop         error     // why the walk must stop; nil lets it continue
	Remembered
	Findings
	Readings
}

// Findings are the parts of a result that are about objects.
type Findings struct {
	Causes  []Cause
	Leaves  []Outcome     // set by a preview, as in Decision
	Traces  []Trace       // those of Decision, then those of Effect
	Served  []string      // as in Effect
	Keep    string        // as in Decision
	Fails   Certainty     // whether its check expects acting to fail
	Finally func() string // as in Effect

	Reversal  *Reversal // as in Decision
	Reentries []Reentry // the same
	Brief     Brief     // that of Decision, and what a preview adds
	// IsAmended says that the result is told a second time, and only has more notes or warnings.
	IsAmended bool
}

// Remembered is the part of a result that the journal carries from run to run.
type Remembered struct {
	LastState string // passed to the next Check
	LastRun   string // the run that left the previous state, "" when it is unknown
}

// ProcessEnd is how the last process of a resource ended, and its output.
type ProcessEnd struct {
	Exit      *int   // nil when it did not exit by itself
	Signal    string // SIGKILL etc. when a signal ended it
	Output    string
	Truncated bool // the output is not complete
}

// CountsAsFailed reports whether the resource has failed without ignore_failure, or was stopped although it had work. In
// both cases, a later step must not rely on that work.
func (o *Result) CountsAsFailed() bool { return o.Status == Failed && !o.Ignored || o.IsWorkLeft }

// Blocks reports whether the resources that depend on this one are skipped.
func (r *Result) Blocks() bool {
	if r.PassesOn != "" {
		return true
	}
	switch r.Status {
	case Failed:
		return !r.Ignored
	case Skipped, Deferred, Shutdown, Interrupted, NotReached:
		return true
	}
	return false
}

// Change identifies the change that Check has decided on. A saved plan is bound to it.
type Change struct {
	DiffSum  string      // SHA-256 of Decision.Diff in hex, "" without a diff
	InputSum string      // as in Decision
	Shared   *SharedWork // as in Decision
	Optional bool        // as in Decision
}
