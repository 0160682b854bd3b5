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
	// assignment matches a command that sets variables. Its groups have the names, or words of the form NAME=VALUE.
	assignment = model.Pattern(`(?:^|[\n;&|(){'])\s*(?:(?:if|then|else|while|until|do)\s+)*` + // the start of a command
		`(?:(?:export|local|readonly|declare|typeset)\s+(?:-\w+\s+)*)?((?:\w+[+:]?=[^\s;&|]*[ \t]*)*)` +
		`(?:(?:for|select|printf -v)\s+(\w+)|(?:read|getopts|mapfile|readarray)\s([^;&|<\n]*))?`)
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
	isSet := findAssigned(script)
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return isSet[name] })
}

// findAssigned returns the set of the variables that a script sets. An argument such as make's old=1 sets nothing.
func findAssigned(script string) map[string]bool {
	isSet := map[string]bool{}
	for _, match := range assignment().FindAllStringSubmatch(script, -1) {
		for word := range strings.FieldsSeq(strings.Join(match[1:], " ")) {
			name, _, _ := strings.Cut(word, "=")
			isSet[strings.TrimRight(name, "+:")] = true
		}
	}
	return isSet
}
