// Package catalogue embeds the roles that settle type add copies into a project. No manifest
// uses them from here, so a release may change them.
package catalogue

import (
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
