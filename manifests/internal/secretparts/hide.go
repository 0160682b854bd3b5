package secretparts

import (
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// Hide passes to add the texts and numbers of a value. A bool is not redacted: its two
// values are everywhere.
func Hide(v any, add func(string)) {
	value.EachScalar(v, func(scalar any) {
		if _, isWord := scalar.(value.Word); isWord || scalar == nil || scalar == (value.Null{}) || value.TypeOf(scalar) == value.Bool {
			return
		}
		text, _ := value.Text(scalar)
		add(text)
	})
}

// HideDefault is Hide for the default of a secret before its expressions are
// evaluated: every text in it, and the text after ":-" or "??" in an expression.
func HideDefault(v any, add func(string)) {
	value.EachScalar(v, func(scalar any) {
		text, isText := scalar.(string)
		if !isText || !value.MayHaveExpression(text) {
			Hide(scalar, add)
			return
		}
		parts, problems := value.Widest().Parse(text)
		if len(problems) > 0 && !strings.HasPrefix(text, "${") { // a password with ${ in it
			Hide(text[problems[0].At:], add)
		}
		for _, p := range parts {
			if p.Expr != nil && p.Expr.Default != "" {
				Hide(p.Expr.Default, add)
			}
			if p.Expr != nil {
				Hide(p.Expr.Fallbacks(), add)
			}
		}
	})
}
