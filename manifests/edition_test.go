package manifests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

func TestTheKeysEditionAndHoldHaveOneValue(t *testing.T) {
	t.Parallel()
	const step = "is not supported after settle 0.11; delete the key, and read the plan before you apply; see settle help upgrading"
	for _, row := range []struct{ name, main, included, ofType, want string }{
		{name: "no key"},
		{name: "3 everywhere", main: "edition: 3", included: "edition: 3", ofType: "edition: 3"},
		{name: "3 only in an included file", included: "edition: 3"},
		{name: "2 in a type", ofType: "edition: 2", want: "type.yaml:1:10: edition 2 " + step},
		{name: "1", main: "edition: 1", want: ":1:10: edition 1 " + step},
		{name: "2", main: "edition: 2", want: ":1:10: edition 2 " + step},
		{name: "2 in an included file", included: "edition: 2", want: "part.yaml:1:10: edition 2 " + step},
		{name: "1 in a type", ofType: "edition: 1", want: "type.yaml:1:10: edition 1 " + step},
		{name: "4", main: "edition: 4", want: ":1:10: this settle knows no edition after 3, and the file has edition 4; upgrade settle"},
		{name: "4 in a type", ofType: "edition: 4", want: "type.yaml:1:10: this settle knows no edition after 3"},
		{name: "0", main: "edition: 0", want: ":1:10: edition: want 3, got "},
		{name: "a list", main: "edition: [3]", want: ":1:10: edition: want 3, got "},
		{name: "hold: release", main: "hold: release"},
		{name: "hold: edit", main: "hold: edit", want: ":1:7: hold: edit is not supported, because every hold follows one rule; remove this line"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			m, problems, _ := manifests.Load(project(row.main+"\ninclude: part.yaml\nresources: [own: [a: {}]]", map[string]string{
				"part.yaml":           row.included + "\nresources: [file: [/a: {}]]",
				"types/own/type.yaml": row.ofType + "\nresources: [file: [/b: {}]]",
			}, nil))
			if row.want != "" {
				if len(problems) != 1 || !strings.Contains(fmt.Sprint(problems), row.want) {
					t.Errorf("got %v, want only %s", problems, row.want)
				}
				return
			}
			if m == nil {
				t.Fatal(problems)
			}
			if want := row.main == "edition: 3"; m.DeclaresEdition != want {
				t.Errorf("DeclaresEdition is %t, want %t", m.DeclaresEdition, want)
			}
		})
	}
}

func TestRenderAddsNoEdition(t *testing.T) {
	t.Parallel()
	text, problems, _ := manifests.Render(project("resources: [file: [/a: {content: '$${2 * var.n}'}]]", nil, nil))
	if strings.Contains(string(text), "edition") || !strings.Contains(string(text), "$${2 * var.n}") {
		t.Errorf("got %s%v, want the escaped expression and no edition", text, problems)
	}
}
