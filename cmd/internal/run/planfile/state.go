package planfile

import "github.com/settle-cm/settle/cmd/internal/exit"

// RefuseOtherState refuses the plan in a file because it was made with another key than that of
// the state directory. None of its sums can be compared then.
func RefuseOtherState(file, planned, now string) *exit.Refusal {
	cause := "it was made with the state directory " + planned + ", and this run has " + now
	if planned == now {
		cause = "it was made with another state in " + now + ": on another machine, or before that directory was lost"
	}
	return exit.Refuse(exit.Stale, "the plan %s no longer holds: %s; plan and apply need the same state directory", file, cause)
}
