package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// hasText reports whether test is true for any scalar in v.
func hasText(v any, test func(string) bool) (found bool) {
	value.EachScalar(v, func(scalar any) { found = found || test(toText(scalar)) })
	return found
}

// hasSecret reports whether v contains a secret, and so must be omitted from the ownership record.
func (r *resource) hasSecret(v any) bool { return hasText(v, r.isRedacted) }

func (r *resource) isRedacted(text string) bool { return r.redact(text) != text }

// redact removes the declared secrets and, if the state travels, the undeclared tokens.
func (r *resource) redact(text string) string {
	return r.env.RedactState.Redact(r.env.Redact.Redact(text))
}

// hasOtherSecret reports whether v contains a secret other than URL credentials.
func (r *resource) hasOtherSecret(v any) bool {
	return hasText(v, func(text string) bool {
		return secret.HideCredentials(r.redact(text)) != secret.HideCredentials(text)
	})
}

// listSecretValues returns the scalars of the secret properties.
func (r *resource) listSecretValues() (texts []string) {
	for _, e := range r.Values {
		if findProperty(r.Properties, e.Key).Secret {
			value.EachScalar(e.Value, func(scalar any) { texts = append(texts, toText(scalar)) })
		}
	}
	return texts
}

// listHiddenVariables returns SETTLE_HIDDEN_<property> for each map that contains a secret, with the keys of these
// values.
func (r *resource) listHiddenVariables() (env []string) {
	for _, e := range r.Values {
		entries, _ := e.Value.(value.Map)
		hidden := slices.DeleteFunc(slices.Clone(entries), func(entry value.Entry) bool { return !r.hasSecret(entry.Value) })
		if len(hidden) > 0 {
			env = append(env, "SETTLE_HIDDEN_"+e.Key+"="+strings.Join(hidden.Keys(), "\n"))
		}
	}
	return env
}

// hide removes secrets that the run's redactor lacks from script output: URL credentials, and previous values of secret
// properties, such as a password hash.
func (r *resource) hide(text string) string {
	return secret.HideCredentials(r.formerSecrets.Redact(text))
}

// hideCredentials returns texts without URL credentials. The redactor misses credentials that exist only on the machine.
func hideCredentials(texts []string) []string {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = secret.HideCredentials(texts[i])
	}
	return texts
}
