// Package catalogue embeds the roles that settle type add copies into a project. No manifest
// uses them from here, so a release may change them.
//
// A new role is a folder with cases.yaml in roles, a test in cmd/settle/catalogue and a row in catalogue.md. A file
// outside templates that begins with #! is copied as executable.
package catalogue

import (
	"archive/zip"
	"bytes"
	"embed"
	"io/fs"
)

//go:embed all:roles
var roles embed.FS

// Files returns a directory with one folder for each role.
func Files() fs.FS {
	files, _ := fs.Sub(roles, "roles") // the path is valid
	return files
}

// ListNames returns the names of the roles, sorted.
func ListNames() (names []string) {
	entries, _ := roles.ReadDir("roles") // it is embedded
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// released has the catalogue of each earlier release as VERSION.zip.
//
//go:embed released
var released embed.FS

// ListReleased returns the catalogues of the earlier releases, each like the result of Files. They are the base of a merge.
func ListReleased() (catalogues []fs.FS) {
	entries, _ := released.ReadDir("released") // it is embedded
	for _, entry := range entries {
		data, _ := released.ReadFile("released/" + entry.Name())                              // the same
		if files, err := zip.NewReader(bytes.NewReader(data), int64(len(data))); err == nil { // a test opens each
			catalogues = append(catalogues, files)
		}
	}
	return catalogues
}
