package exit

import (
	"errors"
	"slices"
)

// OfHost returns the exit code that a host reported. Any code that plan and apply do not use, such as that of a signal on
// the host, becomes Failed.
func OfHost(code int) int {
	if slices.Contains([]int{OK, Pending, Usage, Invalid, Unreadable, Stale, Bug, Unwritten, Later, Denied}, code) {
		return code
	}
	return Failed
}

// OfHosts combines the exit codes of all hosts in a run over ssh. The precedence is Failed, Bug, the lowest other error
// code, Later, Pending, OK. An unreachable host together with any error gives Failed. So Later (try again) never hides an
// error that a retry would not fix.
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
