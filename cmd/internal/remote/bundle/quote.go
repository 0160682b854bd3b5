package bundle

import "strings"

// QuoteName escapes name for use as a line in an ignore file. name must contain a slash.
func QuoteName(name string) string {
	var line strings.Builder
	for at, r := range name {
		isAtEdge := at == 0 || at == len(name)-1
		switch {
		case r == ' ' && isAtEdge: // ReadPatterns trims each line
			line.WriteString("[ ]")
		case strings.ContainsRune(`\*?[]{}`, r), at == 0 && strings.ContainsRune("#!", r):
			line.WriteString(`\` + string(r))
		default:
			line.WriteRune(r)
		}
	}
	return line.String()
}
