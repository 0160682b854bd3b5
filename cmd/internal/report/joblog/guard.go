package joblog

import (
	"bytes"
	"slices"
	"unicode"

	"github.com/settle-cm/settle/model"
)

// Guard disables a CI runner's commands in the standard output of a task, which may be the job log or data.
//
// GitHub's stop-commands lines cannot do that. On standard output they would become part of the data, and on standard
// error they may take effect too late, because the runner reads the two streams in any order.
type Guard struct {
	System  string           // github, gitlab or none
	Logging *LoggingCommands // nil except on Azure and TeamCity
	// Redact is the job log's second pass, which finds parts of secrets in whole lines.
	Redact func(text string) string

	tail []byte // the end of the unfinished last line, which the next text may complete to a command
}

// A command needs a plausible name. Without that rule, random bytes would contain a command every few megabytes, and
// the address ::1 would be altered too.
const (
	commandName   = `[A-Za-z][\w.-]{3,31}`
	bracketPrefix = "##["
	maxTail       = 64 // more than the longest match of the patterns
)

var (
	bracketCommand = model.Pattern(`##\[` + commandName + `[ \]]`)      // GitHub and Azure, anywhere in a line
	colonCommand   = model.Pattern(`^::(` + commandName + `)(?: |:\D)`) // GitHub, at the start of a line
	sectionMark    = model.Pattern(`(section_(?:start|end)):(\d)`)      // GitLab
)

// annotations are the commands of GitHub that a command may print.
var annotations = []string{"error", "warning", "notice"}

// filter returns text as it may follow the earlier texts. Calls must be in the order of the writes, one at a time.
func (g *Guard) filter(text []byte) []byte {
	text = g.escape(text)
	if len(g.tail) > 0 {
		joined := slices.Concat(g.tail, text[:min(len(text), maxTail)])
		if len(g.escape(joined)) != len(joined) { // the start of the command is written already, so split it
			text = slices.Concat([]byte{'\n'}, text)
		}
	}
	if end := findLastLine(text); end > 0 {
		g.tail = slices.Clone(trimIndent(text[end:]))
	} else {
		g.tail = trimIndent(append(g.tail, text...))
	}
	if cut := len(g.tail) - maxTail; cut > 0 {
		g.tail = slices.Concat([]byte{'x'}, g.tail[cut:]) // the rest is not the start of a line
	}
	return text
}

// escape returns text without commands, except for GitHub's annotations. Each escape makes the text longer.
func (g *Guard) escape(text []byte) []byte {
	text = g.Logging.escapeData(text)
	switch {
	case g.System == "github":
		return escapeColonCommands(escapeBracketCommands(text, `#\x23`))
	case g.System == "gitlab" && bytes.Contains(text, []byte("section_")):
		return sectionMark().ReplaceAll(text, []byte(`$1\x3a$2`))
	}
	return text
}

// escapeBracketCommands replaces the ## of each ##[NAME] in text.
func escapeBracketCommands(text []byte, replacement string) []byte {
	if !bytes.Contains(text, []byte(bracketPrefix)) {
		return text
	}
	return bracketCommand().ReplaceAllFunc(text, func(command []byte) []byte {
		return append([]byte(replacement), command[2:]...)
	})
}

// escapeColonCommands replaces the first colon of each line that is a workflow command, but no annotation.
func escapeColonCommands(text []byte) []byte {
	if !bytes.Contains(text, []byte("::")) {
		return text
	}
	escaped := make([]byte, 0, len(text))
	for len(text) > 0 {
		end := bytes.IndexAny(text, "\r\n") + 1 // for the runner, a carriage return ends a line too
		if end == 0 {
			end = len(text)
		}
		line, rest := text[:end], trimIndent(text[:end])
		if match := colonCommand().FindSubmatch(rest); match != nil && !slices.Contains(annotations, string(match[1])) {
			escaped = append(append(escaped, line[:len(line)-len(rest)]...), `\x3a`...)
			line = rest[1:]
		}
		escaped, text = append(escaped, line...), text[end:]
	}
	return escaped
}

// trimIndent removes what GitHub's runner ignores before a command: white space, and a byte order mark.
func trimIndent(line []byte) []byte {
	return bytes.TrimLeftFunc(line, func(c rune) bool { return unicode.IsSpace(c) || c == '\uFEFF' })
}

// findLastLine returns the offset of the unfinished last line of text.
func findLastLine(text []byte) int { return bytes.LastIndexAny(text, "\r\n") + 1 }

// maxHeldLine is the size at which an unfinished line is passed on.
const maxHeldLine = 64 << 10

// newLineFilter returns a stream filter that passes on whole lines, and applies Redact to them. An annotation or a
// partly hidden secret may span two chunks, and under 2>&1 a line of settle could come between these.
func (g *Guard) newLineFilter() func(chunk []byte, end bool) []byte {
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
		return []byte(g.Redact(lines))
	}
}
