package model

import "strings"

// oldCauses recognises causes in the reasons of reports that were stored before results had any.
var oldCauses = map[CauseKind]func(reason string) bool{
	CauseOff:     func(reason string) bool { return strings.HasPrefix(reason, "skipped (") },
	CauseRefresh: func(reason string) bool { return strings.HasPrefix(reason, "refresh ") },
	CauseTimeout: func(reason string) bool { return strings.Contains(reason, "timed out after ") },
	CauseExit:    func(reason string) bool { return strings.HasPrefix(reason, "exit ") },
	CauseSignal:  func(reason string) bool { return strings.HasPrefix(reason, "killed by ") },
}

// Has reports whether the resource has a cause of a kind.
func (r *ResourceReport) Has(kind CauseKind) bool {
	if recognise, ok := oldCauses[kind]; ok && len(r.Causes) == 0 {
		return recognise(r.Reason)
	}
	return HasCause(r.Causes, kind)
}
