package schema

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// entryForm matches a type that is followed by a list of resources.
var entryForm = model.Pattern(`^(?:#.*\n)*- \w+:(?:\s|#.*\n)+(?:- |\[)`)

// FormatExample returns the example of a type as it is written under resources, without the last
// newline. The author may have written only the resources, or the line with the type too.
func FormatExample(t *model.Type) string {
	if entryForm().MatchString(t.Example) {
		return "  " + strings.ReplaceAll(t.Example, "\n", "\n  ")
	}
	return "  - " + t.Name + ":\n      " + strings.ReplaceAll(t.Example, "\n", "\n      ")
}
