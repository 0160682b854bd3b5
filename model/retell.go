package model

import (
	"slices"
	"strings"
)

// Retell returns the reason as people read it beside the status. A check words its reason before
// the change, and "missing" beside "created" would read as the present state. The causes say which
// phrases the reason has; one that a type words in its own way stays as it is.
func (r *ResourceReport) Retell() string {
	reason := r.Reason
	if HasCause(r.Causes, CauseSameOutcome) {
		reason = strings.TrimSuffix(reason, wordsFirst)
	}
	switch {
	case r.Status == Failed || r.Status == Interrupted:
	case r.Status == WouldRefresh: // the status has the verb, and nothing is refreshed yet
		reason = strings.TrimPrefix(strings.TrimPrefix(reason, wordRefreshed), wordRefresh)
	case len(r.Causes) == 0:
		reason = r.retellByWords()
	default:
		if r.Status == Changed {
			reason = r.tellPast()
		}
		if r.Causes[0].Property == "creates" { // people read the property as a verb
			reason = strings.TrimPrefix(reason, "creates ")
		}
	}
	if r.OutsideSince != "" {
		const origin = "(" + ChangedOutside
		reason = strings.ReplaceAll(reason, origin, origin+" since run "+r.OutsideSince)
	}
	return reason
}

// joinPhrases joins the phrases of a reason that are not empty.
func joinPhrases(phrases ...string) string {
	return strings.Join(slices.DeleteFunc(phrases, func(p string) bool { return p == "" }), "; ")
}

func (r *ResourceReport) tellPast() string {
	if r.Causes[0].Object.Kind == ObjectUnit {
		return r.tellFormerState()
	}
	reason := r.Reason
	if r.Has(CauseUnfinished) {
		reason, _, _ = strings.Cut(reason, wordsRunsAgain) // the advice comes too late
	}
	var paths []string
	for _, c := range r.Causes {
		if c.Kind == CauseMissing && c.Property == "creates" {
			paths = append(paths, c.Object.Name)
			continue
		}
		reason = replacePhrase(reason, c.describe(present), c.describe(past))
		reason = replacePhrase(reason, c.describePath(present), c.describePath(past))
	}
	return replacePhrase(reason, describeCreates(paths, present), describeCreates(paths, past))
}

// tellFormerState is tellPast for a service, whose reasons are states in the words of its manager.
func (r *ResourceReport) tellFormerState() string {
	for _, c := range r.Causes {
		if c.Kind == CauseRemoved || c.Kind == CauseRefresh && (c.To != "" || r.Action == ActionCreate) {
			return r.Reason
		}
	}
	return describeFormerState(r.Reason)
}

func describeFormerState(state string) string { return "before: " + strings.TrimPrefix(state, "is ") }

// replacePhrase replaces the first phrase of a reason that is equal to was. The same words
// inside a path stay as they are.
func replacePhrase(reason, was, now string) string {
	if was == now {
		return reason
	}
	const end = "; "
	text := end + reason + end
	for _, before := range []string{end, ", ", ": "} {
		for _, after := range []string{end, ", ", " ("} {
			if head, tail, ok := strings.Cut(text, before+was+after); ok {
				text = head + before + now + after + tail
				return text[len(end) : len(text)-len(end)]
			}
		}
	}
	return reason
}
