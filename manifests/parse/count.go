package parse

import "strings"

// amounts say how much the library will build for a text.
type amounts struct {
	values   int // nodes, without the root
	anchors  int
	comments int // adjacent lines that begin in one column are one comment
}

// counter finds the amounts of a text before the library takes some 350 bytes for each
// value. It must agree with the scanner of yaml.v3 on where each scalar and comment ends:
// else a text could hide values from it. FuzzCount compares the two. Behind a syntax error
// they may disagree, because the library stops there.
type counter struct {
	amounts
	text      string
	at        int    // offset of the next byte
	lineStart int    // offset of the current line
	tokenEnd  int    // offset behind the last token
	indents   []int  // columns of the open lists and maps without brackets
	brackets  []byte // those that are open
	key       int    // column of the token that a colon would make a key, -1 for none
	comment   int    // column of the comment that the next line may continue, -1 for none
	isEntry   bool   // the next token begins an entry between brackets
}

// lineEnds replaces the other line ends of YAML, and keeps all offsets.
var lineEnds = strings.NewReplacer("\r", "\n", "\u0085", "\n\n", "\u2028", "\n\n\n", "\u2029", "\n\n\n")

// count returns the amounts of a text. It stops at the value that exceeds most, and
// returns its offset.
func count(text string, most int) (a amounts, at int) {
	for _, end := range []string{"\r", "\u0085", "\u2028", "\u2029"} {
		if strings.Contains(text, end) {
			text = lineEnds.Replace(text)
		}
	}
	c := counter{text: text, key: -1, comment: -1}
	for c.values <= most && c.at < len(text) {
		switch at = c.at; text[at] {
		case ' ', '\t':
			c.at++
		case '\n':
			c.at, c.lineStart, c.key = at+1, at+1, -1
		case '#':
			c.readComment()
		default:
			c.readToken()
			c.tokenEnd, c.comment = c.at, -1
		}
	}
	return c.amounts, at
}

func (c *counter) readComment() {
	if column := c.at - c.lineStart; column != c.comment {
		c.comments += 1 + len(c.indents)/32 // the library looks at it again for each level that ends
		if c.tokenEnd <= c.lineStart {
			c.comment = column
		}
	}
	c.skipTo("\n")
}

func (c *counter) readToken() {
	column, first, inBrackets := c.at-c.lineStart, c.text[c.at], len(c.brackets) > 0
	for !inBrackets && c.indent() > column {
		c.indents = c.indents[:len(c.indents)-1]
	}
	if c.isEntry && first != ']' && first != '}' {
		c.values++
		if !c.isInList() {
			c.values++ // a key has a value even without a colon
		}
	}
	c.isEntry = first == '[' || first == '{' || first == ','
	switch {
	case column == 0 && first == '%':
		c.indents = nil
		c.skipTo("\n")
	case column == 0 && c.isDocumentMark(c.at):
		if first == '-' && c.tokenEnd > 0 {
			c.values++
		}
		c.indents, c.at = nil, c.at+len("---")
	case first == '-' && c.isBlank(c.at+1), (first == '?' || first == ':') && (inBrackets || c.isBlank(c.at+1)):
		c.readIndicator(first, column)
	default:
		if c.key < 0 && !inBrackets {
			c.key = column
		}
		c.readValue(first)
	}
}

// readIndicator reads the dash of an item, or the sign in front of a key or its value.
func (c *counter) readIndicator(sign byte, column int) {
	c.at++
	switch {
	case c.isInList():
		c.values += 2 // the item is a map of one pair
		return
	case len(c.brackets) > 0:
		return
	case sign == '-':
		c.values++
	case sign == '?':
		c.values += 2
	case c.key >= 0:
		c.values, column = c.values+2, c.key
	}
	if c.key = -1; c.indent() < column {
		c.indents = append(c.indents, column)
	}
}

// readValue reads a scalar, or another token that is a part of a value.
func (c *counter) readValue(first byte) {
	c.at++
	switch first {
	case '[', '{':
		c.brackets = append(c.brackets, first)
	case ']', '}':
		c.brackets = c.brackets[:max(0, len(c.brackets)-1)]
	case ',':
	case '&':
		c.anchors++
		fallthrough
	case '*':
		c.skipTo(" \t\n?:,]}")
	case '!':
		c.skipTo(" \t\n")
	case '\'', '"':
		c.skipQuoted(first)
	case '|', '>':
		c.skipBlock()
	default:
		c.skipPlain()
	}
}

// skipQuoted moves behind the closing quote.
func (c *counter) skipQuoted(quote byte) {
	for isEscaped := false; c.at < len(c.text); {
		b := c.text[c.at]
		if c.at++; b == '\n' {
			c.lineStart = c.at
		}
		switch {
		case isEscaped:
			isEscaped = false
		case quote == '"' && b == '\\', quote == '\'' && strings.HasPrefix(c.text[c.at-1:], "''"):
			isEscaped = true
		case b == quote:
			return
		}
	}
}

// skipBlock moves from behind the | or > of a block scalar to the end of its last line.
func (c *counter) skipBlock() {
	start := c.at
	c.skipTo(" \t\n#")
	indent, isKnown := max(1, c.indent()+1), false
	if i := strings.IndexAny(c.text[start:c.at], "123456789"); i >= 0 {
		indent, isKnown = max(0, c.indent())+int(c.text[start+i]-'0'), true
	}
	if c.skipTo("\n#"); strings.HasPrefix(c.text[c.at:], "#") {
		c.comments++
	}
	for c.skipTo("\n"); c.at < len(c.text); c.skipTo("\n") {
		line := c.text[c.at+1:]
		rest := strings.TrimLeft(line, " ")
		spaces := len(line) - len(rest)
		if !isKnown {
			indent = max(indent, spaces)
		}
		if !strings.HasPrefix(rest, "\n") {
			if isKnown = true; spaces < indent {
				return
			}
		}
		c.at += 1 + spaces
	}
}

// skipPlain moves behind the last word of a scalar without quotes, which may have several lines.
func (c *counter) skipPlain() {
	inBrackets, lineStart := len(c.brackets) > 0, c.lineStart
	for i := c.at; i < len(c.text); i++ {
		switch b := c.text[i]; {
		case b == '\n':
			lineStart = i + 1
		case b == ' ' || b == '\t':
		case b == ':' && c.isBlank(i+1), b == '#' && c.isBlank(i-1), inBrackets && strings.IndexByte(",?[]{}", b) >= 0:
			return
		case lineStart != c.lineStart && (!inBrackets && i-lineStart <= c.indent() || i == lineStart && c.isDocumentMark(i)):
			return
		default:
			c.at, c.lineStart = i+1, lineStart
		}
	}
}

// skipTo moves to the next of some bytes, or to the end of the text.
func (c *counter) skipTo(bytes string) {
	if i := strings.IndexAny(c.text[c.at:], bytes); i >= 0 {
		c.at += i
	} else {
		c.at = len(c.text)
	}
}

// indent returns the column of the innermost list or map without brackets, -1 for none.
func (c *counter) indent() int {
	if len(c.indents) == 0 {
		return -1
	}
	return c.indents[len(c.indents)-1]
}

func (c *counter) isInList() bool { return len(c.brackets) > 0 && c.brackets[len(c.brackets)-1] == '[' }

func (c *counter) isBlank(i int) bool {
	return i >= len(c.text) || c.text[i] == ' ' || c.text[i] == '\t' || c.text[i] == '\n'
}

func (c *counter) isDocumentMark(i int) bool {
	return (strings.HasPrefix(c.text[i:], "---") || strings.HasPrefix(c.text[i:], "...")) && c.isBlank(i+3)
}
