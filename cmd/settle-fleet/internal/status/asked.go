package status

import (
	"slices"
	"time"
)

// The operations that an operator may ask for. There is no operation that carries a
// command, a path or a value: a machine applies its signed release, only sooner.
const (
	OpRun  = "run"
	OpPlan = "plan"
	OpPing = "ping" // only the answer
)

// Request asks machines to act now.
type Request struct {
	ID       string `json:"id"`
	Op       string `json:"op"`
	Selector string `json:"selector"`
	Spread   string `json:"spread,omitempty"` // over which time the machines begin
	// Name and Version are of a published release that OpPlan plans before it is in force.
	// A machine accepts it as it would to take it up, so a request cannot bring it anything
	// that was not signed for it.
	Name    string `json:"name,omitempty"`
	Version int64  `json:"version,omitempty"`
	Guards  bool   `json:"guards,omitempty"` // also run the guards, which are commands of that release

	Again     bool `json:"again,omitempty"`      // run although a run has just ended
	LiftHold  bool `json:"lift_hold,omitempty"`  // repeat what settle has undone; a person asks for that, and no rollout
	DiffBytes int  `json:"diff_bytes,omitempty"` // room for the diffs of a plan in the status of one machine
}

// The states of an answer.
const (
	Accepted = "accepted"
	Busy     = "busy"   // a round is going on
	Recent   = "recent" // a run succeeded a moment ago; it is not repeated
)

// Answer is the immediate reply of a machine to a request.
type Answer struct {
	Machine string    `json:"machine"`
	State   string    `json:"state"`
	Since   time.Time `json:"since,omitzero"` // of the round that goes on, or the end of the recent one
	Exit    int       `json:"exit_code"`      // of the recent one
}

// Asked is the end of the last request. It stands in the status, because the right to
// answer lasts two minutes and a run may take longer.
type Asked struct {
	ID    string          `json:"id"`
	Op    string          `json:"op"`
	Exit  int             `json:"exit_code"`
	Plans map[string]Plan `json:"plans,omitempty"` // by release name, of OpPlan
}

// Plan lists the changes that a release would make on one machine.
type Plan struct {
	Version int64          `json:"version"`
	Exit    int            `json:"exit_code"`
	Why     string         `json:"why,omitempty"`     // it could not be planned
	Kinds   map[string]int `json:"kinds,omitempty"`   // resources by kind of change
	Changes []Change       `json:"changes,omitempty"` // as many as fit into a status
	More    int            `json:"more,omitempty"`    // changes that did not fit
}

// Change is a resource that would act. Equal changes of two machines are equal values, so
// that they can be counted.
type Change struct {
	ID     string `json:"id"`
	Kind   string `json:"kind"` // create, change, remove, run, refresh, may run or failed
	Reason string `json:"reason"`

	Diff []string `json:"diff,omitempty"` // its lines; only in the status that ends the request
}

// String returns the change as a line of a sum.
func (c Change) String() string { return c.ID + " " + c.Kind + ": " + c.Reason }

// MaxDiffBytes bounds the room for diffs that a request can ask for.
const MaxDiffBytes = 64 << 10

// WithoutDiffs returns the end of a request without its diffs, nil for nil.
func (a *Asked) WithoutDiffs() *Asked {
	if a == nil {
		return nil
	}
	short := *a
	short.Plans = map[string]Plan{}
	for name, plan := range a.Plans {
		plan.Changes = slices.Clone(plan.Changes)
		for i := range plan.Changes {
			plan.Changes[i].Diff = nil
		}
		short.Plans[name] = plan
	}
	return &short
}
