package expressions

import (
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

var (
	// callOfFiles matches a ${…} that calls files with a wildcard. Gradle's function of that name takes none.
	callOfFiles = model.Pattern(`\$+\{(?:[^{}]*[^\w.{}])?files\(["'][^"']*\*`)
	// stemOfOtherTool matches the calls with which make, Task or Python remove the directory or the ending of a path.
	stemOfOtherTool = model.Pattern(`\b(?:stem|splitext|patsubst|notdir|base|ext)\(|\bbasename\([^()]*,`)
)

// FindUnevaluatedFilesCall returns the offset of the first ${…} that calls files() but is left unevaluated, or -1.
func FindUnevaluatedFilesCall(text string) (int, model.Advice) {
	if !strings.Contains(text, "files(") {
		return -1, model.Advice{}
	}
	for _, m := range callOfFiles().FindAllStringIndex(text, -1) {
		if text[m[0]+1] != '$' && value.ScanOperands(text[m[0]:]) == nil {
			return m[0], model.Advice{
				Message:    "${…files(…)…} stays as it is, because files works only if the expression is the whole value of for_each",
				Suggestion: "call it there, and join several lists with concat; under inputs or in shell text, write only the pattern",
			}
		}
	}
	return -1, model.Advice{}
}

// SuggestStem returns a suggestion if invalid code seems meant to remove the ending of a file name, or "".
func SuggestStem(code string) string {
	if !stemOfOtherTool().MatchString(code) {
		return ""
	}
	return `for a file's name without its ending, write trimSuffix(basename(PATH), ".c")`
}
