package file

import (
	"cmp"
	"context"
	"os"
	"strconv"

	"github.com/settle-cm/settle/model/disk"
)

// warnOfLogins says that the new owner, group or mode of a path ends logins by key.
func (f *file) warnOfLogins(ctx context.Context, s *summary, c *comparison) {
	if f.w.EndsLogins == nil || c.kind != disk.Regular && c.kind != disk.Directory {
		return
	}
	judge := func(owner, group string, have disk.State) string {
		id := func(n uint32) string { return strconv.FormatUint(uint64(n), 10) }
		return f.w.EndsLogins(ctx, c.path, cmp.Or(owner, id(have.UID)), cmp.Or(group, id(have.GID)), have.Mode)
	}
	next, isNew := c.have, c.have.Kind != c.kind
	if isNew {
		next = disk.State{UID: uint32(os.Geteuid()), GID: uint32(os.Getegid()), Mode: f.firstMode(c)}
	}
	next.Mode = *cmp.Or(c.mode, &next.Mode)
	switch text := judge(c.owner, c.group, next); {
	case text == "", !isNew && judge("", "", c.have) != "":
	case f.base.Edition >= 3:
		s.warnings = append(s.warnings, text)
	default:
		s.notes = append(s.notes, text)
	}
}
