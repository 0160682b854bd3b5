package value

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// LaterFunctions lists the functions that were added after Functions. In manifest edition 1, a ${…} that begins with a
// call of one of them is literal text.
var LaterFunctions = []string{"basename", "dirname", "fromBase64", "fromJSON", "regexEscape", "regexFind", "regexReplace", "sha256", "toBase64", "toJSON", "urlencode"}

// isOfEdition2 reports whether a function existed when manifest edition 2 was released. An unterminated call of a newer
// function is literal text, not an error.
func isOfEdition2(name string) bool {
	return IsFunction(name) && name != "regexEscape" && name != "urlencode"
}

// IsFunction reports whether conditions and expressions may call a function.
func IsFunction(name string) bool {
	return slices.Contains(Functions, name) || slices.Contains(LaterFunctions, name)
}

// Widest returns the most permissive syntax. It finds the expressions of every manifest edition, and may also match literal
// text.
func Widest() Syntax { return Syntax{AnyOperand: true, Outputs: true} }

var (
	// otherLanguage matches the start of a shell parameter, such as ${F:-app.env.local} or ${#list[@]}, or of a CI
	// expression such as ${{ env.X }}. A bare name is never an operand in settle.
	otherLanguage = model.Pattern(`^\$\{(?:[#@*$?:]|!?[A-Za-z_]\w*(?:$|[^\w( .])|\d+(?:[:#}?^,@]|=[^=]|%[^\w (]|%%|/[^\w (])|\{\s*(?:[^\w\s"'}]|\w+\s*[^\w\s:]|\w+\s+\w|'[^']*'\s*[^\s:]))`)
	// numberRange matches the start of a range such as ${1..5}, which is an expression even without a path.
	numberRange = model.Pattern(`^\$\{ *\d+ *\.\.`)
)

// ScanOperands scans the ${…} at the start of text by the rules of manifest edition 2: it is an expression if any operand
// is a path such as var.x. Otherwise ScanOperands returns nil.
func ScanOperands(text string) *Expr { return scanOperands(text, false) }

func scanOperands(text string, outputs bool) *Expr {
	if name := wordAt(text[len("${"):]); name != "" && strings.HasPrefix(text[len("${")+len(name):], "}") { // fast path for shell variables such as ${HOME}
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

// ScanWhole parses text as code if it consists of exactly one ${…}, and returns nil otherwise. The code need not contain
// a path. For outputs, see Syntax.Outputs.
func ScanWhole(text string, outputs bool) *Expr {
	e := &Expr{}
	if !strings.HasPrefix(text, "${") || !e.scanCodeWith(text, len("${"), outputs) || e.Text != text {
		return nil
	}
	return e
}

// findCode returns the expression at the start of text, which begins with ${ but not with a path. isCut reports whether the
// expression is unterminated.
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

// isNested reports whether text begins with an expression that refers to a value and contains another ${, such as
// ${upper(${var.x})}.
func isNested(text string) bool {
	_, inner, found := strings.Cut(text[len("${"):min(len(text), maxCode)], "${")
	root, _, _ := strings.Cut(inner, ".")
	e := &Expr{}
	return found && !e.scanCode(text, len("${")) && (len(e.Paths) > 0 || slices.Contains(Roots, root))
}

// followsName reports whether the identifier at offset at is a field selector, as in #.host or a.env, rather than the start
// of a path.
func followsName(text string, at int) bool {
	return strings.ContainsAny(text[at-1:at], "#.") && !strings.HasSuffix(text[:at], "..")
}
