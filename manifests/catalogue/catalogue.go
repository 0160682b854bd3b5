// Package catalogue embeds the roles that `settle type add` copies into a project. Manifests only use the copies, so a
// release may change the embedded roles. The callers are servers/origins, project/typetable and shell completion; start with
// [Files].
//
// To add a role, create a folder with a cases.yaml in roles/, a test in cmd/settle/e2e/catalogue and a row in roles.md. A
// file that begins with #! is copied as executable, unless it is in templates/.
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
	files, _ := fs.Sub(roles, "roles") // cannot fail for a valid path
	return files
}

// ListNames returns the names of the roles, sorted.
func ListNames() (names []string) {
	entries, _ := roles.ReadDir("roles") // embedded, so it cannot fail
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

// released has the catalogue of each earlier release as VERSION.zip.
//
//go:embed released
var released embed.FS

// ListReleased returns the catalogues of earlier releases, each laid out like the result of Files. `settle type update
// --merge` uses them as the base of its three-way merge. They are not in the order of their releases.
func ListReleased() (catalogues []fs.FS) {
	entries, _ := released.ReadDir("released") // embedded, so it cannot fail
	for _, entry := range entries {
		data, _ := released.ReadFile("released/" + entry.Name())                              // embedded, so it cannot fail
		if files, err := zip.NewReader(bytes.NewReader(data), int64(len(data))); err == nil { // a test verifies every archive
			catalogues = append(catalogues, files)
		}
	}
	return catalogues
}
