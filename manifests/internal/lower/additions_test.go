package lower_test

import (
	"testing"

	"github.com/settle-cm/settle/testdata/loadtest"
)

// addingTypes add items to the groups of one user, or to the list dirs of the instance path#main.
var addingTypes = loadtest.Files{
	"types/path/type.yaml": `identity: []
vars: {dirs: {type: list, adds: true}}
resources: [file: [/out: {content: '${join(var.dirs, ":")}'}]]
`,
	"types/a/type.yaml":      "resources: [path: [main: {dirs: [a]}]]",
	"types/b/type.yaml":      "resources: [path: [main: {dirs: [b]}], inner: [main]]",
	"types/c/type.yaml":      "resources: [path: [main: {dirs: [c]}]]",
	"types/inner/type.yaml":  "resources: [path: [main: {dirs: [inner, b]}]]",
	"types/app/type.yaml":    "resources: [user: [ana: {groups: [users]}]]",
	"types/admin/type.yaml":  "resources: [user: [ana: {groups: [sudo]}]]",
	"types/team/type.yaml":   "resources: [admin: [main]]",
	"types/both/type.yaml":   "resources: [app: [main], admin: [main], a: [main], c: [main]]",
	"types/staff/type.yaml":  "resources: [user: [ana: {groups: [users]}]]",
	"types/strict/type.yaml": "resources: [user: [ana: {groups: [users], only_groups: true}]]",
}

func TestListsAreJoinedInManifestOrder(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, addingTypes, []loadtest.Row{
		{
			Name:     "includes come first, and an instance at its place",
			Manifest: "include: included.yaml\nresources: [c: [main], a: [main], path: [main: {dirs: [own]}], b: [main]]",
			Files:    loadtest.Files{"included.yaml": "[path: [main: {dirs: [included]}]]"},
			Rendered: map[string]string{"file#/out content": "included:c:a:own:b:inner"},
		},
		{
			Name:     "a nested instance comes before a later instance",
			Manifest: "[b: [main], a: [main], c: [main]]",
			Rendered: map[string]string{"file#/out content": "b:inner:a:c"},
		},
	})
}

func TestGuardedItemIsNotJoined(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, addingTypes, []loadtest.Row{
		{
			Name: "onlyif on the last instance", Manifest: `[app: [main], admin: [main: {onlyif: "false"}]]`,
			Problems: []string{"…user#ana: groups: the list at types/admin/type.yaml:1 for admin#main at m.yaml:1 adds items even if the guard of admin#main says no; use when…"},
		},
		{
			Name: "unless on the first instance", Manifest: `[admin: [main: {unless: "true"}], app: [main]]`,
			Problems: []string{"…even if the guard of admin#main says no; …"},
		},
		{
			Name: "a guard on an enclosing instance", Manifest: `[app: [main], team: [main: {onlyif: "false"}]]`,
			Problems: []string{"…even if the guard of team#main says no; …"},
		},
		{
			Name: "the list of an instance", Manifest: `[a: [main], c: [main: {onlyif: "false"}]]`,
			Problems: []string{"…path#main: dirs: the list at types/c/type.yaml:1 … even if the guard of c#main says no; …"},
		},
		{
			Name: "a guard beside the list", Manifest: `[a: [main], path: [main: {dirs: [own], onlyif: "false"}]]`,
			Problems: []string{"…even if the guard of path#main says no; …"},
		},
		{
			Name: "when leaves the item out", Manifest: `[app: [main], admin: [main: {when: "false"}]]`,
			Rendered: map[string]string{"user#ana groups": "[users]"}, Lacks: []string{"sudo"},
		},
		{Name: "all declarations have the guard", Manifest: `[both: [main: {onlyif: "false"}]]`},
		{Name: "an instance without a guard gives the item too", Manifest: `[app: [main], admin: [one, two: {onlyif: "false"}]]`},
		{Name: "all lists are equal", Manifest: `[user: [ana], admin: [one: {onlyif: "true"}, two: {onlyif: "false"}]]`},
	})
}

func TestSharedResourceInheritsTheDependenciesOfItsItems(t *testing.T) {
	t.Parallel()
	loadtest.Run(t, addingTypes, []loadtest.Row{
		{
			Name:     "an enclosing instance adds an item",
			Manifest: `resources: [exec: [approve: {command: "false"}], app: [main], team: [main: {require: exec#approve}]]`,
			Only:     "app#main", IDs: []string{"exec#approve", "user#ana"},
		},
		{
			Name:     "an instance makes the list exact",
			Manifest: `[exec: [approve: {command: "false"}], staff: [main], strict: [main: {require: exec#approve}]]`,
			Only:     "staff#main", IDs: []string{"exec#approve", "user#ana"},
		},
	})
}
