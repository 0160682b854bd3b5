package model

import "strings"

// pastPhrases maps the phrases in which checks describe the machine to the past tense. Each
// ends a part of a reason, so that the same words inside a path stay as they are.
var pastPhrases = map[string]string{
	"missing": "was missing", ": missing": ": was missing", " is missing": " was missing", " are missing": " were missing",
	" is there": " was there", " differs": " differed",
}

var presentPhrase = Pattern(`(^missing|: missing| is missing| are missing| is there| differs)($|[,;] | \()`)

// PastReason returns the reason of a changed resource in the past tense, for a report without
// causes. With them, see ResourceReport.Retell.
func PastReason(resourceType, reason string) string {
	switch {
	case reason == "" || strings.HasPrefix(reason, "refresh"):
		return reason
	case resourceType == "service": // its reasons are states in the words of the service manager
		return describeFormerState(reason)
	}
	reason, _, _ = strings.Cut(reason, wordsRunsAgain) // the advice comes too late
	return presentPhrase().ReplaceAllStringFunc(reason, func(match string) string {
		m := presentPhrase().FindStringSubmatch(match)
		return pastPhrases[m[1]] + m[2]
	})
}
