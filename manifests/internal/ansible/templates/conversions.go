package templates

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// This file caches the Jinja form of large maps and lists. Without the cache, N templates that each read a map of N
// entries would take quadratic time.

const (
	// largeWeight is the value.Weigh from which a value is large: a list of 100 strings, or a map of 33.
	largeWeight = 100
	// maxConversions is how many copies of one variable are cached. A template gets a separate copy for each var.NAME.
	maxConversions = 8
)

// IsLarge reports whether v is a map or a list that is worth caching.
func IsLarge(v any) bool { return value.Weigh(v) >= largeWeight }

// Identity identifies a map or a list by its address, in constant time. The zero Identity matches no value.
type Identity struct {
	first  any // points to the first entry or item
	length int
}

// Identify returns the Identity of v. It is zero unless v is a map or a list with content.
func Identify(v any) Identity {
	if m, _ := v.(value.Map); len(m) > 0 {
		return Identity{&m[0], len(m)}
	}
	if list, _ := v.([]any); len(list) > 0 {
		return Identity{&list[0], len(list)}
	}
	return Identity{}
}

// Is reports whether v is the identified value. Manifest values are immutable, so v then has the same content.
func (id Identity) Is(v any) bool { return id.length > 0 && id == Identify(v) }

// conversion is a manifest value in its Jinja form.
type conversion struct {
	source    Identity
	value     py.Value
	braces    []string   // the strings that contain "{"
	mutations int        // Rules.Mutations at the conversion; any later mutation may have changed value
	user      *rendering // the last rendering that used value
}

// convert converts a variable's value for Jinja, and reports unrendered Jinja in its strings.
func (r *rendering) convert(name string, v any) py.Value {
	c := r.findConversion(name, v)
	for _, text := range c.braces {
		r.checkBraces(name, text)
	}
	return c.value
}

// findConversion returns an unchanged conversion of v that r does not use yet. It converts v if there is none.
func (r *rendering) findConversion(name string, v any) conversion {
	cached := r.set.conversions[name]
	at := slices.IndexFunc(cached, func(c *conversion) bool { return c.user != r })
	mayShare := r.isFile && r.reads == nil // the result of a Deferred is kept, and may contain the value
	if mayShare && at >= 0 {
		if c := cached[at]; c.source.Is(v) && c.mutations == r.set.Rules.Mutations {
			c.user = r
			r.spendOnBraces(c.braces)
			return *c
		}
	}
	c := conversion{source: Identify(v), mutations: r.set.Rules.Mutations, user: r}
	c.value = converter{r.Sink, func(text string) { c.braces = append(c.braces, text) }}.convert(v)
	r.spendOnCopy(v)
	switch {
	case !mayShare || !IsLarge(v):
	case at >= 0:
		*cached[at] = c
	case len(cached) < maxConversions:
		r.set.conversions = entry.Put(r.set.conversions, name, append(cached, new(c)))
	}
	return c
}

// spendOnCopy counts the work of converting or copying v. The Jinja engine stops once the budget is exhausted.
func (r *rendering) spendOnCopy(v any) {
	const stepsPerPart = 2
	r.Sink.Budget.Spend(budget.Steps, stepsPerPart*value.Weigh(v))
}

// spendOnBraces counts the work of checkBraces, which each template repeats for a cached value.
func (r *rendering) spendOnBraces(texts []string) {
	const stepsPerText = 10
	for _, text := range texts {
		r.Sink.Budget.Spend(budget.Steps, stepsPerText)
		r.Sink.Budget.Spend(budget.TextBytes, len(text))
	}
}
