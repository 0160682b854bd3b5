//go:build !linux && !darwin

package client

import (
	"io/fs"
	"os"
)

func readStamp(*os.File) stamp { return stamp{} }

func isOwn(fs.FileInfo) bool { return false }
