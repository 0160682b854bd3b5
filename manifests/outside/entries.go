package outside

import "strings"

// Entry is a string inside a variable's map that looks up files, directly or through other variables.
type Entry struct {
	Path  []string // the variable's name, followed by the map keys that lead to the string
	Files []string // absolute paths
}

// JoinPath returns the form of an Entry.Path that Inputs.WithheldEntries contains.
func JoinPath(path []string) string { return strings.Join(path, "\x00") }
