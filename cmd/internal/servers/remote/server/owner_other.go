//go:build !unix

package server

import "io/fs"

func readOwner(fs.FileInfo) (uid, gid int, ok bool) { return 0, 0, false }

func describeInode(string) string { return "" }
