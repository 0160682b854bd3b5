package typetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWhichFaultsFailASkippedCase(t *testing.T) {
	const (
		instance = "- role: [main]"
		unknown  = "resources: [no_such_type: [x: {}]]"
		takes    = "vars: {text: {type: string}}\nresources: [file: [/a: {content: '${var.text}'}]]"
	)
	reads := Resources{Text: "- role: [main: {text: a}]\n- file: [/b: {jinja: made}]"}
	for _, row := range []struct {
		name, role string
		c          Case
		want       string
	}{
		{"an unknown type", unknown, Case{}, `unknown type "no_such_type"`},
		{"also beside a setup", unknown, Case{Setup: "touch a"}, `unknown type "no_such_type"`},
		{"also beside a file of the setup", "vars: {text: a}\n" + unknown, Case{Resources: reads, Setup: "touch made"}, `unknown type "no_such_type"`},
		{"also as a host", unknown, Case{As: "web1"}, `unknown type "no_such_type"`},
		{"a missing template", "resources: [file: [/a: {jinja: a.j2}]]", Case{Setup: "touch a"}, `read "a.j2"`},
		{"a misspelled property of the case", takes, Case{Resources: Resources{Text: "- role: [main: {txet: a}]"}}, `unknown property "txet"`},
		{"a file that nothing makes", takes, Case{Resources: reads}, "made"},

		{"a file that the setup may make", takes, Case{Resources: reads, Setup: "echo a >made"}, ""},
		{"also if the type reads it", "resources: [file: [/a: {jinja: '${var.name}'}]]", Case{Resources: Resources{Text: "- role: ['@DIR@/made']"}, Setup: "touch made"}, ""},
		{"a lookup", takes, Case{Resources: Resources{Text: `- role: [main: {text: '${jinja.lookup("file", "made")}'}]`}, Setup: "touch made"}, ""},
		{"a pattern", takes, Case{Resources: Resources{Text: `- role: ['${each.key}': {for_each: '${files("made/*")}', text: a}]`}, Setup: "mkdir made; touch made/a"}, ""},
		{"a file of the case", takes, Case{Resources: reads, Files: map[string]string{"made": "a"}}, ""},
		{"a file of the machine", "resources: [file: [/a: {jinja: /no/such.j2}]]", Case{}, ""},
		{"a fact", "check: [{that: host.family == 'other', message: no}]\nresources: []", Case{}, ""},
		{"a variable of the environment", takes, Case{Resources: Resources{Text: "- role: [main: {text: '${env.NO_SUCH_NAME}'}]"}}, ""},
		{"a type that the setup adds", unknown, Case{Setup: "settle type add no_such_type"}, ""},
		{"a type among the files", unknown, Case{Files: map[string]string{"types/no_such_type/type.yaml": "resources: []"}}, ""},
		{"a manifest that the setup completes", takes, Case{Resources: Resources{Text: "- role: [main: {KEY: a}]"}, Setup: "sed -i s/KEY/text/ settle.yaml"}, ""},
		{"a value of the hosts", takes, Case{As: "web1", Resources: Resources{Text: "- role: [main: {text: '${var.own}'}]"}}, ""},
		{"the conflict that the case wants", takes, Case{Resources: Resources{Text: "- role: [a: {text: a}, b: {text: b}]"}, Conflict: []string{"a", "b"}}, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			types := t.TempDir()
			if err := os.Mkdir(filepath.Join(types, "role"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(types, "role", "type.yaml"), []byte(row.role), 0o600); err != nil {
				t.Fatal(err)
			}
			if row.c.Resources.Text == "" {
				row.c.Resources.Text = instance
			}
			err := (&Suite{typesFrom: []string{types}}).validateSkipped(t.Context(), &row.c)
			if (err == nil) != (row.want == "") || !strings.Contains(fmt.Sprint(err), row.want) {
				t.Errorf("got %v, want %q", err, row.want)
			}
		})
	}
}

func TestNoShippedCaseFailsWhenItIsSkipped(t *testing.T) {
	roles, err := filepath.Abs("../../../../manifests/catalogue/roles")
	if err != nil {
		t.Fatal(err)
	}
	suite := &Suite{typesFrom: []string{roles}}
	for _, dir := range []string{roles, "../../../../resources/servers/library/types"} {
		paths, _ := filepath.Glob(filepath.Join(dir, "*", casesFile)) // the pattern is valid
		if len(paths) == 0 {
			t.Fatalf("%s has no cases", dir)
		}
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			cases, _ := ReadCases(path, text) // the contract test reports their mistakes
			for _, c := range cases {
				if err := suite.validateSkipped(t.Context(), &c); err != nil {
					t.Error(err)
				}
			}
		}
	}
}
