package secretparts

import (
	"errors"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model/condition"
)

// Run evaluates an expression, and adds to secrets the parts of the result that derive from a secret.
func (k *Known) Run(c *condition.Condition, code string, secrets *entry.Secrets) (any, error) {
	result, err := c.ValueOf(c.Inputs())
	if err != nil {
		return nil, k.HideCause(c, err, secrets)
	}
	k.Follow(c, code, result, secrets)
	return result, nil
}

// Follow adds to secrets the parts of an expression's result that derive from a secret.
func (k *Known) Follow(c *condition.Condition, code string, result any, secrets *entry.Secrets) {
	masked, hasSecret := k.maskInputs(c, secrets)
	if !hasSecret {
		return
	}
	other, _ := c.ValueOf(masked) // if this fails, the whole result counts as secret
	for _, text := range Secrets(result, other, code, masked) {
		parts := []string{text}
		if lines := ListLines(text); c.CallsJinja() && len(lines) > 0 { // a lookup may return a whole file, so redact by line
			parts = lines
		}
		for _, part := range parts {
			secrets.Add(part)
		}
	}
}

func (k *Known) maskInputs(c *condition.Condition, secrets *entry.Secrets) (map[string]any, bool) {
	return k.Mask(c.Inputs(), k.List(secrets.Values()))
}

// HideCause replaces an evaluation error with a generic one if its message depends on a secret, and so may quote part of
// it.
func (k *Known) HideCause(c *condition.Condition, err error, secrets *entry.Secrets) error {
	wrong, ok := errors.AsType[*condition.Error](err)
	if !ok || wrong.Message == "" { // without a message, the cause was reported elsewhere
		return err
	}
	masked, hasSecret := k.maskInputs(c, secrets)
	if !hasSecret || wrong.NoValue || !wrong.OfValues {
		return err
	}
	_, otherErr := c.ValueOf(masked)
	if other, ok := errors.AsType[*condition.Error](otherErr); ok && other.Advice == wrong.Advice {
		return err
	}
	return &condition.Error{Line: wrong.Line, Column: wrong.Column, OfValues: true, Message: "it cannot be computed", Suggestion: "the cause is hidden, because it uses a secret"}
}
