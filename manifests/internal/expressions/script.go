package expressions

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	// scriptToken matches an escaped character, a comment, a quoted string or ${NAME}.
	scriptToken = model.Pattern(`(?s)\\.|(?:^|\s)#[^\n]*|'[^']*'|"(?:\\.|[^"\\])*"|\$\{\w+\}`)
	// bracedVariable matches an escaped character or ${NAME}.
	bracedVariable = model.Pattern(`\\.|\$\{(\w+)\}`)
	// assignment matches the ways in which a script sets variables. One group has their names.
	assignment = model.Pattern(`(?:^|[\s;&|({'"])(\w+)[+:]?=|\b(?:for|select|printf -v)\s+(\w+)|\b(?:read|getopts|mapfile|readarray)\s([^;&|<\n]*)`)
)

// FindUnsetInScript returns the declared variables that a shell script reads as ${NAME}, and does not set. If isQuoted is
// set, the script is an argument of sh -c, so single quotes do not prevent the expansion.
func (n Names) FindUnsetInScript(script string, isQuoted bool) (names []string) {
	for _, token := range scriptToken().FindAllString(script, -1) {
		isExpanded := strings.ContainsAny(token[:1], `$"`) || isQuoted && token[0] == '\''
		for _, match := range bracedVariable().FindAllStringSubmatch(token, -1) {
			if isExpanded && n.IsDeclared(match[1]) {
				names = append(names, match[1])
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	isSet := map[string]bool{}
	for _, match := range assignment().FindAllStringSubmatch(script, -1) {
		for name := range strings.FieldsSeq(match[1] + match[2] + match[3]) {
			isSet[name] = true
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return isSet[name] })
}
