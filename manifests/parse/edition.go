package parse

import (
	"fmt"
	"strconv"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
)

// edition is the only value of a manifest's key `edition`. The key is optional, and selects no rule.
const edition = 3

// CheckEdition reports whether a manifest or an included file has `edition: 3`, or lacks the key. Otherwise it reports an
// error and sets f.Root to nil, because the other keys would only cause misleading errors.
func (f *File) CheckEdition(sink *entry.Sink) bool {
	if Lookup(f.Root, "ccm") != nil { // there, `edition` is reported as an unknown key
		return true
	}
	return f.checkEditionFrom(edition, sink)
}

// CheckTypeEdition is like CheckEdition for a type.yaml. It also accepts `edition: 2`, because settle 0.11 read such a type
// by the rules of the manifest.
func (f *File) CheckTypeEdition(sink *entry.Sink) bool { return f.checkEditionFrom(2, sink) }

func (f *File) checkEditionFrom(oldest int, sink *entry.Sink) bool {
	n := Lookup(f.Root, "edition")
	if n == nil {
		return true
	}
	switch written, err := strconv.Atoi(n.Value); {
	case n.Kind != yaml.ScalarNode || err != nil || written < 1:
		f.Refuse(sink, n, "edition: want 3, got "+Describe(n), "remove the key, or write edition: 3")
	case written > edition:
		f.Refuse(sink, n, fmt.Sprintf("this settle knows no edition after %d, and the file has edition %d", edition, written), "upgrade settle")
	case written < oldest:
		f.Refuse(sink, n, fmt.Sprintf("edition %d is not supported after settle 0.11", written),
			"delete the key, and read the plan before you apply; see settle help upgrading")
	default:
		return true
	}
	f.Root = nil
	return false
}
