package redact

import (
	"bytes"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// maskCommand matches the GitHub Actions workflow command that marks the rest of its line as a secret. The runner
// accepts two forms, in any case, and ignores properties after the name.
var maskCommand = model.Pattern(`(?i)::add-mask(?: [^\r\n]*?)??::|##\[add-mask(?: [^\]\r\n]*)?\]`)

// hasMaskName reports whether text has add-mask in any case. It is much faster than maskCommand. It searches for the
// last letter, which is the rarest in a dump.
func hasMaskName(text []byte) bool {
	const name = "add-mask"
	for _, last := range []byte("kK") {
		for rest := text; len(rest) >= len(name); {
			at := bytes.IndexByte(rest[len(name)-1:], last)
			if at < 0 {
				break
			}
			if bytes.EqualFold(rest[at:at+len(name)], []byte(name)) {
				return true
			}
			rest = rest[at+1:]
		}
	}
	return false
}

// maxLine is how many bytes of an incomplete line are buffered to check it for maskCommand.
const maxLine = 64 << 10

// escapeSequence matches a terminal control sequence, such as a colour or the reset that tput prints.
var escapeSequence = model.Pattern(`\x1b[[(][0-?]*[@-~]`)

// decodeMask decodes the percent escapes of a GitHub workflow command.
var decodeMask = strings.NewReplacer("%0D", "\r", "%0A", "\n", "%25", "%").Replace

// CollectMasks returns the redactor for the output of an `exec` command. The redactor adds the value of each ::add-mask::
// line to s, and then redacts both the declared secrets and the values in s. declared may be nil.
// Once s has refused a mask, every such redactor drops the rest of its output, which may contain the value.
func (s *Set) CollectMasks(declared model.Redactor) model.Redactor {
	return func() func([]byte, bool) []byte {
		lines := lineBuffer{holdsAzure: s.ReadsAzure}
		redactMasks, drop := s.Stream(), dropOutput()
		redactDeclared := func(chunk []byte, _ bool) []byte { return chunk }
		if declared != nil {
			redactDeclared = declared()
		}
		return func(chunk []byte, end bool) []byte {
			complete, text := lines.take(chunk, end)
			values := append(findMasks(complete), lines.block.take()...)
			if s.ReadsAzure {
				values = append(values, FindAzureSecrets(complete)...)
			}
			for i, value := range values {
				if !s.admitMask(value) {
					if s.OnRefuse != nil {
						s.OnRefuse(slices.Compact(values[i:]))
					}
					break
				}
				// Declared secrets are replaced first. So if the value is user:SECRET@host, the set also needs user:***@host.
				if rest := declared.Redact(value); rest != value {
					s.insert([]string{rest})
				}
				s.Add(value)
			}
			if s.hasRefused() {
				return drop(text)
			}
			return redactMasks(redactDeclared(text, end), end)
		}
	}
}

// findMasks returns the values of the ::add-mask:: lines in text, both decoded and as written. text must consist of whole
// lines.
func findMasks(text []byte) (values []string) {
	if !hasMaskName(text) {
		return nil
	}
	text = escapeSequence().ReplaceAll(text, nil)
	for {
		at := maskCommand().FindIndex(text)
		if at == nil {
			return values
		}
		before, rest := text[:at[0]], text[at[1]:]
		isBracketed := text[at[0]] == '#' // the runner accepts this form anywhere in a line
		end := bytes.IndexAny(rest, "\r\n")
		if end < 0 {
			end = len(rest)
		}
		value := string(bytes.TrimSpace(rest[:end]))
		if value != "" && (isBracketed || isMask(before[bytes.LastIndexAny(before, "\r\n")+1:], value)) {
			values = append(values, decodeMask(value), value)
		}
		text = rest[end:]
	}
}

// isMask reports whether an occurrence of ::add-mask:: is a real command; before is the text that precedes it on the line.
// GitHub accepts the command only at the start of a line. But settle merges stdout and stderr, so the command can follow an
// incomplete line from the other stream. In mid-line it is therefore accepted if value is a single word, which rules out
// prose and source code.
func isMask(before []byte, value string) bool {
	return len(bytes.TrimSpace(before)) == 0 || !strings.ContainsAny(value, " \t\"'`")
}

// lineBuffer buffers the incomplete last line of a stream.
type lineBuffer struct {
	holdsAzure   bool // a logging command of Azure counts as a mask
	block        pemBlock
	rest, joined []byte
	released     int // how many bytes of rest take has already returned as text
}

// take returns the lines that a chunk completes. An unfinished line counts as complete at the end of the stream, or if it is
// longer than maxLine. text is the next part of the stream to show. It includes an unfinished line, such as a progress bar,
// but stops before the value of an unfinished mask. The results are valid until the next call.
func (b *lineBuffer) take(chunk []byte, end bool) (lines, text []byte) {
	if len(b.rest) > 0 {
		b.joined = append(append(b.joined[:0], b.rest...), chunk...)
		chunk = b.joined
	}
	complete := 0
	if bytes.IndexByte(chunk, '\n') >= 0 { // much faster than LastIndexByte if there is no newline
		complete = bytes.LastIndexByte(chunk, '\n') + 1
	}
	if end || len(chunk)-complete >= maxLine {
		complete = len(chunk)
	}
	b.rest = append(b.rest[:0], chunk[complete:]...)
	b.block.read(chunk[:complete])
	shown := len(chunk)
	if hasMaskName(b.rest) {
		if at := maskCommand().FindIndex(b.rest); at != nil {
			shown = complete + at[1]
		}
	}
	if at := bytes.Index(b.rest, []byte(AzurePrefix)); at >= 0 && b.holdsAzure {
		shown = min(shown, complete+at+len(AzurePrefix))
	}
	if b.block.isOpen { // the unfinished line may be part of the mask
		shown = complete
	}
	text, b.released = chunk[b.released:shown], shown-complete
	return chunk[:complete], text
}
