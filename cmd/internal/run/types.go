package run

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// foldersOf returns what the loader needs of a table for the types that are folders.
func foldersOf(t resources.Table) manifests.Folders {
	return manifests.Folders{Library: t.Library, Program: t.Program, Guards: t.Guards}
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
		if info, err := os.Stat(source.DefaultManifest); err == nil && info.Mode().IsRegular() {
			if types, problems, err := ReadTypes(ctx, source.DefaultManifest); err == nil {
				return types, problems, nil
			}
		}
		path = "-"
	}
	src, _, err := source.ReadManifest(ctx, path, strings.NewReader(""))
	if err != nil {
		return nil, nil, err
	}
	table := resources.NewTable(resources.World{})
	src.Folders = foldersOf(table)
	types, problems := manifests.ReadTypes(src, table.Types)
	return types, problems, nil
}

// addRecordedTypes returns the types of a manifest, and those that it no longer uses but that have
// created an object. The objects of a folder that is gone or invalid stay.
func addRecordedTypes(src manifests.Source, types []model.Type, creations []*model.Creation) []model.Type {
	var names []string
	for i := range creations {
		ref, _ := model.ParseRef(creations[i].ID)
		if !slices.Contains(names, ref.Type) && !slices.ContainsFunc(types, func(t model.Type) bool { return t.Name == ref.Type }) {
			names = append(names, ref.Type)
		}
	}
	if len(names) > 0 {
		types, _ = manifests.ReadTypes(src, types, names...)
	}
	return types
}
