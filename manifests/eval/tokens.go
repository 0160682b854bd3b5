package eval

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/secretparts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/envname"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// A value that an expression reads from outside the manifest is rated by its name; see secret.Rate. The manifest's own values
// are not, because a setting such as `pull_secret: registry-credentials` would make a configuration file private.

// ratedValues has the values that expressions have read from outside the manifest, and that may be secrets.
type ratedValues struct {
	tokens    entry.Secrets     // the secrets that only their name has declared
	declared  map[string]bool   // the other secrets
	variables entry.Secrets     // see RatedVariables
	unstored  map[string]string // see UnstoredEnviron; the names by their values

	probable    entry.Secrets // see ProbableSecrets
	credentials entry.Secrets // of URLs, which are hidden only inside a URL

	knownTokens, knownProbable secretparts.Known // find the results that derive from tokens and probable
}

// HideToken makes text a secret of the manifest that is not declared as one.
func (e *Env) HideToken(text string) {
	e.rated.tokens.Add(text)
	e.secrets.Add(text)
}

// rate hides text according to its level, and the credentials of its URLs. It reports whether it has hidden anything.
func (e *Env) rate(text string, level secret.Level) bool {
	switch level {
	case secret.Token:
		e.HideToken(text)
	case secret.Probable:
		e.rated.probable.Add(text)
	case secret.Plain:
	}
	all := secret.ListCommandCredentials(text)
	for _, credentials := range all {
		e.rated.credentials.Add(credentials)
		for _, token := range secret.ListTokens(credentials) {
			e.HideToken(token)
		}
	}
	return level != secret.Plain || len(all) > 0
}

// rateGiven rates the value that a variable has got from a flag, the environment or a file.
func (e *Env) rateGiven(name string, given any) {
	if text, isText := value.Text(given); !isText {
		e.rateEntries(name, given, false)
	} else if !isPlaceholder(text) && e.rate(text, secret.Rate(name, text)) {
		e.rated.variables.Add(name + "=" + text)
	}
}

// rateEntries rates the strings in a map or a list. The key of a map is the name of its value. inSecrets is set directly
// below a name such as `passwords`, where the keys are users or services.
func (e *Env) rateEntries(name string, given any, inSecrets bool) {
	switch given := given.(type) {
	case value.Map:
		for _, field := range given {
			e.rateEntries(field.Key, field.Value, secret.IsPasswordName(name) && secret.IsFieldName(name))
		}
	case []any:
		for _, item := range given {
			e.rateEntries(name, item, inSecrets)
		}
	default:
		text, _ := value.Text(given)
		level := secret.Plain
		if name != "key" { // as in {key: max_connections, value: 100}
			level = secret.Rate(name, text)
		}
		if inSecrets {
			level = max(level, secret.Rate("pass", text))
		}
		if !isPlaceholder(text) {
			e.rate(text, level)
		}
	}
}

// rateEnviron rates an environment variable. A long value with an ordinary name may be a secret too, so it is not stored. The
// name of a release is stored, because the job that rolls the release back has another one.
func (e *Env) rateEnviron(name, text string) {
	level := secret.Rate(name, text)
	e.rate(text, level)
	isPublic := secret.IsPath(text) || envname.IsOfSession(name) || envname.IsOfJob(name) || envname.IsOfRelease(name)
	if level == secret.Probable || level == secret.Plain && secret.IsLongEnough(text) && !isPublic {
		e.rated.unstored = entry.Put(e.rated.unstored, text, name)
	}
}

// runWithSecrets runs an expression, and hides the parts of its result that derive from a secret or a probable secret.
func (e *Env) runWithSecrets(c *condition.Condition, code string) (any, error) {
	count := len(e.secrets.Values())
	result, err := e.hidden.Run(c, code, &e.secrets)
	if len(e.secrets.Values()) > count && len(e.rated.tokens.Values()) > 0 {
		e.rated.knownTokens.Follow(c, code, result, &e.rated.tokens)
	}
	if err == nil && len(e.rated.probable.Values()) > 0 {
		e.rated.knownProbable.Follow(c, code, result, &e.rated.probable)
	}
	return result, err
}

// ProbableSecrets returns the values that output and the state must not show, although they are no secrets of the manifest.
func (e *Env) ProbableSecrets() []string {
	return slices.Concat(e.rated.probable.Values(), e.rated.credentials.Values())
}

// containsUnstored reports whether text has a value of UnstoredEnviron.
func (e *Env) containsUnstored(text string) bool {
	for unstored := range e.rated.unstored {
		if strings.Contains(text, unstored) {
			return true
		}
	}
	return false
}

// ListTokens returns the secrets that are secrets only because of their names.
func (e *Env) ListTokens() []string {
	return slices.DeleteFunc(slices.Clone(e.rated.tokens.Values()), func(text string) bool { return e.rated.declared[text] })
}

// RatedVariables returns the given variables that have a token or a probable secret, as NAME=VALUE.
func (e *Env) RatedVariables() []string { return e.rated.variables.Values() }

// UnstoredEnviron returns model.Manifest.Unstored.
func (e *Env) UnstoredEnviron() (pairs []string) {
	for _, text := range slices.Sorted(maps.Keys(e.rated.unstored)) {
		pairs = append(pairs, e.rated.unstored[text]+"="+text)
	}
	return pairs
}

// InsertsSecretInto reports whether an expression in v has put a secret into name. A literal word that equals a secret does not
// count.
func (e *Env) InsertsSecretInto(name string, v model.Value) bool {
	return slices.ContainsFunc(v.Placeholders.Each(), func(p model.Placeholder) bool {
		isInserted := func(text string) bool {
			return len(text) >= secret.MinLength && strings.Contains(p.Text, text) && strings.Contains(name, text)
		}
		return slices.ContainsFunc(e.secrets.Values(), isInserted) || slices.ContainsFunc(e.hidden.All, isInserted)
	})
}
