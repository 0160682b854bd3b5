package redact

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// A text can reach a Set with only a part of a secret: another secret inside it was replaced first, as in ***:KEY, or the
// text was truncated or split within the secret. One rule covers these cases, in whatever order the redactors ran: next to
// such a gap, a fragment of a secret is hidden too.

const hidden = "***"

// droppedMark matches the line that replaces the middle of a command's output when the output is truncated.
var droppedMark = model.Pattern(`\n\.\.\. [0-9]+ bytes dropped \.\.\.\n`)

// fragments is the set of all substrings of secret.MinLength bytes of some secrets.
type fragments map[string]bool

// add adds the fragments of each line of value: as it is, quoted, and escaped for a URL.
func (f fragments) add(value string) {
	for line := range strings.Lines(secret.TrimDelimiters(value)) {
		line = strings.TrimSpace(line)
		if len(line) < secret.MinLength {
			continue
		}
		quoted := strconv.Quote(line)
		for _, form := range []string{line, quoted[1 : len(quoted)-1], url.QueryEscape(line)} {
			for i := secret.MinLength; i <= len(form); i++ {
				f[form[i-secret.MinLength:i]] = true
			}
		}
	}
}

// trimStart returns text without the overlapping fragments at its start.
func (f fragments) trimStart(text string) string {
	rest := text
	for end := secret.MinLength; end <= len(text) && f[text[end-secret.MinLength:end]]; end++ {
		rest = text[end:]
	}
	return rest
}

// trimEnd returns text without the overlapping fragments at its end.
func (f fragments) trimEnd(text string) string {
	rest := text
	for start := len(text) - secret.MinLength; start >= 0 && f[text[start:start+secret.MinLength]]; start-- {
		rest = text[:start]
	}
	return rest
}

// widenHidden removes the fragments on both sides of each *** in text.
func (s *Set) widenHidden(text string) string {
	if !strings.Contains(text, hidden) {
		return text
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	parts := strings.Split(text, hidden)
	for i := 1; i < len(parts); i++ {
		parts[i-1] = s.fragments.trimEnd(parts[i-1])
		parts[i] = s.fragments.trimStart(parts[i])
	}
	return strings.Join(parts, hidden)
}

// hideEdges replaces the fragments at the start or the end of a text that was cut there.
func (s *Set) hideEdges(text string, atStart, atEnd bool) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if rest := s.fragments.trimStart(text); atStart && len(rest) < len(text) {
		text = hidden + rest
	}
	if rest := s.fragments.trimEnd(text); atEnd && len(rest) < len(text) {
		text = rest + hidden
	}
	return text
}

// redactAtCut hides the fragments on both sides of droppedMark.
func (s *Set) redactAtCut(output string) string {
	at := droppedMark().FindStringIndex(output)
	if at == nil {
		return output
	}
	return s.hideEdges(output[:at[0]], false, true) + output[at[0]:at[1]] + s.hideEdges(output[at[1]:], true, false)
}

// continuation is printed on both sides of the place where providers/proc has split a long line.
const continuation = "..."

// RedactLine is Redact for a line of output. It also hides a secret that lies across two pieces of a long line. It copies
// nothing if the set is empty.
func (s *Set) RedactLine(line []byte) []byte {
	if s.isIdle() {
		return line
	}
	const minPiece = 15 << 10 // lines are split near 16 KiB
	text, followsPiece := strings.CutPrefix(s.Redact(string(line)), continuation)
	text, hasMark := strings.CutSuffix(text, continuation)
	text = s.hideEdges(text, followsPiece, hasMark && len(line) >= minPiece)
	if hasMark {
		text += continuation
	}
	if followsPiece {
		text = continuation + text
	}
	return []byte(text)
}
