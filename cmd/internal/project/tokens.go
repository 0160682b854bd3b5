package project

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// NewDeclaredRedactor returns a redactor like l.Redactor, without the secrets that only their names have declared.
func (l *Loaded) NewDeclaredRedactor() *secret.Redactor {
	if l.Whole == nil || len(l.Whole.Tokens) == 0 {
		return l.Redactor
	}
	isToken := map[string]bool{}
	for _, token := range l.Whole.Tokens {
		isToken[token] = true
	}
	redactor, _ := secret.New(slices.DeleteFunc(slices.Clone(l.Secrets), func(text string) bool { return isToken[text] }))
	return redactor
}

// warnProbableSecrets warns of each resource whose name has an inserted value of the level secret.Probable.
func (l *Loaded) warnProbableSecrets(m *model.Manifest) (warnings []model.Problem) {
	for _, pair := range slices.Concat(m.Unstored, l.RatedVariables) {
		name, text, _ := strings.Cut(pair, "=")
		if secret.Rate(name, text) != secret.Probable || l.Redactor.Redact(text) != text {
			continue
		}
		for i := range m.Resources {
			if r := &m.Resources[i]; strings.Contains(r.Name, text) {
				warnings = append(warnings, model.Problem{
					Pos: r.Pos, Note: true, Message: "the value of " + name + " is shown in the name of this resource",
					Suggestion: "if it is a secret, give the resource another name",
				})
			}
		}
	}
	return warnings
}
