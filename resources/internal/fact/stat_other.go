//go:build !unix

package fact

import (
	"fmt"
	"io/fs"
)

func (s *status) readRights(info fs.FileInfo) { s.Mode = fmt.Sprintf("%04o", info.Mode().Perm()) }
