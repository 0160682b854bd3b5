package fold

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/settle-cm/settle/model"
)

// Hidden stands for a value that the row of a role leaves out.
const Hidden = "…"

// ListGiven returns the properties for the row of a role. A property may hold a password that its type does not
// call secret. So the row has a value only if the resources of the role disclose each of its words anyway.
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

// escapes are what a file may have for the blanks of a value.
var escapes = model.Pattern(`\\+[nrt]`)

// splitWords returns the runs of letters and digits, so that a value is found in a file that quotes or escapes it.
func splitWords(text string) []string {
	endsWord := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	return strings.FieldsFunc(escapes().ReplaceAllString(text, " "), endsWord)
}

// listDisclosed returns the texts that the row of a resource shows. The row of an apply has no diff, but the content
// of a new file that every user may read counts as disclosed.
func listDisclosed(o *model.ResourceReport) []string {
	texts := []string{o.ID}
	for _, c := range o.Causes {
		texts = append(texts, c.To)
	}
	if isDue(o) {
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
