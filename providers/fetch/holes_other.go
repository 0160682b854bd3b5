//go:build !unix

package fetch

import "io/fs"

// hasHoles reports false: this system does not tell.
func hasHoles(fs.FileInfo) bool { return false }
