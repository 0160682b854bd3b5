// Package typetable gives the loader the resource types: the built-in ones, the library, and the folders of a project.
package typetable

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/catalogue"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/resources"
)

// ShareBudget returns a source and types that spend one new budget for loading.
func ShareBudget(src manifests.Source, world resources.World) (manifests.Source, []model.Type) {
	src.Budget = &budget.Budget{Large: os.Getenv(budget.LargeVariable) != ""}
	world.Budget = src.Budget
	table := resources.NewTable(world)
	src.DecodeFact = table.Fact
	src.Folders = foldersOf(table)
	src.Folders.AdviseUnknown = newTypeAdviser()
	return src, table.Types
}

// ShippedTypes returns the types that settle has itself.
func ShippedTypes() []model.Type {
	table := resources.NewTable(resources.World{})
	types, _ := manifests.ReadTypes(manifests.Source{Folders: foldersOf(table)}, table.Types) // tests keep the library valid
	return types
}

// ReadTypes returns the types that the manifest at a path can use, and the problems of the folders that
// it leaves out. For "" it takes the default manifest, and without that the working directory.
func ReadTypes(ctx context.Context, path string) ([]model.Type, model.Problems, error) {
	if path == "" {
		if info, err := os.Stat(argfiles.DefaultManifest); err == nil && info.Mode().IsRegular() {
			if types, problems, err := ReadTypes(ctx, argfiles.DefaultManifest); err == nil {
				return types, problems, nil
			}
		}
		path = "-"
	}
	src, _, err := argfiles.ReadManifest(ctx, path, strings.NewReader(""))
	if err != nil {
		return nil, nil, err
	}
	table := resources.NewTable(resources.World{})
	src.Folders = foldersOf(table)
	types, problems := manifests.ReadTypes(src, table.Types)
	return types, problems, nil
}

// foldersOf returns what the loader needs of a table for the types that are folders.
func foldersOf(t resources.Table) manifests.Folders {
	return manifests.Folders{Library: t.Library, Program: t.Program, Guards: t.Guards}
}

// newTypeAdviser returns Folders.AdviseUnknown for one manifest. It asks git at most once.
func newTypeAdviser() func(name string, dirs []string) string {
	var once sync.Once
	var empty []string
	return func(name string, dirs []string) string {
		once.Do(func() { empty = checkout.ListEmptySubmodules(context.TODO(), filepath.Dir(dirs[0]), dirs) }) // the watchdog ends a load
		switch {
		case len(empty) == 1:
			return "the submodule " + empty[0] + " is empty: run git submodule update --init"
		case len(empty) > 1:
			return "the submodules " + model.ListPaths(empty) + " are empty: run git submodule update --init"
		case name == "docker": // in other tools it is a container
			return "for the engine, run settle type add docker; for a container, use compose"
		case slices.Contains(catalogue.ListNames(), name):
			return "it is a role of the catalogue: run settle type add " + name
		}
		return ""
	}
}
