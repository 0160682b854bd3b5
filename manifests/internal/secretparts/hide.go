package secretparts

import (
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// Hide calls add for each string and number in v. Booleans are skipped, since redacting "true" and "false" would garble all
// output.
func Hide(v any, add func(string)) {
	value.EachScalar(v, func(scalar any) {
		if _, isWord := scalar.(value.Word); isWord || scalar == nil || scalar == (value.Null{}) || value.TypeOf(scalar) == value.Bool {
			return
		}
		text, _ := value.Text(scalar)
		add(text)
	})
}

// HideDefault is like Hide for the unevaluated default of a secret variable. It passes on literal strings, and the fallback
// after ":-" or "??" in an expression.
func HideDefault(v any, add func(string)) {
	value.EachScalar(v, func(scalar any) {
		text, isText := scalar.(string)
		if !isText || !value.HasExpression(text) {
			Hide(scalar, add)
			return
		}
		parts, problems := value.Parse(text)
		if len(problems) > 0 && !strings.HasPrefix(text, "${") { // probably a password that contains "${"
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
