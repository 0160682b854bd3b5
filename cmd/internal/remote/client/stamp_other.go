//go:build !linux

package client

import (
	"io/fs"
	"os"
)

// readStamp knows no inode here, so each command hashes the program.
func readStamp(*os.File) stamp { return stamp{} }

func isOwn(fs.FileInfo) bool { return false }
