package disk

import "strings"

// Entry is the path and the kind of an entry that may not exist yet. They decide its SELinux label.
type Entry struct {
	Path string
	Kind Kind
}

// Labelling says which SELinux label an entry gets. With the zero value, a replaced entry keeps its label.
// A new entry gets the type of the policy, but inherits below a directory that was labelled by hand.
type Labelling struct {
	Former string // a whole label that the entry has had; it is also set where SELinux is off
	Type   string // wins over the type of every other label
	// ByPolicy gives a new entry the type of the policy also below a directory that was labelled by hand,
	// and makes it an error when that fails.
	ByPolicy bool
}

// TypeOf returns the type in a label, which is user:role:type:level.
func TypeOf(label string) string {
	if parts := strings.Split(label, ":"); len(parts) > 2 {
		return parts[2]
	}
	return ""
}
