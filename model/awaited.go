package model

import "path"

// AwaitedError is returned by a Check in a plan when the object that the resource changes does
// not exist, and an earlier resource may create it. The Decision beside the error says what the
// resource will do then.
type AwaitedError struct{ Object }

// Error names the object.
func (e AwaitedError) Error() string { return e.Name + " does not exist yet" }

// UnreadyError wraps the error of a Check that an earlier package, service or command of the run
// may end, also without an edge to it. While such a resource is due, a plan says may_run.
type UnreadyError struct {
	Err       error
	Words     string // what a plan that says may_run shows of Err; "" for all of it
	NeedsEdge bool   // the plan fails all the same, and suggests require
	AnyEdge   bool   // each due resource upstream may end it, also one whose change can be foreseen
}

// Error returns the text of the wrapped error.
func (e UnreadyError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e UnreadyError) Unwrap() error { return e.Err }

// WaitError wraps refusals that end when objects exist. A plan says may_run only if earlier resources
// may create an object for each refusal. Further objects are alternatives.
type WaitError struct {
	Err      error
	Objects  []Object
	Refusals int
}

// Error returns the text of the wrapped error.
func (e WaitError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e WaitError) Unwrap() error { return e.Err }

// NameProgram returns the program that an object is likely to bring: that of a package's name, or a
// file in a directory of programs. It returns "" for other objects.
func (o Object) NameProgram() string {
	switch dir := path.Base(path.Dir(o.Name)); {
	case o.Kind == ObjectPackage:
		return o.Name
	case o.Kind == ObjectPath && (dir == "bin" || dir == "sbin"):
		return path.Base(o.Name)
	}
	return ""
}

// Guarded is the Spec of a resource that is no command, and has onlyif or unless.
type Guarded interface {
	// Unguarded returns the resource as it acts when its guards let it.
	Unguarded() Spec
}

// wordsFirst ends the reason of a resource with CauseSameOutcome.
const wordsFirst = ", which may do it first"

// DescribeFollower returns the reason of a resource whose work an earlier resource may do first.
func DescribeFollower(reason, earlier string) string {
	return joinPhrases(reason, "after "+earlier+wordsFirst)
}

// IsCertain reports whether a resource of a plan will be as declared after the apply. It may
// still have the status MayRun, because an earlier resource may do the work.
func (r *ResourceReport) IsCertain() bool {
	return r.Status == WouldRun || r.Status == MayRun && HasCause(r.Causes, CauseSameOutcome)
}
