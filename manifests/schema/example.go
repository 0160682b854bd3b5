package schema

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// entryForm matches an example that starts with "- TYPE:" and a list of resources.
var entryForm = model.Pattern(`^(?:#.*\n)*- \w+:(?:\s|#.*\n)+(?:- |\[)`)

// FormatExample returns t.Example indented for use under `resources`, without a final newline. It adds the "- TYPE:" line
// if the example lacks it.
func FormatExample(t *model.Type) string {
	if entryForm().MatchString(t.Example) {
		return "  " + strings.ReplaceAll(t.Example, "\n", "\n  ")
	}
	return "  - " + t.Name + ":\n      " + strings.ReplaceAll(t.Example, "\n", "\n      ")
}
