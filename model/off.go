package model

// OffCause is the condition that disabled a resource. It may be set on the resource, its include or its role instance.
// Conditions with the same text give equal values.
type OffCause struct {
	Property  string // `when`, `control.if`, `control.unless` or `on_request`
	Condition string // the source text, with white space collapsed
	// NamesEnv is set if the condition refers to the environment in any way. Resource.Settings lists only the variables
	// that `when` reads by name.
	NamesEnv bool
	// IsUndecided is set if the condition counts as false only because a value is unknown.
	IsUndecided bool
}
