package exit

import (
	"errors"
	"slices"
)

// OfHost returns the exit code that a host has reported, and Failed for one that an apply or a
// plan does not have: a signal on a host is a failure of that host.
func OfHost(code int) int {
	if slices.Contains([]int{OK, Pending, Usage, Invalid, Unreadable, Stale, Bug, Unwritten, Later, Denied}, code) {
		return code
	}
	return Failed
}

// OfHosts returns how a run over ssh has ended: as failed if a host has failed, else as one to
// repeat if a host was not reached, else as the run of several manifests on one machine. Later
// never hides an error that another try would not cure.
func OfHosts(codes []int, unreached bool) Ending {
	code := OK
	errs := slices.DeleteFunc(slices.Clone(codes), func(c int) bool { return c == OK || c == Pending || c == Later })
	switch {
	case slices.Contains(codes, Failed), unreached && len(errs) > 0:
		code = Failed
	case slices.Contains(codes, Bug):
		code = Bug
	case len(errs) > 0:
		code = slices.Min(errs)
	case slices.Contains(codes, Later):
		code = Later
	case slices.Contains(codes, Pending):
		code = Pending
	}
	return Ending{Refused: &Refusal{Code: code, Err: errors.New("the reports of the hosts say why")}}
}
