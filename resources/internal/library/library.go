// Package library has the types that settle ships as folders.
package library

import (
	"embed"
	"io/fs"
)

//go:embed types
var files embed.FS

// Types returns a directory with one folder for each type. Nothing is read before a type is used.
func Types() fs.FS {
	types, _ := fs.Sub(files, "types") // the name is valid
	return types
}
