package task

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// loadManifest loads text. Its library has the role site, whose instances share a directory.
func loadManifest(t *testing.T, text string) *model.Manifest {
	t.Helper()
	const role = `resources:
  - file: [/srv/sites: {ensure: directory}]
  - exec: [start: {command: "echo ${self.name}", require: "file#/srv/sites"}]
`
	source := manifests.Source{Path: "settle.yaml", Dir: "/srv", Bytes: []byte(text)}
	source.Folders.Library = fstest.MapFS{"site/type.yaml": {Data: []byte(role)}}
	m, problems, _ := manifests.Load(source, resources.Types(resources.World{}))
	if m == nil {
		t.Fatal(problems)
	}
	return m
}

// describeOrder returns the resources of m in their order, each followed by its dependencies.
func describeOrder(m *model.Manifest) (lines []string) {
	for _, n := range m.Order {
		r := &m.Resources[n]
		lines = append(lines, fmt.Sprint(r.ID(), " on request: ", r.OnRequest))
		for _, e := range r.Upstream {
			lines = append(lines, fmt.Sprint("  ", m.Resources[e.On].ID(), " refresh: ", e.Refresh))
		}
	}
	return lines
}

func TestIndexSelectsTheSameAsSelect(t *testing.T) {
	t.Parallel()
	whole := loadManifest(t, `resources:
  - exec:
      - defaults: {command: "true"}
      - deploy: {require: [exec#build, exec#open]}
      - compile: {alias: build}
      - open: {}
      - close: {closes: exec#open}
      - migrate: {on_request: true, before: exec#deploy}
      - reload: {subscribe: [exec#deploy, exec#lint], refreshonly: true}
      - lint: {}
  - site:
      - blue: {require: exec#lint}
      - green: {require: exec#build}
`)
	x := newIndex(whole)
	for first := range x.byName {
		for second := range x.byName {
			for _, reloads := range []map[string]bool{nil, {"exec#reload": true}} {
				names := []string{first, second}
				want := describeOrder(model.Selection{Only: names, Reloads: reloads}.Select(whole))
				if diff := cmp.Diff(want, describeOrder(x.selectNames(names, reloads))); diff != "" {
					t.Errorf("%v, reloads %v:\n%s", names, reloads, diff)
				}
			}
		}
	}
}
