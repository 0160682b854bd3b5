package proc

import (
	"bytes"
	"strings"

	"github.com/settle-cm/settle/model"
)

// releaser makes the redactors pass on output that has to appear at once. A redactor holds back a character that may begin a
// secret, and the control sequences after it. A typed letter would then appear only with the next letter, and a program that
// has queried the terminal would wait forever. A null byte ends such a match, and a terminal ignores it.
type releaser struct {
	lastKey byte   // the latest key, until the next output
	tail    []byte // the end of the output so far
}

const (
	// maxEcho is the most output that counts as the echo of a key. A line editor may redraw its prompt for each key.
	maxEcho = 256
	// tailBytes is how much of the end of the output is searched for a control sequence.
	tailBytes = 64

	// colours matches the control sequences that may stand inside a secret, as when grep highlights a part of it.
	colours = `(?:\x1b\[[0-?]*[mK]|\x1b\(B)*`
)

var (
	trailingColours = model.Pattern(colours + `$`)
	trailingControl = model.Pattern(`\x1b(?:\[[0-?]*[ -/]*[@-JL-ln-~]|[78=>M\\])` + colours + `$`)
)

// amend appends a null byte to a chunk of output that ends with the key just typed, or with a control sequence other than a colour.
func (r *releaser) amend(chunk []byte) []byte {
	key := r.lastKey
	r.tail = append(r.tail, chunk[max(0, len(chunk)-tailBytes):]...)
	r.lastKey, r.tail = 0, r.tail[max(0, len(r.tail)-tailBytes):]
	if isEcho(chunk, key) || bytes.IndexByte(r.tail, 0x1b) >= 0 && trailingControl().Match(r.tail) {
		return append(chunk, 0)
	}
	return chunk
}

func isEcho(chunk []byte, key byte) bool {
	if key < ' ' || len(chunk) > maxEcho {
		return false
	}
	return bytes.HasSuffix(trailingColours().ReplaceAll(chunk, nil), []byte{key})
}

// cleanOutput removes from the stored output what the pseudo-terminal and the releaser have added.
func cleanOutput(text string, redact model.Redactor) string {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	if !strings.Contains(text, "\x00") {
		return text
	}
	return redact.Redact(strings.ReplaceAll(text, "\x00", "")) // a typed secret is whole again
}
