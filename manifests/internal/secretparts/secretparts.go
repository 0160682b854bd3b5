// Package secretparts finds the parts of a computed value that derive from a secret. The redactor only matches exact
// strings, so it would miss a secret that an expression has upper-cased or split. To find such parts, the expression runs
// again with dummy values for the secrets, and the results are compared. Package eval calls it. Start at Known.Run.
package secretparts

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
)

// shortest is the minimum length, in bytes, of a string that the redactor hides.
const shortest = 4

// Finder searches values for secrets. It caches its results, because a loop passes the same values to many expressions. The
// zero value is ready for use.
type Finder struct {
	compared map[string]int // per string: number of secrets checked so far, or -1 if it contains one
}

// Mask returns a copy of inputs in which each scalar that contains a secret is replaced by a dummy of the same type, and
// whether it found any. Between calls, secrets may only be appended to.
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
		case condition.JinjaCaller: // a lookup may read a secret that is not in inputs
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

// replace returns a dummy value of the same type as scalar.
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

// Secrets returns the scalars in result that depend on a secret. other is the result of the same code with masked inputs,
// or nil if that failed. Literals in the code and non-secret inputs count as public.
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

// Known holds the secrets that expressions may read.
type Known struct {
	Finder
	All   []string // secrets from the environment, followed by those from variables
	taken int      // number of variable secrets already in All
}

// List adds the new entries of ofVariables to All, and returns All.
func (k *Known) List(ofVariables []string) []string {
	k.All, k.taken = append(k.All, ofVariables[k.taken:]...), len(ofVariables)
	return k.All
}

// ListLines returns the trimmed lines of text that are long enough to redact, which excludes lines such as "}".
func ListLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); len(line) >= shortest {
			lines = append(lines, line)
		}
	}
	return lines
}
