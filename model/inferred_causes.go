package model

import (
	"slices"
	"strings"
)

// inferredCauses recognizes causes by the reason's text, for a result without Causes, such as a hook's. See also PastReason.
var inferredCauses = map[CauseKind]func(reason string) bool{
	CauseMissing:     func(reason string) bool { return reason == "missing" },
	CauseOff:         func(reason string) bool { return strings.HasPrefix(reason, "skipped (") },
	CauseRefresh:     func(reason string) bool { return strings.HasPrefix(reason, wordRefresh) },
	CauseTimeout:     func(reason string) bool { return strings.Contains(reason, "timed out after ") },
	CauseExit:        func(reason string) bool { return strings.HasPrefix(reason, "exit ") },
	CauseSignal:      func(reason string) bool { return strings.Contains(reason, "killed by ") },
	CauseInterrupted: func(reason string) bool { return strings.HasPrefix(reason, "interrupted by ") },
}

// Has reports whether the result has a cause of the given kind.
func (r *ResourceReport) Has(kind CauseKind) bool {
	if recognise, ok := inferredCauses[kind]; ok && len(r.Causes) == 0 {
		return recognise(r.Reason)
	}
	return HasCause(r.Causes, kind)
}

// Searched returns the directories that were searched for a missing program, or "" for other failures.
func (r *ResourceReport) Searched() string {
	if at := slices.IndexFunc(r.Causes, func(c Cause) bool { return c.Kind == CauseNotFound }); at >= 0 {
		return r.Causes[at].From
	}
	if _, rest, ok := strings.Cut(r.Reason, " not found in /"); ok && len(r.Causes) == 0 {
		return "/" + rest
	}
	return ""
}

func (r *ResourceReport) retellByWords() string {
	reason := r.Reason
	if r.Status == Changed {
		reason = PastReason(r.Type, reason)
	}
	if rest, ok := strings.CutPrefix(reason, "creates /"); ok {
		return "/" + rest
	}
	return reason
}
