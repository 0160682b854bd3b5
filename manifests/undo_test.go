package manifests_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

func TestUndoIsAutoUnlessItIsGiven(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]model.UndoMode{
		"": model.UndoAuto, "undo: auto": model.UndoAuto, "undo: manual": model.UndoManual, "undo: never": model.UndoNever,
	} {
		m, problems, _ := manifests.Load(project(keys+"\nresources: []", nil, nil))
		if m == nil || m.Undo != want {
			t.Errorf("%q: got %+v and %v, want %s", keys, m, problems, want)
		}
	}
}

func TestUndoFalseKeepsResourcesAndInstances(t *testing.T) {
	t.Parallel()
	m, problems, _ := manifests.Load(project(`resources:
  - file: [/a: {undo: false}, /b: {undo: true}, /c: {}]
  - job: [kept: {undo: false}, undone: {}]
  - own: [x: {undo: false}]`, map[string]string{
		"types/job/type.yaml": "resources: [exec: [run: {command: 'true'}], file: ['/${var.name}': {}]]",
		"types/own/type.yaml": "vars: {undo: true}\nresources: [file: [/own: {}]]",
	}, nil))
	if m == nil {
		t.Fatal(problems)
	}
	var staying []string
	for i := range m.Resources {
		if m.Resources[i].Undo.Stays {
			staying = append(staying, m.Resources[i].ID())
		}
	}
	if got, want := strings.Join(staying, " "), "file#/a exec#job#kept/run file#/kept"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
