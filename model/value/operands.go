package value

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// LaterFunctions are further functions like Functions. In edition 1, a ${…} that begins with a call of one is text.
var LaterFunctions = []string{"basename", "dirname", "fromBase64", "fromJSON", "regexEscape", "regexFind", "regexReplace", "sha256", "toBase64", "toJSON", "urlencode"}

// isOfEdition2 reports whether edition 2 was released with a function. An unfinished call of another one is text there.
func isOfEdition2(name string) bool {
	return IsFunction(name) && name != "regexEscape" && name != "urlencode"
}

// IsFunction reports whether conditions and expressions may call a function.
func IsFunction(name string) bool {
	return slices.Contains(Functions, name) || slices.Contains(LaterFunctions, name)
}

// Widest returns the syntax that finds the expressions of every manifest, and some text besides.
func Widest() Syntax { return Syntax{AnyOperand: true, Outputs: true} }

var (
	// otherLanguage matches the beginning of a parameter of a shell, such as ${F:-app.env.local} or
	// ${#list[@]}, and of an expression of a CI system, ${{ env.X }}. A bare name is no operand of ours.
	otherLanguage = model.Pattern(`^\$\{(?:[#@*$?:]|!?[A-Za-z_]\w*(?:$|[^\w( .])|\d+(?:[:#}?^,@]|=[^=]|%[^\w (]|%%|/[^\w (])|\{\s*(?:[^\w\s"'}]|\w+\s*[^\w\s:]|\w+\s+\w|'[^']*'\s*[^\s:]))`)
	// numberRange matches the beginning of a range, which needs no other operand.
	numberRange = model.Pattern(`^\$\{ *\d+ *\.\.`)
)

// ScanOperands reads the start of a text, from its ${ to the matching brace, as an expression of
// edition 2: code in which some operand is a path. It returns nil for anything else.
func ScanOperands(text string) *Expr { return scanOperands(text, false) }

func scanOperands(text string, outputs bool) *Expr {
	if name := wordAt(text[len("${"):]); name != "" && strings.HasPrefix(text[len("${")+len(name):], "}") { // the usual ${HOME}
		return nil
	}
	head := text[:min(len(text), maxCode)]
	if otherLanguage().MatchString(head) {
		return nil
	}
	e := &Expr{}
	if !e.scanCodeWith(text, len("${"), outputs) || len(e.Paths) == 0 && !numberRange().MatchString(head) && !wrapsLookup(e.Code) {
		return nil
	}
	return e
}

// ScanWhole reads a text that is one ${…} as code, which needs no path. It returns nil for any other text.
// outputs is Syntax.Outputs.
func ScanWhole(text string, outputs bool) *Expr {
	e := &Expr{}
	if !strings.HasPrefix(text, "${") || !e.scanCodeWith(text, len("${"), outputs) || e.Text != text {
		return nil
	}
	return e
}

// findCode returns the code at the start of a text, which begins with ${ and not with a path.
// isCut reports code without an end.
func (s Syntax) findCode(text string) (code *Expr, isCut bool) {
	function := functionAt(text[len("${"):])
	switch {
	case s.AnyOperand && !otherForm().MatchString(text[:min(len(text), maxOtherForm)]):
		code = scanOperands(text, s.Outputs)
		return code, code == nil && isOfEdition2(function) && (scanCutCode(text) != nil || isNested(text))
	case !slices.Contains(Functions, function):
		return nil, false
	}
	if code = ScanCode(text); code != nil && (s.IsOurs == nil || s.IsOurs(code)) {
		code.IsCall = true
		return code, false
	}
	cut := scanCutCode(text)
	return nil, cut != nil && (s.IsOurs == nil || s.IsOurs(cut))
}

// isNested reports whether a text begins with code that names a value and has another ${ in it, as
// ${upper(${var.x})} does.
func isNested(text string) bool {
	_, inner, found := strings.Cut(text[len("${"):min(len(text), maxCode)], "${")
	root, _, _ := strings.Cut(inner, ".")
	e := &Expr{}
	return found && !e.scanCode(text, len("${")) && (len(e.Paths) > 0 || slices.Contains(Roots, root))
}

// followsName reports whether the word at an offset is a key of something else, as in #.host or a.env.
func followsName(text string, at int) bool {
	return strings.ContainsAny(text[at-1:at], "#.") && !strings.HasSuffix(text[:at], "..")
}
