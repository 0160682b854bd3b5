//go:build unix

package fetch

import (
	"io/fs"
	"syscall"
)

// hasHoles reports whether a file takes less room than its size.
func hasHoles(info fs.FileInfo) bool {
	const unit = 512 // bytes of a block in a stat
	st, ok := info.Sys().(*syscall.Stat_t)
	return ok && st.Blocks*unit < st.Size
}
