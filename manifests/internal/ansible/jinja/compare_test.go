package jinja

import (
	"slices"
	"strings"
	"testing"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func TestTheOutputIsThatOf219(t *testing.T) {
	checkCases(t, "testdata/cases-2.19.txt", &py.Rules{IsNative: true})
}

// A rule of 2.19 that does not ask Rules.ChooseNative would change a result without a note.
func TestEveryDifferenceIsReported(t *testing.T) {
	values := read(t, "testdata/values.json")
	for line := range strings.Lines(read(t, "testdata/cases.txt") + read(t, "testdata/cases-2.19.txt")) {
		template, _, _ := strings.Cut(strings.ReplaceAll(strings.TrimPrefix(line, "refused: "), "↵", "\n"), "  →  ")
		text, isValue := strings.CutPrefix(template, "value: ")
		f, both, native := NewFile("t.j2", text), newContext(values, &py.Rules{Compares: true}), newContext(values, &py.Rules{IsNative: true})
		if isValue {
			former, reported, failure := f.EvaluateBoth(both)
			if v, _ := f.Evaluate(native); failure == nil && py.Identical(former, v) != (reported == nil) {
				t.Errorf("%s: 2.14 has %#v and 2.19 has %#v, but the comparison has %#v", template, former, v, reported)
			}
			continue
		}
		former, d, failure := f.RenderBoth(both)
		got, nativeFailure := f.Render(native)
		if isSame := got == former && nativeFailure == nil; failure == nil && isSame != (d == nil) {
			t.Errorf("%s: 2.14 gives %q and 2.19 gives %q, but the difference is %+v", template, former, got, d)
		}
	}
}

func TestAnOrdinaryTemplateIsRenderedOnce(t *testing.T) {
	f := NewFile("t.j2", "{% for k, v in limits.items() %}{{ k }}={{ v + 1 }}{% endfor %}{{ nothing }}{{ ports }}{{ config | to_json }}{{ missing | default(yes) | bool }}")
	replay := f.record(newContext(read(t, "testdata/values.json"), &py.Rules{Compares: true}), func(c Context) {
		if _, failure := f.Render(c); failure != nil {
			t.Error(failure.Message)
		}
	})
	if replay != nil {
		t.Error("the template would be rendered a second time")
	}
}

func TestTheComparisonAsksForNothing(t *testing.T) {
	var asked []string
	c := Context{Rules: &py.Rules{Compares: true}, Lookup: func(name string) py.Value {
		asked = append(asked, name)
		return py.None{}
	}}
	_, d, _ := NewFile("t.j2", "a\n{% if a | bool is false %}{{ b }}{% endif %}").RenderBoth(c)
	if d == nil || d.Line != 2 || !slices.Equal(asked, []string{"a"}) {
		t.Errorf("got %+v after questions for %q", d, asked)
	}
}
