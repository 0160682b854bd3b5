package redact

import (
	"bytes"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

const pemBegin, pemEnd = "-----BEGIN ", "-----END "

// pemLine matches a line inside a PEM block: base64, an empty line, or a header such as Proc-Type.
var pemLine = model.Pattern(`^(?:[A-Za-z0-9+/=]*|[A-Za-z-]+: .*)$`)

// pemBlock extends a mask whose value starts a PEM block, as after echo "::add-mask::$(cat key.pem)", to the other lines of
// the block and to the blocks that directly follow. Any other mask ends with its line, because nothing marks its last line.
type pemBlock struct {
	isOpen     bool // the END line is still to come
	isAfterEnd bool // the last line was the END line
	values     []string
}

// read collects the lines of text that continue a mask. text must consist of whole lines.
func (b *pemBlock) read(text []byte) {
	if !b.isOpen && !b.isAfterEnd && !hasMaskName(text) {
		return
	}
	for raw := range bytes.Lines(text) {
		line := string(bytes.TrimSpace(raw))
		switch {
		case b.isOpen && pemLine().MatchString(line):
			if line != "" {
				b.values = append(b.values, line)
			}
		case b.isOpen && strings.HasPrefix(line, pemEnd):
			b.isOpen, b.isAfterEnd = false, true
		default:
			b.isOpen = b.isAfterEnd && startsPEM(line) || slices.ContainsFunc(findMasks(raw), startsPEM)
			b.isAfterEnd = false
		}
	}
}

func startsPEM(value string) bool {
	return strings.HasPrefix(value, pemBegin) && !strings.Contains(value, pemEnd)
}

// take returns the lines that read has collected since the last call.
func (b *pemBlock) take() (values []string) {
	values, b.values = b.values, nil
	return values
}
