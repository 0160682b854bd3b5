package bundle

import "strings"

// QuoteName returns the line of an ignore file for the entry with a name, which has to contain a slash.
func QuoteName(name string) string {
	var line strings.Builder
	for at, r := range name {
		isAtEdge := at == 0 || at == len(name)-1
		switch {
		case r == ' ' && isAtEdge: // a line is trimmed
			line.WriteString("[ ]")
		case strings.ContainsRune(`\*?[]{}`, r), at == 0 && strings.ContainsRune("#!", r):
			line.WriteString(`\` + string(r))
		default:
			line.WriteRune(r)
		}
	}
	return line.String()
}
