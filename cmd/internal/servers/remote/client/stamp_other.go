//go:build !linux

package client

import (
	"io/fs"
	"os"
)

// readStamp returns no file metadata on this platform, so the binary's digest is never cached.
func readStamp(*os.File) stamp { return stamp{} }

func isOwn(fs.FileInfo) bool { return false }
