package project

import (
	"bytes"
	"slices"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// RecoverHead is like ReadHead, but tolerates syntax errors. It then parses `name`, `renamed_from`, `edition` and `hosts`
// separately, so that an error elsewhere does not hide them.
func RecoverHead(src manifests.Source) Head {
	head := ReadHead(src)
	if !head.isBroken {
		return head
	}
	readKeys := func(keys ...string) Head { return parseHead(src.Path, keepKeys(src.Bytes, keys...)) }
	hasKey := func(key string) bool { return len(bytes.TrimSpace(keepKeys(src.Bytes, key))) > 0 }

	head = readKeys("edition", "hosts") // the edition affects how `hosts` is read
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

// keepNameLine returns only the manifest's `name` line, preceded by blank lines that preserve its line number.
func keepNameLine(text []byte) []byte {
	text = keepKeys(text, "name")
	rest := bytes.TrimLeft(text, "\n")
	line, _, _ := bytes.Cut(rest, []byte("\n"))
	return text[:len(text)-len(rest)+len(line)]
}

var topKey = model.Pattern(`^\x{FEFF}?["']?(\w+)["']?\s*:`)

// keepKeys blanks all lines of a manifest outside the given top-level keys. That removes unrelated syntax errors, and
// preserves line numbers.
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
