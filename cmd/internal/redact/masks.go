package redact

import (
	"bytes"
	"strings"

	"github.com/settle-cm/settle/model"
)

// maskCommand is GitHub's workflow command that hides the rest of its line from then on.
const maskCommand = "::add-mask::"

// maxLine is how many bytes of an unfinished line are held back, to see whether the line is a mask.
const maxLine = 64 << 10

// decodeMask undoes the escapes of a workflow command.
var decodeMask = strings.NewReplacer("%0D", "\r", "%0A", "\n", "%25", "%").Replace

// CollectMasks returns the redactor for the output of an exec's command. It adds each value that the
// output masks to the set, and then redacts the declared secrets and the set. declared may be nil.
func (s *Set) CollectMasks(declared model.Redactor) model.Redactor {
	return func() func([]byte, bool) []byte {
		var lines lineBuffer
		redactMasks := s.Stream()
		redactDeclared := func(chunk []byte, _ bool) []byte { return chunk }
		if declared != nil {
			redactDeclared = declared()
		}
		return func(chunk []byte, end bool) []byte {
			text := lines.take(chunk, end)
			for _, value := range findMasks(text) {
				// Declared secrets are replaced first. So if the value is user:SECRET@host, the set also needs user:***@host.
				if rest := declared.Redact(value); rest != value {
					s.insert([]string{rest})
				}
				s.Add(value)
			}
			return redactMasks(redactDeclared(text, end), end)
		}
	}
}

// findMasks returns the values that whole lines of output mask, each as it is written and decoded.
func findMasks(text []byte) (values []string) {
	for {
		before, rest, found := bytes.Cut(text, []byte(maskCommand))
		if !found {
			return values
		}
		end := bytes.IndexAny(rest, "\r\n")
		if end < 0 {
			end = len(rest)
		}
		value := string(bytes.TrimSpace(rest[:end]))
		if value != "" && isMask(before[bytes.LastIndexAny(before, "\r\n")+1:], value) {
			values = append(values, decodeMask(value), value)
		}
		text = rest[end:]
	}
}

// isMask reports whether a line with maskCommand masks the value after it. GitHub accepts the command only at
// the start of a line. settle reads stdout and stderr as one stream, where the command can follow an unfinished
// line of the other stream. There it counts if the value is one word, which excludes prose and source code.
func isMask(before []byte, value string) bool {
	return len(bytes.TrimSpace(before)) == 0 || !strings.ContainsAny(value, " \t\"'`")
}

// lineBuffer holds back the unfinished last line of a stream.
type lineBuffer struct{ rest, joined []byte }

// take returns the lines that a chunk completes. It also returns an unfinished line at the
// end of the stream, or if that line is longer than maxLine. The result is valid until the next call.
func (b *lineBuffer) take(chunk []byte, end bool) []byte {
	if len(b.rest) > 0 {
		b.joined = append(append(b.joined[:0], b.rest...), chunk...)
		chunk = b.joined
	}
	complete := 0
	if bytes.IndexByte(chunk, '\n') >= 0 { // much faster than LastIndexByte on output without lines
		complete = bytes.LastIndexByte(chunk, '\n') + 1
	}
	if end || len(chunk)-complete >= maxLine {
		complete = len(chunk)
	}
	b.rest = append(b.rest[:0], chunk[complete:]...)
	return chunk[:complete]
}
