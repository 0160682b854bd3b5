package jinja

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

type tokenKind uint8

const (
	endOfFile tokenKind = iota
	plainText
	outputStart
	blockStart
	tagEnd
	word
	operator
	literal
)

type token struct {
	kind  tokenKind
	text  string
	value py.Value // set only for a literal
	at    int      // offset in the file
}

// settings are what a #jinja2: header can change.
type settings struct {
	block, output, comment                  [2]string // opening and closing delimiters
	newline                                 string
	trimBlocks, lstripBlocks, keepLastBreak bool
	isValue                                 bool // the template is the value of a variable, and not a file
	isLookedUp                              bool // the template is a file rendered by lookup('template')
}

func defaultSettings() settings {
	return settings{block: [2]string{"{%", "%}"}, output: [2]string{"{{", "}}"}, comment: [2]string{"{#", "#}"}, newline: "\n", trimBlocks: true}
}

// lexer splits a template into tokens and applies Jinja's whitespace control.
type lexer struct {
	settings
	*place           // position of the next byte
	text             string
	tokens           []token
	keepsBackslashes bool // do not unescape string literals in the current tag
}

// place is an offset in a file.
type place struct {
	file *File
	at   int
}

func (l *lexer) rest() string { return l.text[l.at:] }

func (l *lexer) emit(kind tokenKind, size int, v py.Value) {
	l.tokens = append(l.tokens, token{kind, l.rest()[:size], v, l.at})
	l.at += size
}

func (l *lexer) run() []token {
	for l.at < len(l.text) {
		start, marks := l.findTag()
		sign := l.signAt(start + len(marks[0]))
		l.emitText(start, sign, marks[0] != "" && marks != l.output)
		inner := start + len(marks[0]) + len(sign)
		switch marks {
		case l.comment:
			l.skipComment(inner)
		case l.output:
			l.emit(outputStart, inner-start, nil)
			l.readTag(marks)
		case l.block:
			if !l.readRaw(inner) {
				l.emit(blockStart, inner-start, nil)
				l.readTag(marks)
			}
		}
	}
	l.emit(endOfFile, 0, nil)
	return l.tokens
}

// findTag returns the offset and delimiters of the next tag. If there is none, it returns the end of the text.
func (l *lexer) findTag() (start int, marks [2]string) {
	for start = l.at; start < len(l.text); start++ {
		for _, m := range [...]*[2]string{&l.output, &l.block, &l.comment} {
			if len(m[0]) > len(marks[0]) && l.text[start] == m[0][0] && strings.HasPrefix(l.text[start:], m[0]) {
				marks = *m
			}
		}
		if marks[0] != "" {
			break
		}
	}
	return start, marks
}

// signAt returns the whitespace control character ("-" or "+") at an offset, or "".
func (l *lexer) signAt(at int) string {
	if at < len(l.text) && (l.text[at] == '-' || l.text[at] == '+') {
		return l.text[at : at+1]
	}
	return ""
}

// emitText emits the literal text before the tag at offset end. sign is that tag's whitespace control character.
func (l *lexer) emitText(end int, sign string, isBlock bool) {
	text := l.text[l.at:end]
	if sign == "-" {
		text = strings.TrimRightFunc(text, py.IsSpace)
	} else if sign == "" && isBlock && l.lstripBlocks {
		if line := strings.LastIndexByte(l.text[:end], '\n') + 1; line >= l.at && strings.TrimFunc(l.text[line:end], py.IsSpace) == "" {
			text = l.text[l.at:line]
		}
	}
	if text != "" {
		l.tokens = append(l.tokens, token{kind: plainText, text: strings.ReplaceAll(text, "\n", l.newline), at: l.at})
	}
	l.at = end
}

func (l *lexer) skipSpace(at int) int {
	return len(l.text) - len(strings.TrimLeftFunc(l.text[at:], py.IsSpace))
}

// endAt returns the offset just past the closing delimiter at offset at and any whitespace that it trims. It returns -1 if
// there is no closing delimiter there.
func (l *lexer) endAt(at int, marks [2]string) int {
	sign := l.signAt(at)
	if sign == "" || !strings.HasPrefix(l.text[at+1:], marks[1]) || sign == "+" && marks == l.output {
		if sign = ""; !strings.HasPrefix(l.text[at:], marks[1]) {
			return -1
		}
	}
	at += len(sign) + len(marks[1])
	switch {
	case sign == "-":
		return l.skipSpace(at)
	case sign == "" && marks != l.output && l.trimBlocks && strings.HasPrefix(l.text[at:], "\n"):
		return at + 1
	}
	return at
}

func (l *lexer) skipComment(inner int) {
	for at := inner; at < len(l.text); at++ {
		if end := l.endAt(at, l.comment); end >= 0 {
			l.at = end
			return
		}
	}
	panic(py.Errorf("the comment is not closed").Suggest("end it with " + l.comment[1] + ", or put text such as ${#list[@]} between {% raw %} and {% endraw %}"))
}

// endOfWord returns the end offset of a block tag that contains only name, such as {% raw %}, or -1.
func (l *lexer) endOfWord(inner int, name string) int {
	if at := l.skipSpace(inner); strings.HasPrefix(l.text[at:], name) {
		return l.endAt(l.skipSpace(at+len(name)), l.block)
	}
	return -1
}

// readRaw emits the text of a raw block. It returns false at any other tag.
func (l *lexer) readRaw(inner int) bool {
	untrimmed := *l
	untrimmed.trimBlocks = false // Jinja keeps the newline after {% raw %}
	start := untrimmed.endOfWord(inner, "raw")
	if start < 0 {
		return false
	}
	for at := start; at < len(l.text); at++ {
		if !strings.HasPrefix(l.text[at:], l.block[0]) {
			continue
		}
		sign := l.signAt(at + len(l.block[0]))
		if end := l.endOfWord(at+len(l.block[0])+len(sign), "endraw"); end >= 0 {
			l.at = start
			l.emitText(at, sign, true)
			l.at = end
			return true
		}
	}
	panic(py.Errorf("raw is not closed").Suggest("add {% endraw %}"))
}

func (l *lexer) readTag(marks [2]string) {
	l.keepsBackslashes = l.isValue && !l.isLookedUp && marks == l.output
	start, depth := l.tokens[len(l.tokens)-1].at, 0
	for l.at = l.skipSpace(l.at); l.at < len(l.text); l.at = l.skipSpace(l.at) {
		if end := l.endAt(l.at, marks); end >= 0 && (depth == 0 || l.text[l.at] != '}' && marks[1] == "%}") {
			l.tokens = append(l.tokens, token{kind: tagEnd, text: marks[1], at: l.at})
			l.at = end
			return
		}
		if c := l.text[l.at]; strings.IndexByte("([{", c) >= 0 {
			depth++
		} else if strings.IndexByte(")]}", c) >= 0 {
			depth--
		}
		if depth < 0 || !l.readToken() {
			r, _ := utf8.DecodeRuneInString(l.rest())
			panic(py.Errorf("unexpected %q in the tag that starts in line %d", r, l.file.position(start).Line).Suggest("end the tag with " + marks[1]))
		}
	}
	l.at = start
	panic(py.Errorf("the tag is not closed").Suggest("close its brackets, and end it with " + marks[1]))
}

func (l *lexer) readToken() bool {
	rest := l.rest()
	r, _ := utf8.DecodeRuneInString(rest)
	switch {
	case r >= '0' && r <= '9':
		l.readNumber()
	case r == '"' || r == '\'':
		l.readString()
	case r == '_' || unicode.IsLetter(r):
		after := strings.TrimLeftFunc(rest, func(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) })
		l.emit(word, len(rest)-len(after), nil)
	case len(rest) > 1 && strings.Contains(" // ** == != >= <= ", " "+rest[:2]+" "):
		l.emit(operator, 2, nil)
	case strings.ContainsRune("+-/*%~[](){}><=.:|,", r):
		l.emit(operator, 1, nil)
	default:
		return false
	}
	return true
}

var (
	floatLiteral = model.Pattern(`^\d(_?\d)*((\.\d(_?\d)*)?[eE][-+]?\d+|\.\d(_?\d)*)`)
	intLiteral   = model.Pattern(`^(?i:0b(_?[01])+|0o(_?[0-7])+|0x(_?[\da-f])+|[1-9](_?\d)*|0(_?0)*)`)
)

func (l *lexer) readNumber() {
	if text := floatLiteral().FindString(l.rest()); text != "" && l.text[l.at-1] != '.' { // a.0.1 is two indexes, not a float
		f, err := strconv.ParseFloat(strings.ReplaceAll(text, "_", ""), 64)
		if err != nil {
			panic(py.Errorf("the number %s is too large", text))
		}
		l.emit(literal, len(text), py.Float(f))
		return
	}
	text := intLiteral().FindString(l.rest())
	n, err := strconv.ParseInt(text, 0, 64)
	if err != nil {
		panic(py.Errorf("the number %s does not fit into 64 bits", text))
	}
	l.emit(literal, len(text), py.Int(n))
}

func (l *lexer) readString() {
	rest := l.rest()
	for i := 1; i < len(rest); i++ {
		switch rest[i] {
		case '\\':
			i++
		case rest[0]:
			text := strings.ReplaceAll(rest[1:i], "\n", l.newline)
			if !l.keepsBackslashes {
				text = formats.Unescape(text)
			}
			l.emit(literal, i+1, py.Str(text))
			return
		}
	}
	panic(py.Errorf("the string is not closed"))
}
