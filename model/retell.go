package model

import (
	"slices"
	"strings"
)

// Retell rewords the reason to fit the resource's status. Check writes the reason before the change, so "missing" next to
// "created" becomes "was missing". Only the phrases that correspond to Causes are rewritten. A type's custom wording is
// kept.
func (r *ResourceReport) Retell() string {
	reason := r.Reason
	if HasCause(r.Causes, CauseSameOutcome) {
		reason = strings.TrimSuffix(reason, wordsFirst)
	}
	switch {
	case r.Status == Failed || r.Status == Interrupted:
	case r.Status == WouldRefresh: // the status already has the verb
		reason = strings.TrimPrefix(strings.TrimPrefix(reason, wordRefreshed), wordRefresh)
	case len(r.Causes) == 0:
		reason = r.retellByWords()
	default:
		if r.Status == Changed {
			reason = r.tellPast()
		}
		if r.Causes[0].Property == "creates" { // "creates" would be misread as a verb
			reason = strings.TrimPrefix(reason, "creates ")
		}
	}
	if r.OutsideSince != "" {
		const origin = "(" + ChangedOutside
		reason = strings.ReplaceAll(reason, origin, origin+" since run "+r.OutsideSince)
	}
	return reason
}

// joinPhrases joins the non-empty phrases with semicolons.
func joinPhrases(phrases ...string) string {
	return strings.Join(slices.DeleteFunc(phrases, func(p string) bool { return p == "" }), "; ")
}

func (r *ResourceReport) tellPast() string {
	if r.Causes[0].Object.Kind == ObjectUnit {
		return r.tellFormerState()
	}
	reason := r.Reason
	if r.Has(CauseUnfinished) {
		reason, _, _ = strings.Cut(reason, wordsRunsAgain) // this advice is obsolete after the change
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

// tellFormerState is tellPast for a service, whose reason is a state as reported by the service manager.
func (r *ResourceReport) tellFormerState() string {
	for _, c := range r.Causes {
		if c.Kind == CauseRemoved || c.Kind == CauseRefresh && (c.To != "" || r.Action == ActionCreate) {
			return r.Reason
		}
	}
	return describeFormerState(r.Reason)
}

func describeFormerState(state string) string { return "before: " + strings.TrimPrefix(state, "is ") }

// replacePhrase replaces the first whole phrase in reason that equals was. The same words inside a path are not replaced.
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
