package posix

import (
	"iter"
	"strings"

	"github.com/settle-cm/settle/model"
)

// word is one word as written, and twice with maskByte in place of quoted bytes
// and values.
type word struct {
	text    string
	bare    string // only unquoted bytes
	open    string // also bytes in double quotes, where a shell still expands
	isFirst bool
}

// maskByte replaces a quoted byte: no pattern of ours matches it. It is also the
// placeholder of a value, because a value is never syntax.
const maskByte = '\x00'

// splitWords splits a line as shellquote does, but keeps quoted parts apart. The words
// share the memory of the line, because there may be a million.
// several is set when an unquoted newline would end the command.
func splitWords(line string, placeholders []model.Placeholder) (words iter.Seq[word], several bool) {
	bare, open := maskQuoted(line)
	return func(yield func(word) bool) {
		rest, isFirst := placeholders, true
		for end := 0; end < len(line); end++ {
			start := end
			for end < len(line) && !isSpace(bare[end]) {
				end++
			}
			if start == end {
				continue
			}
			w := word{line[start:end], bare[start:end], open[start:end], isFirst}
			if len(rest) > 0 {
				n := min(strings.Count(w.text, model.PlaceholderByte), len(rest))
				w.text, rest = model.RestoreExpressions(w.text, rest[:n]), rest[n:]
			}
			if isFirst = false; !yield(w) {
				return
			}
		}
	}, strings.Contains(bare, "\n")
}

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' }

// maskQuoted returns a line in the two masked forms of a word. The spaces that are left in
// bare separate the words.
func maskQuoted(line string) (bare, open string) {
	if !strings.ContainsAny(line, `\"'`) {
		return line, line
	}
	b, o := []byte(line), []byte(line)
	var quote byte // the open quote, 0 outside quotes
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\' && quote != '\'' && i+1 < len(line):
			mask := byte(maskByte)
			if line[i+1] == '\n' && (i == 0 || isSpace(b[i-1])) { // between two words it belongs to neither
				mask = ' '
			}
			b[i], o[i], b[i+1], o[i+1] = mask, mask, mask, mask
			i++
		case quote != 0 && c == quote:
			b[i], o[i], quote = maskByte, maskByte, 0
		case quote == 0 && (c == '\'' || c == '"'):
			b[i], o[i], quote = maskByte, maskByte, c
		case quote == '\'':
			b[i], o[i] = maskByte, maskByte
		case quote == '"':
			b[i] = maskByte
		}
	}
	return string(b), string(o)
}
