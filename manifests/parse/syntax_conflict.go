package parse

import "strings"

// findConflict looks for a merge conflict marker in the text that the YAML parser read before it failed.
func (f *fault) findConflict() finding {
	at := strings.Index("\n"+f.text.All[:f.end], "\n<<<<<<< ")
	if at < 0 {
		return finding{}
	}
	line, _ := f.text.Place(at)
	return finding{line, 1, "a merge has left a conflict: " + Quote(f.lineAt(line)), "resolve it, and delete the lines with the markers"}
}
