package joblog

import (
	"bytes"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// CommandEscaper disables a CI runner's commands in the standard output of a task, which may be the job log or data.
//
// GitHub's stop-commands lines cannot do that. On standard output they would become part of the data, and on standard
// error they may take effect too late, because the runner reads the two streams in any order.
type CommandEscaper struct {
	System  string           // github, gitlab or none
	Logging *LoggingCommands // nil except on Azure and TeamCity
	// Redact is the job log's second pass, which finds parts of secrets in whole lines.
	Redact func(text string) string

	tail []byte // the end of the unfinished last line, which the next text may complete to a command
}

// maxTail is how much of an unfinished line is kept. It is more than the length at which any command is recognised.
const maxTail = 64

var sectionMark = model.Pattern(`(section_(?:start|end)):(\d)`) // GitLab

// filter returns text as it may follow the earlier texts. Calls must be in the order of the writes, one at a time.
func (e *CommandEscaper) filter(text []byte) []byte {
	text = e.escape(text)
	if len(e.tail) > 0 {
		head := text[:min(len(text), maxTail)]
		if end := bytes.IndexByte(head, '\n'); end >= 0 {
			head = head[:end+1]
		}
		joined := slices.Concat(e.tail, head)
		if len(e.escape(joined)) != len(joined) { // the start of the command is written already, so split it
			text = slices.Concat([]byte{'\n'}, text)
		}
	}
	if end := findLastLine(text); end > 0 {
		e.tail = slices.Clone(render.TrimIndent(text[end:]))
	} else {
		e.tail = render.TrimIndent(append(e.tail, text...))
	}
	if cut := len(e.tail) - maxTail; cut > 0 {
		e.tail = slices.Concat([]byte{'x'}, e.tail[cut:]) // the rest is not the start of a line
	}
	return text
}

// escape returns text without commands, except for GitHub's annotations. Each escape makes the text longer.
func (e *CommandEscaper) escape(text []byte) []byte {
	text = e.Logging.escapeData(text)
	switch {
	case e.System == "github":
		return render.EscapeKnownCommands(text)
	case e.System == "gitlab" && bytes.Contains(text, []byte("section_")):
		return sectionMark().ReplaceAll(text, []byte(`$1\x3a$2`))
	}
	return text
}

// listColoredAnnotations returns the annotations of text that GitHub misses because a colour code precedes them, without
// their colours.
func (e *CommandEscaper) listColoredAnnotations(text []byte) (commands []byte) {
	if e.System != "github" || !bytes.Contains(text, []byte("::")) {
		return nil
	}
	for line := range bytes.Lines(text) {
		if line = render.TrimIndent(line); !bytes.HasPrefix(line, []byte{'\x1b'}) {
			continue
		}
		if annotation, ok := render.PassAnnotation(string(bytes.TrimRight(line, "\r\n"))); ok {
			commands = append(commands, e.Redact(string(annotation))...)
		}
	}
	return commands
}

// findLastLine returns the offset of the unfinished last line of text.
func findLastLine(text []byte) int { return bytes.LastIndexAny(text, "\r\n") + 1 }

// maxHeldLine is the size at which an unfinished line is passed on.
const maxHeldLine = 64 << 10

// newLineFilter returns a stream filter that passes on whole lines, and applies Redact to them. An annotation or a
// partly hidden secret may span two chunks, and under 2>&1 a line of settle could come between these.
func (e *CommandEscaper) newLineFilter() func(chunk []byte, end bool) []byte {
	var held []byte
	return func(chunk []byte, end bool) []byte {
		cut := findLastLine(chunk)
		if end || len(held)+len(chunk) >= maxHeldLine && cut == 0 {
			cut = len(chunk)
		} else if cut == 0 {
			held = append(held, chunk...)
			return nil
		}
		lines := string(held) + string(chunk[:cut])
		held = append(held[:0], chunk[cut:]...)
		return []byte(e.Redact(lines))
	}
}
