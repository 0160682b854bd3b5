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
	disclosed := []string{"true false"}
	for _, n := range r.parts {
		disclosed = append(disclosed, listDisclosed(&resources[n])...)
	}
	text := strings.Join(disclosed, "\n")
	isNew := func(word string) bool { return !strings.Contains(text, word) }
	given := slices.Clone(r.Given)
	for i := range given {
		if slices.ContainsFunc(strings.FieldsFunc(given[i].Value, endsWord), isNew) {
			given[i].Value = Hidden
		}
	}
	return given
}

// endsWord lets a value be found in a file that quotes or escapes it.
func endsWord(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }

// listDisclosed returns the texts that the row of a resource shows. The row of an apply has no diff, but a file
// that every user may read holds no secret.
func listDisclosed(o *model.ResourceReport) []string {
	texts := []string{o.ID}
	for _, c := range o.Causes {
		texts = append(texts, c.To)
	}
	if isDue(o) {
		return append(texts, o.Command, o.Diff)
	}
	if slices.ContainsFunc(o.Causes, isPublicMode) {
		return append(texts, o.Diff)
	}
	return texts
}

func isPublicMode(c model.Cause) bool {
	const readByOthers = 0o004
	mode, err := strconv.ParseUint(c.To, 8, 32)
	return c.Property == "mode" && err == nil && mode&readByOthers != 0
}
