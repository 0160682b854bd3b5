package model

import "context"

// Effect is the result of a Run.
type Effect struct {
	Began     bool     // a process started or something was replaced, so the machine may have changed
	Again     bool     // after a failure: another attempt may succeed, although nothing began
	Holds     bool     // after a failure: later runs must not try the same change again
	Measures  Measures // values that its type counts
	Unchanged bool     // it succeeded and changed nothing
	Ended     Status   // Deferred, Shutdown or the zero value
	Reason    string   // for Deferred, Shutdown and a success with details
	Exit      *int
	Signal    string
	Output    string
	Truncated bool
	Diff      string
	Appeared  string   // a `creates` path that was missing before, and exists after a failure
	LastState string   // after a success: a short string for its next Check, or ""
	Traces    []Trace  // corrections of Decision.Traces, and additions
	Quiet     bool     // the change refreshes no subscriber
	Served    []string // ids of the resources in SharedWork.For whose objects it has changed
	Unmet     []string // additions to Decision.Unmet
	Messages
	// Finally is called once at the end of the walk, after a success. A result other than "" replaces LastState. It may
	// be nil.
	Finally func() string
	// Undo restores the object that a step of Type.Remove has removed. It is called if the resource that needed the
	// object gone has failed. It may be nil.
	Undo func(context.Context) error
}

// Measures are values that a type counts, by name. A result has the sum over
// the attempts of its resource.
type Measures map[string]float64

// Add adds other measures to these.
func (m *Measures) Add(other Measures) {
	if *m == nil && len(other) > 0 {
		*m = make(Measures, len(other))
	}
	for name, value := range other {
		(*m)[name] += value
	}
}
