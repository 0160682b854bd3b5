package disk

import "strings"

// Entry is the path and kind of a file, directory or symlink that may not exist yet. The two determine its SELinux label.
type Entry struct {
	Path string
	Kind Kind
}

// Labelling selects the SELinux label of a file. With the zero value, a replaced file keeps its label. A new file gets the
// type that the policy specifies, unless its directory was labelled by hand; then it inherits the directory's type.
type Labelling struct {
	Former string // a complete previous label to restore; applied even if SELinux is off
	Type   string // overrides the type field of any other label
	// ByPolicy gives a new file the policy's type even in a directory that was labelled by hand. Failing to set that type
	// is then an error.
	ByPolicy bool
}

// TypeOf returns the type in a label, which is user:role:type:level.
func TypeOf(label string) string {
	if parts := strings.Split(label, ":"); len(parts) > 2 {
		return parts[2]
	}
	return ""
}
