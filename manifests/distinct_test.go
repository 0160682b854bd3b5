package manifests_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
)

func TestDistinctFrom(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"types/web/type.yaml":   "vars: {port: {type: int}, spare: {type: int, distinct_from: [port, spare]}}\nprogram: run.sh",
		"types/web/run.sh":      "",
		"types/outer/type.yaml": "resources: [web: [inner: {port: 2}]]",
		"types/typo/type.yaml":  "vars: {spare: {type: int, distinct_from: prot}}\nresources: []",
		"again.yaml":            "resources: [web: [a: {spare: 2}]]",
	}
	for _, tt := range []struct{ name, text, want string }{
		{"different values", "resources: [web: [a: {port: 1, spare: 2}, b: {port: 3, spare: 4}]]", ""},
		{"unset in several instances", "resources: [web: [a: {}, b: {}]]", ""},
		{"only a property without the key repeats", "resources: [web: [a: {port: 1, spare: 2}, b: {port: 1}]]", ""},
		{"one instance in two files", "include: [again.yaml]\nresources: [web: [a: {spare: 2}]]", ""},
		{"the other instance is off", "resources: [web: [a: {spare: 2}, b: {port: 2, when: false}]]", ""},
		{"the other instance is absent", "resources: [web: [a: {spare: 2}, b: {port: 2, ensure: absent}]]", ""},
		{"the own instance", "resources: [web: [a: {port: 1, spare: 1}]]", "same value as port of web#a"},
		{"a later instance", "resources: [web: [a: {spare: 2}, b: {port: 2}]]", "same value as port of web#b"},
		{"the same property", "resources: [web: [a: {spare: 2}, b: {spare: 2}]]", "same value as spare of web#b"},
		{"an instance in a role", "resources: [web: [a: {spare: 2}], outer: [x: {}]]", "same value as port of web#inner"},
		{"an unknown property", "resources: [typo: [a: {}]]", `distinct_from: the type has no property "prot"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, problems, _ := manifests.Load(project(tt.text, files, nil))
			var messages []string
			for _, p := range problems {
				messages = append(messages, p.Message)
			}
			if got := strings.Join(messages, "\n"); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
