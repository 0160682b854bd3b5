package run

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/catalogue"
	"github.com/settle-cm/settle/cmd/internal/run/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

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

// noteSubmodules returns the notes on outdated submodules. Over ssh the operator gives them.
func (l *Loaded) noteSubmodules(ctx context.Context) model.Problems {
	if l.options.Guest != nil {
		return nil
	}
	return checkout.NoteSubmodules(ctx, l.Report.Manifest, l.Files.Paths)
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

// addFirewalls returns the types of a manifest, and those of the firewalls on this machine that it does not use.
func addFirewalls(src manifests.Source, types []model.Type) []model.Type {
	src.Bytes = nil // of a large manifest, nothing is needed
	for _, name := range resources.ListFirewalls() {
		if !slices.ContainsFunc(types, func(t model.Type) bool { return t.Name == name }) {
			types, _ = manifests.ReadTypes(src, types, name) // an invalid folder says nothing
		}
	}
	return types
}

// addRecordedTypes returns the types of a manifest, and those that it no longer uses but that have
// created an object. The objects of a folder that is gone or invalid stay; invalid has the first problem of each.
func addRecordedTypes(src manifests.Source, types []model.Type, creations []*model.Creation) (all []model.Type, invalid map[string]string) {
	tried, invalid := map[string]bool{}, map[string]string{}
	for _, t := range types {
		tried[t.Name] = true
	}
	for _, c := range creations {
		ref, _ := model.ParseRef(c.ID)
		if tried[ref.Type] {
			continue
		}
		tried[ref.Type] = true
		var problems model.Problems
		types, problems = manifests.ReadTypes(src, types, ref.Type)
		if len(problems) > 0 {
			invalid[ref.Type] = problems[0].Pos.String() + ": " + problems[0].Advice.String()
		}
	}
	return types, invalid
}
