package exec

import (
	"slices"
	"strings"

	inputfiles "github.com/settle-cm/settle/providers/inputs"
)

// Checkouts with one `name` share a state, and their outputs may differ, for example because they contain a path. So a differing
// output counts as damaged only in a directory that has had the outputs of the last success.

// maxCheckouts limits attributeRecord.Checkouts. CI jobs may each have another checkout path.
const maxCheckouts = 16

// sumCheckout returns the digest of the command's working directory. The record has no paths, which may contain secrets.
func (c *command) sumCheckout(dir string) string {
	return sumTexts(c.inputs.Key(false), []string{c.settled(dir)})
}

// isFromOtherCheckout reports whether the outputs of r have been only in other directories. It returns false for a record
// without directories.
func (r attributeRecord) isFromOtherCheckout(checkout string) bool {
	return len(r.Checkouts) > 0 && !slices.Contains(r.Checkouts, checkout)
}

// recordCheckout records that a directory has the outputs of the last success, as after the project has been moved.
func recordCheckout(outputs *inputfiles.Found, checkout string) {
	if strings.Contains(outputs.Record, checkout) { // the usual case needs no decoding
		return
	}
	if r, _ := readRecord(outputs, outputs.Sum); r.isFromOtherCheckout(checkout) {
		r.Checkouts = append(r.Checkouts[max(0, len(r.Checkouts)+1-maxCheckouts):], checkout)
		saveRecord(outputs, r)
	}
}
