// Package secretparts finds the parts of a computed value that come from a secret. A redactor knows a
// secret only as it is, and not in upper case or cut into pieces.
package secretparts

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
)

// shortest is the length in bytes below which a redactor hides nothing.
const shortest = 4

// Finder searches values for secrets. It remembers its answers, because a loop gives the same
// values to many computations. The zero value is ready for use.
type Finder struct {
	compared map[string]int // by text: how many of the secrets it does not contain, -1 when it contains one
}

// Mask returns inputs with other values of the same types in place of those that contain a secret,
// and whether there is any. The list of secrets may only grow from call to call.
func (f *Finder) Mask(inputs map[string]any, secrets []string) (masked map[string]any, found bool) {
	if len(secrets) == 0 {
		return inputs, false
	}
	var mask func(v any) any
	mask = func(v any) any {
		switch v := v.(type) {
		case map[string]any:
			return convertMap(v, mask)
		case map[string]string:
			return convertMap(v, func(text string) string { masked, _ := mask(text).(string); return masked })
		case condition.JinjaCaller: // a lookup may read a secret that is no input
			found = found || v != nil
			return condition.JinjaCaller(func(call condition.JinjaCall) (any, *model.Advice) {
				call.IsTrial = true
				result, mistake := v(call)
				return mask(result), mistake
			})
		case []any:
			list := slices.Clone(v)
			for i := range list {
				list[i] = mask(list[i])
			}
			return list
		}
		if text, _ := value.Text(v); !f.containsSecret(text, secrets) {
			return v
		}
		found = true
		return replace(v)
	}
	return convertMap(inputs, mask), found
}

func convertMap[V any](m map[string]V, convert func(V) V) map[string]V {
	converted := make(map[string]V, len(m))
	for key, v := range m {
		converted[key] = convert(v)
	}
	return converted
}

// replace returns a value of the same type that has nothing in common with a scalar.
func replace(scalar any) any {
	switch v := scalar.(type) {
	case int:
		return ^v
	case string, value.Spelled:
		return "\x01"
	}
	return scalar
}

func (f *Finder) containsSecret(text string, secrets []string) bool {
	from := f.compared[text]
	if from < 0 || len(text) < shortest {
		return from < 0
	}
	if f.compared == nil {
		f.compared = map[string]int{}
	}
	f.compared[text] = len(secrets)
	if slices.ContainsFunc(secrets[from:], func(s string) bool { return len(s) >= shortest && strings.Contains(text, s) }) {
		f.compared[text] = -1
	}
	return f.compared[text] < 0
}

// Secrets returns the scalars of a result that depend on a secret. other is the result of the same code
// over masked inputs, nil when it has none. Strings in the code itself are public, and so are the
// inputs that are no secrets.
func Secrets(result, other any, code string, masked map[string]any) []string {
	public := map[string]bool{}
	for _, v := range []any{other, value.FromNative(masked)} {
		value.EachScalar(v, func(scalar any) {
			text, _ := value.Text(scalar)
			public[text] = true
		})
	}
	var secrets []string
	value.EachScalar(result, func(scalar any) {
		text, _ := value.Text(scalar)
		if _, isBool := scalar.(bool); !isBool && len(text) >= shortest && !public[text] && !strings.Contains(code, text) {
			secrets = append(secrets, text)
		}
	})
	return secrets
}

// Known are the secrets that code may read.
type Known struct {
	Finder
	All   []string // those of the environment, and then those of variables
	taken int      // how many of the latter
}

// List returns all secrets, given those of the variables so far.
func (k *Known) List(ofVariables []string) []string {
	k.All, k.taken = append(k.All, ofVariables[k.taken:]...), len(ofVariables)
	return k.All
}

// ListLines returns the lines of a text that a redactor can hide. A bracket of JSON is not among them.
func ListLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); len(line) >= shortest {
			lines = append(lines, line)
		}
	}
	return lines
}
