package project

import (
	"bytes"
	"slices"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// RecoverHead is ReadHead for a command that works while a manifest is broken. After a syntax error, it finds the
// names, the edition and the hosts line by line, unless the error is under that key.
func RecoverHead(src manifests.Source) Head {
	head := ReadHead(src)
	if !head.isBroken {
		return head
	}
	readKeys := func(keys ...string) Head { return parseHead(src.Path, keepKeys(src.Bytes, keys...)) }
	hasKey := func(key string) bool { return len(bytes.TrimSpace(keepKeys(src.Bytes, key))) > 0 }

	head = readKeys("edition", "hosts") // the edition says how to read the hosts
	if !head.HasHosts {
		head = readKeys("edition")
		head.HasBrokenHosts = hasKey("hosts")
	}
	named := readKeys("name")
	head.HasName = hasKey("name")
	head.Name = named.Name
	head.PlainName = named.PlainName
	renamed := readKeys("renamed_from")
	head.FormerName = renamed.FormerName
	head.PlainFormerName = renamed.PlainFormerName
	return head
}

// keepNameLine returns the text of a manifest up to the end of the line with the key name. The lines before it become empty.
func keepNameLine(text []byte) []byte {
	text = keepKeys(text, "name")
	rest := bytes.TrimLeft(text, "\n")
	line, _, _ := bytes.Cut(rest, []byte("\n"))
	return text[:len(text)-len(rest)+len(line)]
}

var topKey = model.Pattern(`^\x{FEFF}?["']?(\w+)["']?\s*:`)

// keepKeys returns the text of a manifest with only some of its top-level keys. The other lines become empty, so that
// a mistake in their syntax does not hide these keys, and places stay right.
func keepKeys(text []byte, keys ...string) (kept []byte) {
	isKept := false
	for line := range bytes.Lines(text) {
		if match := topKey().FindSubmatch(line); match != nil {
			isKept = slices.Contains(keys, string(match[1]))
		}
		if !isKept {
			line = []byte("\n")
		}
		kept = append(kept, line...)
	}
	return kept
}
