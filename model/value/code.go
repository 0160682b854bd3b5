package value

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Facts are the names under host.
var Facts = []string{
	"os", "family", "distribution", "version", "major", "codename", "arch", "hostname", "fqdn", "kernel", "cpus", "memory_mb",
	"virtualization", "ipv4", "ipv6", "interfaces",
}

// Functions are the functions that conditions and expressions may call. Each depends on its arguments only.
var Functions = []string{
	"abs", "all", "any", "ceil", "concat", "count", "filter", "find", "first", "flatten", "float", "floor", "get", "hasPrefix",
	"hasSuffix", "int", "join", "keys", "last", "len", "lower", "map", "max", "min", "none", "one", "replace", "round", "sort",
	"split", "string", "trim", "trimPrefix", "trimSuffix", "uniq", "upper", "values", "version",
}

// maxCode limits the length of code in bytes.
const maxCode = 4096

// Syntax says how a text is split into parts.
type Syntax struct {
	Content bool // every $${ stands for ${, as in the content of a file
	// IsOurs reports whether a call of one of Functions is an expression. Terraform and JavaScript
	// write calls the same way, and their text has to stay as it is. Nil means that every call
	// with a path in it is one.
	IsOurs func(call *Expr) bool
	// AnyOperand makes an expression of every ${…} with a path among its operands, as edition 2 does.
	// IsOurs is not asked then.
	AnyOperand bool
	Outputs    bool // with AnyOperand: the path of an output is such an operand, as in edition 3
}

// Has reports whether a text has an expression or an escaped one.
func (s Syntax) Has(text string) bool {
	start, _, _ := s.find(text, 0)
	return start >= 0
}

// MayHaveExpression is HasExpression for a text whose manifest is not known yet: every call counts.
func MayHaveExpression(text string) bool { return Widest().Has(text) }

// needsNoManifest reports whether a call is an expression in a manifest without variables and
// loops, such as one that settle has rendered.
func needsNoManifest(call *Expr) bool {
	return call.FindForeign(func(string) bool { return false }, false) == nil && call.NamesOurs()
}

// FindForeign returns the first path in the code that names an undeclared variable, or an item
// where there is none. It returns nil when there is no such path.
func (e *Expr) FindForeign(isDeclared func(name string) bool, hasItem bool) *Expr {
	for _, p := range e.Paths {
		if p.Root == "var" && !isDeclared(p.Path[0]) || p.Root == "each" && !hasItem {
			return p
		}
	}
	return nil
}

// NamesOurs reports whether the code names a variable, a fact or an item. Other languages have
// env and self too.
func (e *Expr) NamesOurs() bool {
	return slices.ContainsFunc(e.Paths, func(p *Expr) bool {
		return p.Root == "var" || p.Root == "each" || p.Root == "host" && slices.Contains(Facts, p.Path[0])
	})
}

// fallback matches a string after ??.
var fallback = model.Pattern(`\?\?\s*(?:"([^"]+)"|'([^']+)')`)

// Fallbacks returns the strings that the code gives as defaults, as a list.
func (e *Expr) Fallbacks() (list []any) {
	if e.Code == "" {
		return nil
	}
	for _, m := range fallback().FindAllStringSubmatch(e.Code, -1) {
		list = append(list, m[1]+m[2])
	}
	return list
}

// Function returns the name that the code begins with a call of, "" for other code.
func (e *Expr) Function() string { return functionAt(e.Code) }

func functionAt(text string) string {
	name := wordAt(text)
	if !strings.HasPrefix(text[len(name):], "(") {
		return ""
	}
	return name
}

func wordAt(text string) string {
	end := 0
	for end < len(text) && isWordByte(text[end], end > 0) {
		end++
	}
	return text[:end]
}

// ScanCode reads the start of a text, from its ${ to the matching brace, as code with at least one
// path in it. It returns nil for anything else.
func ScanCode(text string) *Expr {
	e := &Expr{}
	if !e.scanCode(text, len("${")) || len(e.Paths) == 0 {
		return nil
	}
	return e
}

// scanCutCode is ScanCode for a text without a closing brace. YAML cuts an unquoted value at " #".
func scanCutCode(text string) *Expr {
	e := &Expr{}
	if len(text) > maxCode || strings.Contains(text, "}") || e.scanCode(text, len("${")) || len(e.Paths) == 0 {
		return nil
	}
	return e
}

// parseCode makes code of an expression that is more than a path.
func (e *Expr) parseCode(text string) *Problem {
	at := len("${")
	if e.Raw {
		at += len(raw + ".")
	}
	if !e.scanCodeWith(text, at, true) {
		return &Problem{Advice: model.Advice{Message: fmt.Sprintf("%q has no end", Short(text)), Suggestion: `close its quotes and braces, and name values in it without "${"`}}
	}
	e.Root, e.Path, e.Keys = "", nil, nil
	return nil
}

// scanCode sets the text, the code and the paths of an expression whose code begins at an offset.
// It returns false when the code has no end, or another ${ in it.
func (e *Expr) scanCode(text string, at int) bool { return e.scanCodeWith(text, at, false) }

// scanCodeWith is scanCode that may also find the paths of outputs.
func (e *Expr) scanCodeWith(text string, at int, outputs bool) bool {
	text = text[:min(len(text), maxCode)]
	if inner := strings.Index(text[at:], "${"); inner >= 0 {
		text = text[:at+inner]
	}
	var code strings.Builder
	for depth := 0; at < len(text); {
		token := tokenAt(text[at:])
		isRoot := slices.Contains(Roots, token) || outputs && token == OutputRoot
		if isRoot && (!followsName(text, at) || e.Raw && code.Len() == 0) {
			at = e.scanPathInCode(text, at, &code)
			continue
		}
		switch token {
		case "{":
			depth++
		case "}":
			if depth--; depth < 0 {
				e.Text, e.Code = text[:at+1], code.String()
				return true
			}
		}
		code.WriteString(token)
		at += len(token)
	}
	return false
}

// tokenAt returns the word or the quoted string at the start of a text, or else its first byte.
func tokenAt(text string) string {
	if word := wordAt(text); word != "" {
		return word
	}
	quote := text[0]
	if quote != '"' && quote != '\'' && quote != '`' {
		return text[:1]
	}
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == quote:
			return text[:i+1]
		case text[i] == '\\' && quote != '`':
			i++
		}
	}
	return text
}

// scanPathInCode copies the path that begins at an offset into the code, and returns its end. It
// puts steps such as .0 and .br-lan into brackets: paths have them, and the language of the code does not.
func (e *Expr) scanPathInCode(text string, at int, code *strings.Builder) int {
	p := &Expr{Root: wordAt(text[at:])}
	code.WriteString(p.Root)
	for at += len(p.Root); ; {
		written, name := stepAt(text[at:])
		if name == "" {
			break
		}
		switch dot := strings.TrimSuffix(written, name); {
		case name == wordAt(name) || written[0] == '[':
			code.WriteString(written)
		case strings.Trim(name, "0123456789") == "" && len(p.Path) > 0:
			fmt.Fprintf(code, "%s[%s]", optionalMark(dot), name)
		default:
			fmt.Fprintf(code, "%s[%q]", optionalMark(dot), name)
		}
		p.Path, at = append(p.Path, name), at+len(written)
	}
	if len(p.Path) > 0 {
		p.Text = "${" + p.Root + "." + strings.Join(p.Path, ".") + "}"
		e.Paths = append(e.Paths, p)
	}
	return at
}

func optionalMark(dot string) string {
	if dot == "?." {
		return dot
	}
	return ""
}

// stepAt returns the step of a path at the start of a text, and its name. Both are "" without one.
func stepAt(text string) (written, name string) {
	if strings.HasPrefix(text, `["`) || strings.HasPrefix(text, `['`) {
		name, end, _ := scanQuotedKey(text, 1)
		return text[:end], name
	}
	rest, ok := strings.CutPrefix(strings.TrimPrefix(text, "?"), ".")
	if !ok {
		return "", ""
	}
	end := 0
	for end < len(rest) && (isWordByte(rest[end], true) || end > 0 && isDashOfName(rest[end:])) {
		end++
	}
	return text[:len(text)-len(rest)+end], rest[:end]
}

// isDashOfName reports whether a text begins with a dash that is no subtraction: a word follows it
// that is neither a root nor a function.
func isDashOfName(text string) bool {
	rest, ok := strings.CutPrefix(text, "-")
	word := wordAt(rest)
	return ok && word != "" && functionAt(rest) == "" && (!slices.Contains(Roots, word) || !strings.HasPrefix(rest[len(word):], "."))
}
