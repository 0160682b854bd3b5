package model

import "strings"

// CheckUnmet begins the id of the failed check for an unmet difference: a difference between the manifest and the
// machine that settle has found and cannot repair. The id of the resource follows. The run adds these checks after its
// health checks, so they cause no skip, rollback or hold.
const CheckUnmet = CheckPrefix + "settle/unmet/"

// IsUnmet reports whether the check stands for an unmet difference.
func (c *CheckReport) IsUnmet() bool { return strings.HasPrefix(c.ID, CheckUnmet) }

// CountUnmet returns the number of failed checks that stand for an unmet difference.
func (r *Report) CountUnmet() (n int) {
	for i := range r.Checks {
		if r.Checks[i].IsUnmet() {
			n++
		}
	}
	return n
}

// IsOnlyUnmet reports whether unmet differences are the only reason for exit code 1. Such a run has applied everything
// else, so it does not stop a rollout.
func (r *Report) IsOnlyUnmet() bool {
	unmet, count := r.CountUnmet(), &r.Summary.Count
	isWhole := count[Failed]+count[Interrupted]+count[NotReached]+count[Deferred] == 0 && r.Error == ""
	isKept := r.Undo == nil && r.Held == nil
	hasNoOtherCheck := unmet > 0 && unmet == r.CountFailedChecks()
	return r.ExitCode == 1 && hasNoOtherCheck && (isWhole && isKept)
}
