package meter_test

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/expr-lang/expr"

	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/meter"
)

var env = map[string]any{
	"text": "a,b", "long": strings.Repeat("a", 100_000), "list": []any{3, 1, 2}, "m": map[string]any{"a": map[string]any{"b": 1}},
}

func compile(t *testing.T, code string, b *budget.Budget) *meter.Program {
	t.Helper()
	checked, err := expr.Compile(code, expr.Env(env))
	if err != nil {
		t.Fatal(err)
	}
	p, err := meter.New(checked, b, expr.Env(env))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestCountingChangesNoResult(t *testing.T) {
	for _, code := range []string{
		`1 + list[0] * 2`, `nil`, `m.x?.y ?? "none"`, `m.x?.y == nil`, `m?.[text]?.b`, `text in ["a,b"]`, `"a" in m`, `list[0] in 1..5`, `1 < list[0] < 5`,
		`text matches "^a,[a-z]{1,3}$"`, `text not matches "x"`, `split(text, ",") | map(upper(#)) | join("-")`, `len(filter(list, # > 1))`,
		`map(filter(list, # > 1), # * 2)`, `filter(list, # > 1)[0]`, `reduce(list, #acc + #, 10)`, `sortBy(list, #, "desc")`, `sum(list)`, `count([true, false])`,
		`let x = text + text; {x: x, y: [x]}`, `text[1:]`, `date("2020-01-02").Year()`, `list[5]`, `int(text)`, `false && list[5] == 1`,
	} {
		plain, err := expr.Compile(code, expr.Env(env))
		if err != nil {
			t.Fatal(err)
		}
		want, wantErr := expr.Run(plain, env)
		if got, err := compile(t, code, nil).Run(env); !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%s = %v, %v; want %v, %v", code, got, err, want, wantErr)
		}
	}
}

// double returns code that makes a value of the one before it, sixty times.
func double(format string) string {
	code := "let v0 = text; "
	for n := range 60 {
		code += fmt.Sprintf("let v%d = %s; ", n+1, fmt.Sprintf(format, n))
	}
	return code + "v60"
}

func TestEndlessWorkIsStopped(t *testing.T) {
	for _, code := range []string{
		double("v%[1]d + v%[1]d"), double("[v%[1]d, v%[1]d]"), `reduce(1..100, #acc + #acc, text)`,
		`repeat(long, 900000)`, `replace(long, "a", long)`, `join(split(long, ""), long)`, `uniq(1..100000)`,
		`let l = 1..100000; all(l, all(l, true))`, `map(filter(1..100000, true), upper(long))`, `long matches "(a?b?){900}c"`,
	} {
		if _, err := compile(t, code, nil).Run(env); !errors.Is(err, meter.ErrTooLong) {
			t.Errorf("%.60s: %v", code, err)
		}
	}
}

func TestAnExpressionMakesMegabytesOfText(t *testing.T) {
	if got, err := compile(t, `len(join(map(1..30, long), ""))`, nil).Run(env); got != 3_000_000 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestEvaluationsShareABudget(t *testing.T) {
	b := new(budget.Budget)
	p := compile(t, `long == long + ""`, b)
	for range 10_000 {
		if _, err := p.Run(env); err != nil {
			if !b.IsExhausted() {
				t.Errorf("the budget is not exhausted: %v", err)
			}
			return
		}
	}
	t.Error("no evaluation was refused")
}

func TestNestedComparisonsAreNotCompiled(t *testing.T) {
	for _, format := range []string{"(0 < %s < 2 ? 1 : 0)", "(%s in 0..2 ? 1 : 0)"} {
		code := "list[0]"
		for range 50 {
			code = fmt.Sprintf(format, code)
		}
		if _, err := meter.Parse(code, nil, nil); !errors.Is(err, meter.ErrTooLong) {
			t.Errorf("%s: %v", format, err)
		}
	}
}

func TestMapsAreListedInTheOrderOfTheirKeys(t *testing.T) {
	p := compile(t, `let x = {c: 1, a: 2, d: 3, b: 4}; [keys(x), values(x), toPairs(x), fromPairs(toPairs(x)).d, 0 < values(x)[0] < 3]`, nil)
	for range 50 {
		if got, err := p.Run(env); fmt.Sprint(got) != "[[a b c d] [2 4 1 3] [[a 2] [b 4] [c 1] [d 3]] 3 true]" {
			t.Fatalf("got %v, %v", got, err)
		}
	}
}

func TestOverflowIsRefused(t *testing.T) {
	limits := map[string]any{"big": math.MaxInt, "small": math.MinInt}
	for code, want := range map[string]bool{
		`big + 1`: true, `small + -1`: true, `small - 1`: true, `0 - small`: true, `big * 2`: true, `-1 * small`: true,
		`small * -1`: true, `-small`: true, `abs(small)`: true, `int(big * 2.0)`: true,
		`big + 0`: false, `big + small`: false, `small - 0`: false, `-1 - small`: false, `big * -1`: false,
		`0 * big`: false, `-big`: false, `big + 1.0`: false, `int(small * 1.0)`: false,
	} {
		checked, err := expr.Compile(code, expr.Env(limits))
		if err != nil {
			t.Fatal(err)
		}
		p, err := meter.New(checked, nil, expr.Env(limits))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := p.Run(limits); errors.Is(err, meter.ErrOverflow) != want {
			t.Errorf("%s = %v, %v", code, got, err)
		}
	}
}
