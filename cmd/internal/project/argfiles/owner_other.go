//go:build !unix

package argfiles

import "io/fs"

// findOwner returns false, because files have no user id on this system. settle runs no commands here.
func findOwner(fs.FileInfo) (uid int, isKnown bool) { return 0, false }
