//go:build !linux

package journal

import "io/fs"

func hasPrivateGroup(string, fs.FileInfo) bool { return false }
