package parse

import (
	"fmt"
	"strconv"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
)

// edition is the only value of a manifest's key `edition`. The key is optional, and selects no rule.
const edition = 3

// CheckEdition reports whether a manifest, an included file or a type.yaml has `edition: 3`, or lacks the key. Otherwise it
// reports an error and sets f.Root to nil, because the other keys would only cause misleading errors.
func (f *File) CheckEdition(sink *entry.Sink) bool {
	if Lookup(f.Root, "ccm") != nil { // there, `edition` is reported as an unknown key
		return true
	}
	n := Lookup(f.Root, "edition")
	if n == nil {
		return true
	}
	switch written, err := strconv.Atoi(n.Value); {
	case n.Kind != yaml.ScalarNode || err != nil || written < 1:
		f.Refuse(sink, n, "edition: want 3, got "+Describe(n), "remove the key, or write edition: 3")
	case written > edition:
		f.Refuse(sink, n, fmt.Sprintf("this settle knows no edition after %d, and the file has edition %d", edition, written), "upgrade settle")
	case written < edition:
		f.Refuse(sink, n, fmt.Sprintf("edition %d is not supported after settle 0.11", written),
			"delete the key, and read the plan before you apply; see settle help upgrading")
	default:
		return true
	}
	f.Root = nil
	return false
}
