package condition_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/testdata/tier"
)

// namesWith returns names in which var.v has a value, and env.E is set if the value is a string.
func namesWith(v any, cache *condition.Cache, b *budget.Budget) condition.Names {
	return condition.Names{
		Cache: cache, Budget: b, Vars: []string{"v"},
		Var: func(string) (any, *condition.Error) {
			if v == nil {
				return nil, &condition.Error{NoValue: true}
			}
			return v, nil
		},
		Env: func(string) (string, bool) {
			text, isSet := v.(string)
			return text, isSet
		},
	}
}

func describeResults(code string, names condition.Names) string {
	var holds bool
	var result any
	c, wrong := condition.Compile(code, names)
	if wrong == nil {
		holds, wrong = c.Holds()
	}
	c, err := condition.CompileValue(code, names)
	if err == nil {
		result, err = c.ValueOf(c.Inputs())
	}
	return fmt.Sprintf("%v, %v; %#v, %v", holds, wrong, result, err)
}

func TestCacheChangesNoResult(t *testing.T) {
	tier.RequireLong(t, "it tries every pair of values")
	t.Parallel()
	type m = map[string]any
	values := []any{
		nil, 1, 2, "1", "b", true, value.Word("True"),
		value.Spelled{Text: "no"},
		[]any{},
		[]any{1},
		[]any{"b"},
		[]any{1, "b"},
		[]any{1, value.Word("True")},
		[]any{m{"port": 1}},
		[]any{m{"port": "1"}},
		[]any{m{"port": "1"}, m{"port": "1", "x": 1}},
		m{},
		m{"port": 1},
		m{"port": "1"},
		m{"port": nil},
		m{"prot": 1},
		m{"x": true},
		m{"x": value.Word("True")},
	}
	for _, code := range []string{
		`var.v`, `var.v == 1`, `var.v == True`, `var.v + var.v`, `var.v < "c"`, `var.v ?? nil`, `var.v.port == 1`, `var.v?.port ?? 2`,
		`var.v["po" + "rt"] == 1`, `var.v[0] == 1`, `true in var.v`, `all(var.v, .port == 1)`, `all(values(var.v), # == true)`,
		`env.E ?? "unset"`, `env.E + "x"`,
	} {
		for range 2 { // of any two values, each comes first once
			slices.Reverse(values)
			cache := new(condition.Cache)
			for _, v := range values {
				if got, want := describeResults(code, namesWith(v, cache, nil)), describeResults(code, namesWith(v, nil, nil)); got != want {
					t.Fatalf("%s with %#v:\n%s\nwant\n%s", code, v, got, want)
				}
			}
		}
	}
}

func TestCacheChargesEachProgramOnce(t *testing.T) {
	t.Parallel()
	const code = `var.v?.a == 1 or "" matches "a{1000}b{1000}c{1000}d{1000}"`
	cache, b := new(condition.Cache), new(budget.Budget)
	for n := range 1000 {
		if _, err := condition.Compile(code, namesWith(map[string]any{"a": n, fmt.Sprint(n): n}, cache, b)); err != nil {
			t.Fatalf("with the value %d: %v", n, err)
		}
	}
	b.Spend(budget.CodeBytes, 2<<20)
	if _, err := condition.Compile(code, namesWith(map[string]any{}, cache, b)); err == nil {
		t.Error("a program for another type was compiled without a budget")
	}
}

func TestFullCacheKeepsNoMore(t *testing.T) {
	t.Parallel()
	b := new(budget.Budget)
	names := namesWith(1, new(condition.Cache), b)
	code := func(n int) string { return fmt.Sprintf("%d in [var.v%s]", n, strings.Repeat(",0", 1000)) }
	for n := range 60 {
		if _, err := condition.Compile(code(n), names); err != nil {
			t.Fatal(err)
		}
	}
	b.Spend(budget.CodeBytes, 2<<20)
	for n, want := range map[int]bool{0: true, 59: false} {
		if _, err := condition.Compile(code(n), names); (err == nil) != want {
			t.Errorf("condition %d is kept: %t, want %t", n, err == nil, want)
		}
	}
}
