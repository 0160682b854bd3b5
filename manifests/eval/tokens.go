package eval

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/environ"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// A value that an expression reads from outside the manifest is rated by its name; see secret.Rate. The manifest's own values
// are not, because a setting such as `pull_secret: registry-credentials` would make a configuration file private.

// ratedValues has the values that expressions have read from outside the manifest, and that may be secrets.
type ratedValues struct {
	tokens    entry.Secrets   // the secrets that only their name has declared
	declared  map[string]bool // the other secrets
	variables entry.Secrets   // see RatedVariables
	unstored  map[string]string
}

// hideToken makes text a secret of the manifest.
func (e *Env) hideToken(text string) {
	e.rated.tokens.Add(text)
	e.secrets.Add(text)
}

// rateGiven rates the value that a variable has got from a flag, the environment or a file. The key of a map is the name of
// its value.
func (e *Env) rateGiven(name string, given any) {
	switch given := given.(type) {
	case value.Map:
		for _, field := range given {
			e.rateGiven(name+"."+field.Key, field.Value)
		}
	case []any:
		for _, item := range given {
			e.rateGiven(name, item)
		}
	default:
		text, _ := value.Text(given)
		level := secret.Rate(name[strings.LastIndexByte(name, '.')+1:], text)
		if level == secret.Plain || isPlaceholder(text) {
			return
		}
		if e.rated.variables.Add(name + "=" + text); level == secret.Token {
			e.hideToken(text)
		}
	}
}

// rateEnviron rates an environment variable. A long value with an ordinary name may be a secret too, so it is not stored.
func (e *Env) rateEnviron(name, text string) {
	switch {
	case secret.Rate(name, text) == secret.Token:
		e.hideToken(text)
	case secret.IsLongEnough(text) && !secret.IsPath(text) && !environ.IsOfSession(name) && !environ.IsOfJob(name):
		e.rated.unstored = entry.Put(e.rated.unstored, text, name)
	}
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

// RatedVariables returns the given variables whose names suggest a secret, as NAME=VALUE.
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
