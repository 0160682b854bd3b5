package importer

import (
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

func TestValuesBecomeExpressions(t *testing.T) {
	for value, want := range map[string]string{
		"a":                        "'a'",
		`""`:                       "''",
		"yes":                      "true",
		`"yes"`:                    "'yes'",
		"12":                       "12",
		"null":                     "none",
		`"{{ a.b[0] }}"`:           "a.b[0]",
		`"{{ a | int }}"`:          "(a | int)",
		`"/{{ a }}/{{ b }}"`:       "('/' ~ a ~ '/' ~ b)",
		"[a, {b: 1}]":              "['a', { 'b': 1 }]",
		"0644":                     "", // YAML and Jinja read it differently
		"it's":                     "",
		`"{% if a %}b{% endif %}"`: "",
	} {
		var document yaml.Node
		if err := yaml.Unmarshal([]byte(value), &document); err != nil {
			t.Fatal(err)
		}
		if got, ok := toExpression(document.Content[0]); got != want || ok != (want != "") {
			t.Errorf("%s: got %q, %t, want %q", value, got, ok, want)
		}
	}
}

func TestNamesInText(t *testing.T) {
	for text, want := range map[string]string{
		"plain words":                     "",
		"a {{ b.c | d(e) }} f":            "b e",
		`{{ 'a' ~ b["c"] }}`:              "b",
		"{% if a %}b{% endif %}":          "if a endif",
		"{{ ansible_facts['packages'] }}": "ansible_facts ansible_facts.packages",
	} {
		if got := strings.Join(listNamesInText(text), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestConditionsKeepTheirMeaningTogether(t *testing.T) {
	for conditions, want := range map[string]string{
		"a or b":          "a or b",
		"a or b;c":        "(a or b) and c",
		"a if b else c;d": "(a if b else c) and d",
		"{{ a }};b\n > 1": "a and b > 1",
	} {
		if got := conjoin(strings.Split(conditions, ";")); got != want {
			t.Errorf("%q: got %q, want %q", conditions, got, want)
		}
	}
}

func TestPatternsBecomeConditions(t *testing.T) {
	const web, db1 = `"web" in inventory.group_names`, `inventory.name == "db1"`
	for pattern, want := range map[string]string{
		"all":      "",
		"web":      web,
		"web,db1":  web + " or " + db1,
		"all:!db1": "not (" + db1 + ")",
		"db1:&web": "(" + db1 + ") and (" + web + ")",
		"new":      `"new" in inventory.group_names or inventory.name == "new"`,
		"w*":       `inventory.name matches "^w.*$" or any(inventory.group_names, {# matches "^w.*$"})`,
	} {
		if got := translatePatterns([]string{pattern}, []string{"web"}, []string{"db1"}); got != want {
			t.Errorf("%s: got %s, want %s", pattern, got, want)
		}
	}
}
