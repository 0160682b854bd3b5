package model

// Off describes why a resource is disabled. Copies of a Resource share it, so replace the pointer to change it.
type Off struct {
	Reason string   // for reports
	Cause  OffCause // the same as data
	Claims []Claim  // what Objects.Claims would be, as far as the type can tell; nil for `on_request`
}

// OffReason returns why r is disabled, or "" if r is enabled.
func (r *Resource) OffReason() string {
	if r.Off == nil {
		return ""
	}
	return r.Off.Reason
}

// OffCause returns the condition that disabled r, or the zero value if r is enabled.
func (r *Resource) OffCause() OffCause {
	if r.Off == nil {
		return OffCause{}
	}
	return r.Off.Cause
}

// OffClaims returns Off.Claims, or nil if r is enabled.
func (r *Resource) OffClaims() []Claim {
	if r.Off == nil {
		return nil
	}
	return r.Off.Claims
}

// OffCause is the condition that disabled a resource. It may be set on the resource, its include or its role instance.
// Conditions with the same text give equal values.
type OffCause struct {
	Property  string // `when`, `control.if`, `control.unless`, `on_request` or OffForValue
	Condition string // the source text, with white space collapsed
	// NamesEnv is set if the condition refers to the environment in any way. Pruning.Settings lists only the variables
	// that `when` reads by name.
	NamesEnv bool
	// IsUndecided is set if the condition counts as false only because a value is unknown.
	IsUndecided bool
}
