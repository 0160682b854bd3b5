//go:build unix

package fact

import (
	"fmt"
	"io/fs"
	"syscall"
)

func (s *status) readRights(info fs.FileInfo) {
	if raw, ok := info.Sys().(*syscall.Stat_t); ok {
		s.Mode, s.UID, s.GID = fmt.Sprintf("%04o", raw.Mode&0o7777), raw.Uid, raw.Gid
	}
}
