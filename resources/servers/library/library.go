// Package library embeds the built-in resource types that are defined as folders of YAML and scripts rather than in Go.
// Package resources calls Types.
package library

import (
	"embed"
	"io/fs"
)

//go:embed types
var files embed.FS

// Types returns a file system with one folder per resource type. A folder is read only when its type is used.
func Types() fs.FS {
	types, _ := fs.Sub(files, "types")
	return types
}
