package fold

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
)

// Hidden is the placeholder for a property value that a role's summary row omits.
const Hidden = "…"

// ListGiven returns the instance's properties for its summary row. A property may contain a password without being marked
// secret. A value is therefore replaced by Hidden unless every word of it already appears in the output of the instance's
// resources.
func (r *Role) ListGiven(resources []model.ResourceReport) []model.Given {
	disclosed := map[string]bool{"true": true, "false": true}
	for _, n := range r.parts {
		for _, word := range splitWords(strings.Join(listDisclosed(&resources[n]), " ")) {
			disclosed[word] = true
		}
	}
	isNew := func(word string) bool { return !disclosed[word] }
	given := slices.Clone(r.Given)
	for i := range given {
		words := splitWords(given[i].Value)
		isOnlySigns := len(words) == 0 && strings.Trim(given[i].Value, "*[]{}, ") != ""
		if isOnlySigns || slices.ContainsFunc(words, isNew) {
			given[i].Value = Hidden
		}
	}
	return given
}

// escapes matches escaped whitespace, such as \n.
var escapes = model.Pattern(`\\+[nrt]`)

// splitWords splits text into runs of letters and digits, so that a value still matches when a file quotes or escapes it.
func splitWords(text string) []string {
	endsWord := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	return strings.FieldsFunc(escapes().ReplaceAllString(text, " "), endsWord)
}

// listDisclosed returns the strings that a resource's report row reveals. An apply shows no diff, but the content of a new
// world-readable file counts as revealed.
func listDisclosed(o *model.ResourceReport) []string {
	texts := []string{o.ID}
	for _, c := range o.Causes {
		texts = append(texts, c.To)
	}
	if o.Status.IsDue() {
		return append(texts, o.Command, o.Diff)
	}
	if creates(o) && slices.ContainsFunc(o.Causes, isPublicMode) {
		return append(texts, o.Diff)
	}
	return texts
}

func isPublicMode(c model.Cause) bool {
	const readByOthers = 0o004
	mode, err := strconv.ParseUint(c.To, 8, 32)
	return c.Property == "mode" && err == nil && mode&readByOthers != 0
}
