package outside_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/testdata/tier"
)

func TestJSONFactHasTheValueOfTheSameYAML(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`1`, ` true `, `"a"`, `[]`, `{}`, `[0, -0, -7, 1.10, 1e3, 12345678901234567890, false, null, "null", "1", ""]`,
		`{"b": {"<<": {"x": 1}, "": [[], {}]}, "a": null}`, "{\r\n\t\"a\"\n:\t[1 ,2\n]\n}\n",
		`["a\"]", "\\", "\/\b\n\u00e4\u0000", "\ud83d\ude00", "\ud83d", "ä, :#"]`,
	} {
		got, err := outside.ParseFact(text, "json", nil)
		want, wrong := outside.ParseFact(string(parse.FromJSON([]byte(text))), "yaml", nil)
		if err != nil || wrong != nil || !reflect.DeepEqual(describe(got), describe(want)) {
			t.Errorf("%s is %#v (%v), want %#v (%v)", text, got, err, want, wrong)
		}
	}
}

// describe returns the JSON of a value, and the Go type of each scalar. It omits the positions, which only YAML has.
func describe(v any) []string {
	list := []string{value.JSON(v)}
	value.EachScalar(v, func(scalar any) { list = append(list, fmt.Sprintf("%T", scalar)) })
	return list
}

func TestLastOfEqualJSONKeysWins(t *testing.T) {
	t.Parallel()
	got, err := outside.ParseFact(`{"b": 1, "a": {"//": "one", "//": "two"}, "b": [2]}`, "json", nil)
	if want := `{"b":[2],"a":{"//":"two"}}`; err != nil || value.JSON(got) != want {
		t.Errorf("%s (%v), want %s", value.JSON(got), err, want)
	}
}

func TestLargestJSONFactLoads(t *testing.T) {
	tier.RequireLong(t, "it parses 16 MiB")
	t.Parallel()
	const items = 8<<20 - 1
	got, err := outside.ParseFact("["+strings.Repeat("0,", items-1)+"0]", "json", new(budget.Budget))
	if list, _ := got.([]any); len(list) != items {
		t.Errorf("%d items, want %d: %v", len(list), items, err)
	}
}

func TestRefusedFactSaysWhyAndQuotesNothing(t *testing.T) {
	t.Parallel()
	nest := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	aliases := "a0: &a0 [x, x]\n"
	for n := range 25 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", n+1, n)
	}
	for _, tt := range []struct{ format, text, want string }{
		{"json", "\n", "it is empty or null"},
		{"json", `["hunter22"`, "it is not valid JSON (line 1): it ends too early"},
		{"json", "{\n// hunter22\n}", "it is not valid JSON (line 2): JSON has no comments"},
		{"json", "[1,\n]", "it is not valid JSON (line 2): JSON allows no comma after the last item"},
		{"json", "[\nhunter22]", "it is not valid JSON (line 2)"},
		{"json", "{}\nhunter22", "it is not valid JSON (line 2)"},
		{"json", "{\"a\": 1,\n}", "it is not valid JSON (line 2): JSON allows no comma after the last item"},
		{"json", "[\"\\hunter22\"]", "it is not valid JSON (line 1)"},
		{"json", "null", "it is empty or null"},
		{"json", nest(101), "it exceeds a limit: nested deeper than 100 levels"},
		{"json", nest(20_000), "it exceeds a limit: nested deeper than 100 levels"},
		{"yaml", "a: 1\nb: 'hunter22", "it is not valid YAML (line 2)"},
		{"yaml", "hunter22: 1\nhunter22: 2", "such as a repeated key, a tag or a second document (line 2)"},
		{"yaml", nest(101), "it exceeds a limit: nested deeper than 100 levels"},
		{"yaml", nest(20_000), "it exceeds a limit: nested deeper than 100 levels"},
		{"yaml", aliases, "it exceeds a limit: too many aliases"},
		{"yaml", strings.Repeat("- 0\n", 1_600_000), "it exceeds a limit: more than 1,500,000 values"},
	} {
		v, err := outside.ParseFact(tt.text, tt.format, new(budget.Budget))
		if got := fmt.Sprint(err); v != nil || !strings.Contains(got, tt.want) || strings.Contains(got, "hunter22") {
			t.Errorf("%s %.30q: %T and %s, want no value and %s", tt.format, tt.text, v, got, tt.want)
		}
	}
	for _, format := range []string{"json", "yaml"} {
		spent := new(budget.Budget)
		spent.Spend(budget.TextBytes, 256<<20)
		if _, err := outside.ParseFact("[1]", format, spent); !strings.Contains(fmt.Sprint(err), "too large to load") {
			t.Errorf("%s without a budget: %v", format, err)
		}
	}
}

func TestFactEncodings(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"\uFEFFé\r\n":            "é <nil>",
		"\xff\xfe\xe9\x00\n\x00": "é <nil>",
		"\xff\xfe\xe9\x00\n":     "<nil> it is not UTF-8 text",
		"\uFEFF\xe9":             "<nil> it is not UTF-8 text",
	} {
		v, err := outside.ParseFact(text, "text", nil)
		if got := fmt.Sprintf("%v %v", v, err); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
