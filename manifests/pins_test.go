package manifests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func pinningProject(text string) (manifests.Source, []model.Type) {
	return project(text, map[string]string{
		"types/app/type.yaml":   "resources: [file: [code: {path: /code}], exec: [migrate: {command: x, pins: file#code}]]",
		"types/board/type.yaml": "vars: {pins: {type: int}}\nresources: [file: ['/gpio${var.pins}': {}]]",
		"more.yaml":             "resources: [exec: [migrate: {pins: file#/a}]]",
		"again.yaml":            "again: 1",
	}, nil)
}

func describePins(m *model.Manifest) string {
	var lines []string
	for _, r := range m.Resources {
		if len(r.Undo.Pins)+len(r.Upstream) > 0 {
			lines = append(lines, fmt.Sprint(r.ID(), r.Undo.Pins, len(r.Upstream), " edges"))
		}
	}
	return strings.Join(lines, "; ")
}

func TestPinsAreResolvedWithoutEdges(t *testing.T) {
	t.Parallel()
	const inApp = "exec#app#a/migrate[file#/code] 0 edges"
	for _, row := range []struct{ situation, text, want string }{
		{
			"a pattern and an alias", "resources: [exec: [m: {pins: [file#/x*, file#y]}], file: [/x1: {}, /y: {alias: y}]]",
			"exec#m[file#/x1 file#/y] 0 edges",
		},
		{"a loop without items", "resources: [exec: [m: {pins: 'file#/x*'}], file: ['/x${each.key}': {for_each: []}]]", ""},
		{"a command in a type names a part of it", "resources: [app: [a: {}]]", inApp},
		{
			"an instance stands for its resources", "resources: [app: [a: {}], exec: [m: {pins: app#a}]]",
			inApp + "; exec#m[file#/code exec#app#a/migrate] 0 edges",
		},
		{"a command of an include", "include: more.yaml\nresources: [file: [/a: {}]]", "exec#migrate[file#/a] 0 edges"},
		{"a type has a property of that name", "resources: [board: [b: {pins: 40}]]", ""},
	} {
		src, types := pinningProject(row.text)
		for _, form := range []string{"written", "rendered"} {
			m, problems, _ := manifests.Load(src, types)
			if m == nil {
				t.Fatalf("%s, %s: %v", row.situation, form, problems)
			}
			if got := describePins(m); got != row.want {
				t.Errorf("%s, %s:\ngot  %s\nwant %s", row.situation, form, got, row.want)
			}
			src.Bytes, _, _ = manifests.Render(src, types)
		}
	}
}

func TestPinsAndAgainAreRefused(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ situation, text, want string }{
		{"a typo in a reference", "resources: [file: [/code: {}], exec: [m: {pins: file#/cod}]]", `did you mean "file#/code"?`},
		{"a command without a record", "resources: [file: [/a: {}], exec: [m: {pins: file#/a, unchanged: true}]]", "not recorded"},
		{"a negative number", "again: -1", "cannot be negative"},
		{"the key in an include", "include: again.yaml", "belongs in the manifest that includes"},
	} {
		_, problems, _ := manifests.Load(pinningProject(row.text))
		if len(problems) != 1 || problems[0].Line != 1 || !strings.Contains(problems[0].Message+problems[0].Suggestion, row.want) {
			t.Errorf("%s: got %+v, want %s", row.situation, problems, row.want)
		}
	}
}

func TestAgainIsLoaded(t *testing.T) {
	t.Parallel()
	if m, problems, _ := manifests.Load(pinningProject("again: 2")); m == nil || m.Again != 2 {
		t.Errorf("got %+v, %v", m, problems)
	}
}
