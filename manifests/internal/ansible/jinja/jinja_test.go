package jinja

import (
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

var moreCases = flag.String("cases", "", "another file like testdata/cases.txt, in which any template may be refused")

func read(tb testing.TB, path string) string {
	tb.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		tb.Fatal(err)
	}
	return string(data)
}

func newContext(values string, rules *py.Rules) Context {
	all := py.As[*py.Dict](formats.ReadJSON(values))
	return Context{
		Rules:  rules,
		Lookup: func(name string) py.Value { return all.Get(py.Str(name)) },
		Open: func(name string) (*File, error) {
			data, err := os.ReadFile(filepath.Join("testdata", name))
			return NewFile(name, string(data)), err
		},
	}
}

func render(template, values string) (string, *Error) {
	return renderIn(newContext(values, nil), template)
}

func renderIn(c Context, template string) (string, *Error) {
	text, isValue := strings.CutPrefix(template, "value: ")
	if !isValue {
		return NewFile("t.j2", template).Render(c)
	}
	v, failure := NewFile("t.j2", text).Evaluate(c)
	if failure != nil {
		return "", failure
	}
	c.Lookup = func(string) py.Value { return v }
	return NewFile("t.j2", "{{ [it] }}").Render(c)
}

func TestTheOutputIsAnsibles(t *testing.T) {
	checkCases(t, cmp.Or(*moreCases, "testdata/cases.txt"), nil)
}

func checkCases(t *testing.T, path string, rules *py.Rules) {
	t.Helper()
	values := read(t, "testdata/values.json")
	for line := range strings.Lines(read(t, path)) {
		if strings.HasPrefix(line, "## ") {
			continue
		}
		template, answer, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "  →  ")
		template, refused := strings.CutPrefix(template, "refused: ")
		var want string
		if err := json.Unmarshal([]byte(answer), &want); err != nil && (refused || answer != "error") {
			t.Fatalf("%s has no output of Ansible: run testdata/answer.py", template)
		}
		got, failure := renderIn(newContext(values, rules), strings.ReplaceAll(template, "↵", "\n"))
		switch wantsError := refused || answer == "error"; {
		case failure == nil && wantsError:
			t.Errorf("%s\n got %q\nwant an error", template, got)
		case failure != nil && !wantsError && *moreCases != "":
			t.Logf("%s\nrefused: %s", template, failure.Message)
		case failure != nil && !wantsError:
			t.Errorf("%s\n got the error %s\nwant %q", template, failure.Message, want)
		case failure == nil && got != want:
			t.Errorf("%s\n got %q\nwant %q", template, got, want)
		}
	}
}

func TestAMistakeHasItsPlaceAndCause(t *testing.T) {
	for _, c := range []struct {
		template, place, message string
		isSyntax                 bool
	}{
		{"a\r\n  {{ missing }}", "t.j2:2:3", `"missing" is undefined`, false},
		{"#jinja2: trim_blocks: False\n{{ limits.sotf }}", "t.j2:2:1", `a map has no "sotf"`, false},
		{"{% if zero %}\n{% elif n + name %}\n{% endif %}", "t.j2:2:9", "cannot apply + to an integer and a string", false},
		{"{% for p in ports if 1 / (p - 80) %}\n{{ p }}\n{% endfor %}", "t.j2:1:1", "division by zero", false},
		{"{% macro m() %}\n{{ n }}{% endmacro %}\n{{ m() ~ ports[5] }}", "t.j2:3:1", "a list has no item 5", false},
		{"\n{% include 'part.j2' without context %}", "part.j2:1:6", `"n" is undefined`, false},
		{"{{ zero or undef(hint='set zero') }}", "t.j2:1:1", "set zero", false},
		{"{{ n | dirname }}", "t.j2:1:1", "dirname: want a string, got an integer", false},
		{"{{ 'a' * 10 ** 12 }}", "t.j2:1:1", "the result is larger than 256 MB", false},
		{"{{ range(10 ** 5) | join('a' * 10 ** 6) }}", "t.j2:1:1", "join: the result is larger than 256 MB", false},
		{"\n{% for p in ports %}\n{% if p %}\n{% endfor %}", "t.j2:4:4", `unexpected tag "endfor"`, true},
		{"\n{% for p in ports %}\na\n", "t.j2:2:1", "the block is not closed", true},
		{"{{ n }\nb", "t.j2:1:6", "unexpected '}' in the tag that starts in line 1", true},
		{"a\n\xfc", "t.j2:2:1", "the template is not UTF-8 text", true},
		{"{{ " + strings.Repeat("(", 1000) + strings.Repeat(")", 1000) + " }}", "t.j2:1:502", "the template is nested more than 500 deep", true},
	} {
		_, got := render(c.template, read(t, "testdata/values.json"))
		if got == nil || got.Pos.String() != c.place || got.Message != c.message || got.IsSyntax != c.isSyntax {
			t.Errorf("%.80q\n got %+v\nwant %s: %s", c.template, got, c.place, c.message)
		}
	}
}

func TestAnEndlessLoopEndsWithTheBudget(t *testing.T) {
	almostSpent := new(budget.Budget)
	almostSpent.Spend(budget.Steps, 49_000_000)
	c := Context{Lookup: func(string) py.Value { return nil }, Budget: almostSpent}
	_, err := NewFile("t.j2", "{% set l = [1] %}\n{% for x in l %}{{ l.append(x) }}{% endfor %}").Render(c)
	if err == nil || err.Line != 2 || !almostSpent.IsExhausted() {
		t.Errorf("got %+v", err)
	}
}

func TestDoEvaluatesWithoutOutput(t *testing.T) { // in Ansible it needs a setting, so it is not among the cases
	if got, err := render("{% do l.append(1) %}{% do 2 %}{{ l }}", `{"l": []}`); got != "[1]" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestEveryBeginningOfATemplateEndsWithoutACrash(t *testing.T) {
	values := read(t, "testdata/values.json")
	for line := range strings.Lines(read(t, "testdata/cases.txt")) {
		template, _, _ := strings.Cut(strings.ReplaceAll(line, "↵", "\n"), "  →  ")
		for end := 0; end < min(len(template), 100); end += 3 {
			if _, err := render(template[:end], values); err != nil && (err.Message == "" || err.Pos == model.Pos{}) {
				t.Errorf("%q: the error %+v lacks its message or place", template[:end], err)
			}
		}
	}
}
