package budget

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

const maxCombinations = 10_000_000

var (
	// literalParts matches the parts of a glob in which braces and commas are not syntax: an escape, or a character class.
	literalParts = model.Pattern(`(?s)\\.|\[(\\.|[^\]\\])*\]`)
	singleGroup  = model.Pattern(`^[^{}]*\{[^{}]*\}[^{}]*$`)
)

// CheckBraces returns a *model.AdviceError if the brace groups of a glob have too many combinations to search the disk
// for each. A group that is alone in a file or directory name does not count, because the search tries it only in
// directories that exist.
func CheckBraces(glob string) error {
	if strings.Count(glob, "{") < 2 {
		return nil
	}
	names := strings.Split(literalParts().ReplaceAllString(glob, "?"), "/")
	if countCombinations(strings.Join(slices.DeleteFunc(names, singleGroup().MatchString), "/")) <= maxCombinations {
		return nil
	}
	return model.NewAdvice("the brace groups of a pattern have more than 10,000,000 combinations",
		"replace some groups with *, or with a class such as [ab]")
}

// countCombinations returns the number of globs that expanding all braces gives, but at most maxCombinations+1.
func countCombinations(glob string) int64 {
	type group struct{ earlier, current int64 } // the combinations of its finished alternatives, and of the current alternative
	open := []group{{current: 1}}
	for _, c := range glob {
		switch last := len(open) - 1; {
		case c == '{':
			open = append(open, group{current: 1})
		case c == ',' && last > 0:
			open[last] = group{min(open[last].earlier+open[last].current, maxCombinations), 1}
		case c == '}' && last > 0:
			outer := &open[last-1]
			outer.current = min(outer.current*(open[last].earlier+open[last].current), maxCombinations+1)
			open = open[:last]
		}
	}
	return open[0].current
}
