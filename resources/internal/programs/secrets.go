package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// hasText reports whether the text of some scalar in a value passes a test.
func hasText(v any, test func(string) bool) (found bool) {
	value.EachScalar(v, func(scalar any) { found = found || test(toText(scalar)) })
	return found
}

// hasSecret reports whether a value has to stay out of the record.
func (r *resource) hasSecret(v any) bool {
	if !r.recordsCredentials() {
		return hasText(v, r.isRedacted)
	}
	return r.hasOtherSecret(v) || hasText(v, func(text string) bool { // the password may be a secret by itself
		return slices.ContainsFunc(secret.ListCredentials(text), func(found string) bool { return r.isRedacted(strings.TrimPrefix(found, ":")) })
	})
}

func (r *resource) isRedacted(text string) bool { return r.env.Redact.Redact(text) != text }

// hasOtherSecret reports whether a value has a secret outside of the credentials of its URLs.
func (r *resource) hasOtherSecret(v any) bool {
	return hasText(v, func(text string) bool {
		return secret.HideCredentials(r.env.Redact.Redact(text)) != secret.HideCredentials(text)
	})
}

// recordsCredentials reports whether records keep the credentials of URLs. Before edition 3, the
// program of a project may rely on them to remove its object.
func (k *kind) recordsCredentials() bool {
	return k.Dir != "" && k.Prune && !model.HidesURLCredentials.In(k.Edition)
}

// hasCredentials reports whether a property that is recorded has a URL with credentials.
func (r *resource) hasCredentials() bool {
	return !r.sensitive && slices.ContainsFunc(r.Values, func(e value.Entry) bool {
		return hasText(e.Value, func(text string) bool { return secret.ListCredentials(text) != nil }) && !r.hasSecret(e.Value)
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

// hide returns a text of the program without the secrets that the redactor does not know: the
// credentials of URLs, and what @former has given to a secret property, such as a hash.
func (r *resource) hide(text string) string {
	return secret.HideCredentials(r.formerSecrets.Redact(text))
}

// hideCredentials returns texts without the credentials of their URLs. The redactor does not know those of the machine.
func hideCredentials(texts []string) []string {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = secret.HideCredentials(texts[i])
	}
	return texts
}
