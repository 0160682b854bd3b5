package model

// AwaitedError is returned by a Check in a plan when the object that the resource changes does
// not exist, and an earlier resource may create it. The Decision beside the error says what the
// resource will do then.
type AwaitedError struct{ Object }

// Error names the object.
func (e AwaitedError) Error() string { return e.Name + " does not exist yet" }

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
