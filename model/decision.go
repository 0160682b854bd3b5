package model

// Decision is the result of a Check: whether the resource has to act, and why.
type Decision struct {
	Act    bool
	Action Action  // the kind of change, as far as it is known
	Reason string  // why it acts, or why it does not
	Causes []Cause // the reason as data; if Reason is "", DescribeCauses turns them into text
	Messages
	Basis
	Details
	Prediction
	LastState string      // for a resource that does not act: like Effect.LastState; "" keeps the previous value
	Traces    []Trace     // what acting will create or change; they are recorded before Run
	Reversal  *Reversal   // nil if acting cannot be undone
	Shared    *SharedWork // nil if no other resource can do a part of its work
	Prospects
	Readings
}

// Basis lists what a Check has read in order to decide.
type Basis struct {
	Read    []string      // the properties that decided; a dependency that acts may change their results
	Unread  []string      // the properties that would have decided, but were not read, as with Ask.SkipGuards
	Guards  []GuardResult // every guard that ran
	Missing bool          // a path in `creates` was missing
}

// Details describe the change that a resource has to make, for reports and saved plans.
type Details struct {
	Diff string // the changes that acting would make, as far as they can be shown
	// ShownDiff replaces Diff in reports, unless it is "". It adds details that the digests of saved plans and holds do
	// not cover.
	ShownDiff string
	Binds     string // the changes that Diff omits; a saved plan compares both
	InputSum  string // keyed digest of the files that acting reads; "" if there are none, or with Ask.Planned.Early
	Brief     Brief  // without the fields that Resource has
	Optional  bool   // if a saved plan found the resource unchanged, this work is left to the next run
	Quiet     bool   // acting refreshes no subscriber
}

// Prediction is what a Check expects to happen if the resource acts.
type Prediction struct {
	Leaves    []Outcome // the state after acting; if it is empty, everything that the resource owns counts as unknown
	Obstacles []error   // why acting would fail now; a plan reports them as warnings
	Lacks     []Object  // the programs that the resource needs and does not find; a plan names them in a note
	MayChange bool      // acting may change nothing, so a plan says may_run
	// Hedged is set if Reason already says how dependencies may change the decision.
	Hedged bool
	// Foreseen is set if dependencies with About.Independent cannot change the decision, as if the resource had
	// About.Independent too.
	Foreseen bool
}

// SharedWork describes a change that overlaps with the changes of other resources, such as two package transactions
// that install the same dependency. The first resource that acts does the common part.
type SharedWork struct {
	Steps []string // the parts of the change; a saved plan allows every step that it showed for any resource
	// For lists the ids of other resources with pending changes that this resource may make too. Their subscribers
	// are then owed a refresh.
	For []string
	// Traces has the Decision.Traces of the resources in For, by id.
	Traces map[string][]Trace
	// Removes lists the objects that the steps remove, such as a package that a new package replaces.
	Removes []Object
	// AlwaysKnown is set if a plan can always list the steps. If a saved plan has no steps, it then showed a different
	// change.
	AlwaysKnown bool
}

// Action is the kind of change that a resource makes or would make.
type Action string

// The actions. NoAction is that of a command about whose effect nothing is known.
const (
	NoAction     Action = ""
	ActionCreate Action = "create"
	ActionChange Action = "change"
	ActionRemove Action = "remove"
	ActionCheck  Action = "check" // of a resource that can never change anything
)

// GuardResult is one guard that was read.
type GuardResult struct {
	Property string `json:"property"` // onlyif or unless
	Command  string `json:"command"`
	Exit     *int   `json:"exit"` // nil when it did not exit by itself
}
