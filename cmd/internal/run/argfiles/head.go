package argfiles

import (
	"bytes"
	"slices"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

var topKey = model.Pattern(`^\x{FEFF}?["']?(\w+)["']?\s*:`)

// KeepKeys returns the text of a manifest with only some of its top-level keys. The other lines become empty, so that
// a mistake in their syntax does not hide these keys, and places stay right.
func KeepKeys(text []byte, keys ...string) (kept []byte) {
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

// ReadPlainName returns the name of a manifest, whose other keys may be broken. The name is "" when it has an
// expression or a mistake. hasKey reports whether the manifest has a line with the key at all.
func ReadPlainName(text []byte) (name string, hasKey bool) {
	text = bytes.TrimSpace(KeepKeys(text, "name"))
	line, _, _ := bytes.Cut(text, []byte("\n"))
	if len(text) == 0 || bytes.ContainsAny(line, "${") {
		return "", len(text) > 0
	}
	if m, _ := manifests.Identify(manifests.Source{Bytes: text}); m != nil {
		return m.Name, true
	}
	return "", true
}

// ReadPlainFormerName returns the key renamed_from of a manifest, whose other keys may be broken. It is "" with an expression or a mistake.
func ReadPlainFormerName(text []byte) string {
	if !bytes.Contains(text, []byte("renamed_from")) {
		return ""
	}
	name, _ := ReadPlainName(bytes.Replace(KeepKeys(text, "renamed_from"), []byte("renamed_from"), []byte("name"), 1))
	return name
}
