// Package regex runs Python regular expressions on Go's engine for package filters. It rejects patterns and inputs that
// would match differently in Go. Start at Regex.Find.
package regex

import (
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// Regex is a pattern with its flags.
type Regex struct {
	Pattern               string
	IgnoreCase, Multiline bool
}

// program is a compiled pattern. Its group 1 is the whole match.
type program struct {
	// In each pair, [0] is used at the start of the text, and [1] elsewhere: it skips one preceding character, which gives
	// ^ and \b their context.
	search  [2]*regexp.Regexp
	longest func() [2]*regexp.Regexp // finds the longest match anchored at the offset

	dollar              string // the translation of $
	hasClass, hasDollar bool
}

var programs = struct {
	sync.Mutex
	byCode map[[2]string]*program
}{}

// compileFor compiles the pattern so that it matches text as Python would.
func (r Regex) compileFor(text string) *program {
	pattern, dollar := r.Pattern, `\z`
	if r.IgnoreCase {
		pattern = "(?i)" + pattern
	}
	if r.Multiline {
		pattern = "(?m)" + pattern
	}
	if strings.HasSuffix(text, "\n") { // Python's $ also matches before a trailing newline
		dollar = `(?m:$)`
	}
	p := compile(pattern, dollar)
	if p.hasDollar && strings.HasSuffix(text, "\n") && strings.Count(text, "\n") > 1 {
		panic(py.Errorf("$ in %q is not supported on several lines that end with a newline", r.Pattern).Suggest(`write \Z, or add multiline=True or | trim`))
	}
	if p.hasClass && strings.ContainsFunc(text, isInUnicodeClass) {
		panic(py.Errorf(`\w, \d, \s and \b in %q are not supported on text that is not ASCII`, r.Pattern).Suggest("list the characters, as in [0-9]"))
	}
	return p
}

// isInUnicodeClass reports whether a character is in \w or \s for Python, but not for Go.
func isInUnicodeClass(r rune) bool {
	if r < utf8.RuneSelf {
		return py.IsSpace(r) && !strings.ContainsRune(" \t\n\f\r", r)
	}
	return unicode.IsLetter(r) || unicode.IsNumber(r) || py.IsSpace(r)
}

func compile(pattern, dollar string) *program {
	programs.Lock()
	defer programs.Unlock()
	key := [2]string{pattern, dollar}
	if p := programs.byCode[key]; p != nil {
		return p
	}
	p := &program{dollar: dollar}
	code := p.translate(pattern)
	tree, err := syntax.Parse(code, syntax.Perl)
	if err != nil {
		panic(py.Errorf("%v", err).Suggest("look-ahead, look-behind and back-references are not supported"))
	}
	mayBeEmpty(tree)
	p.search = withContext(`(?s:.*?)(` + code + `)`)
	p.longest = sync.OnceValue(func() [2]*regexp.Regexp {
		both := withContext(`(` + (&program{dollar: `(?m:$)`}).translateParts(pattern) + `)`)
		both[0].Longest()
		both[1].Longest()
		return both
	})
	if programs.byCode == nil {
		programs.byCode = map[[2]string]*program{}
	}
	programs.byCode[key] = p
	return p
}

func withContext(code string) [2]*regexp.Regexp {
	return [2]*regexp.Regexp{mustCompile(`\A` + code), mustCompile(`\A(?s:.)` + code)}
}

func mustCompile(code string) *regexp.Regexp {
	re, err := regexp.Compile(code)
	if err != nil {
		panic(py.Errorf("%v", err))
	}
	return re
}

// mayBeEmpty reports whether an expression can match the empty string. It fails for a
// repetition of such an expression, which Python ends at another point.
func mayBeEmpty(re *syntax.Regexp) bool {
	empty := 0
	for _, sub := range re.Sub {
		if mayBeEmpty(sub) {
			empty++
		}
	}
	switch re.Op {
	case syntax.OpLiteral, syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return false
	case syntax.OpAlternate:
		return empty > 0
	case syntax.OpStar, syntax.OpPlus, syntax.OpRepeat:
		if empty > 0 {
			panic(py.Errorf("repeating a group that may be empty is not supported"))
		}
		return re.Op != syntax.OpPlus && re.Min == 0
	}
	return re.Op == syntax.OpQuest || empty == len(re.Sub)
}

var (
	patternPart   = model.Pattern(`(?s)\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\{,\d*\}|\$`)
	escapePart    = model.Pattern(`(?s)\\.|\[`)
	multilineFlag = model.Pattern(`^(\(\?[is]+\))*\(\?[is]*m[is]*\)`)
)

func (p *program) translate(pattern string) string {
	parts := patternPart().FindAllStringIndex(pattern, -1)
	if n := len(parts); n > 0 && pattern[parts[n-1][0]:] == "$" && !multilineFlag().MatchString(pattern) {
		// This $ ends the pattern, so it can consume a trailing newline, which find then excludes from the match.
		return p.translateParts(pattern[:len(pattern)-1]) + `(?P<` + endGroup + `>)\n?\z`
	}
	return p.translateParts(pattern)
}

// endGroup names the group that marks the end of a match.
const endGroup = "0end"

func (p *program) translateParts(pattern string) string {
	return patternPart().ReplaceAllStringFunc(pattern, func(part string) string {
		switch part[0] {
		case '{':
			return "{0" + part[1:]
		case '[':
			return "[" + escapePart().ReplaceAllStringFunc(part[1:], p.translateEscape)
		case '$':
			if multilineFlag().MatchString(pattern) {
				return part
			}
			p.hasDollar = true
			return p.dollar
		}
		return p.translateEscape(part)
	})
}

func (p *program) translateEscape(escape string) string {
	switch {
	case escape == "[": // Python has no POSIX classes such as [:alpha:]
		return `\[`
	case escape == `\Z`:
		return `\z`
	case strings.Contains("123456789pPQzC", escape[1:]):
		panic(py.Errorf("%s in a regular expression is not supported", escape))
	case strings.Contains("wWdDsSbB", escape[1:]):
		p.hasClass = true
	}
	return escape
}

// Match holds the offsets of the whole match and its groups in a text.
type Match struct {
	program *program
	text    string
	offsets []int
}

// Start returns the offset of the match.
func (m Match) Start() int { return m.offsets[0] }

// Groups returns how many groups the pattern has.
func (m Match) Groups() int { return len(m.offsets)/2 - 1 }

// Group returns the text of a group, given by number or name. It returns None if the group did not participate in the
// match.
func (m Match) Group(name string) py.Value {
	i, err := strconv.Atoi(name)
	if err != nil {
		i = m.program.search[0].SubexpIndex(name) - 1
	}
	switch {
	case i < 0 || i > m.Groups():
		panic(py.Errorf("the regular expression has no group %s", name))
	case m.offsets[2*i] < 0:
		return py.None{}
	}
	return py.Str(m.text[m.offsets[2*i]:m.offsets[2*i+1]])
}

// Find returns the first n matches, or all for a negative n.
func (r Regex) Find(text string, n int) (matches []Match) {
	p := r.compileFor(text)
	for at := 0; at <= len(text) && len(matches) != n; {
		offsets := find(p.search, text, at)
		if offsets == nil {
			break
		}
		matches, at = append(matches, Match{p, text, offsets}), offsets[1]
		if offsets[0] == at && len(matches) != n {
			// After an empty match, Python looks for a longer match at the same offset.
			if longest := find(p.longest(), text, at); longest != nil && longest[1] > at {
				panic(py.Errorf("the regular expression %q prefers an empty match, which is not supported", r.Pattern))
			}
			_, size := utf8.DecodeRuneInString(text[at:])
			at += max(size, 1)
		}
	}
	return matches
}

// find returns the offsets of the first match at or after offset at, or nil.
func find(search [2]*regexp.Regexp, text string, at int) []int {
	_, context := utf8.DecodeLastRuneInString(text[:at])
	offsets := search[min(context, 1)].FindStringSubmatchIndex(text[at-context:])
	if offsets == nil {
		return nil
	}
	for i := range offsets {
		if offsets[i] >= 0 {
			offsets[i] += at - context
		}
	}
	if end := 2 * search[0].SubexpIndex(endGroup); end > 0 {
		if offsets[end] >= 0 {
			offsets[3] = offsets[end]
		}
		offsets = offsets[:end]
	}
	return offsets[2:]
}

var replacementPart = model.Pattern(`(?s)\\(?:g<\w+>|\d+|.?)`)

// Replace replaces the first n matches in text. replacement uses Python's syntax.
func (r Regex) Replace(text, replacement string, n int) string {
	var b strings.Builder
	end := 0
	for _, m := range r.Find(text, n) {
		b.WriteString(text[end:m.Start()])
		b.WriteString(replacementPart().ReplaceAllStringFunc(replacement, m.expand))
		end = m.offsets[1]
	}
	return b.String() + text[end:]
}

func (m Match) expand(escape string) string {
	name := escape[1:]
	switch {
	case strings.HasPrefix(name, "g<"):
		name = name[2 : len(name)-1]
	case name != "" && name[0] >= '1' && name[0] <= '9' && len(name) <= 2:
	case len(name) == 1 && strings.Contains(`abfnrtv\`, name):
		i := strings.Index(`abfnrtv\`, name)
		return "\a\b\f\n\r\t\v\\"[i : i+1]
	case name == "" || name[0] >= '0' && name[0] <= '9' || name[0]|0x20 >= 'a' && name[0]|0x20 <= 'z':
		panic(py.Errorf("the escape %s in a replacement is not supported", escape))
	default:
		return escape
	}
	text, _ := m.Group(name).(py.Str)
	return string(text)
}
