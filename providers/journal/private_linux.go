package journal

import (
	"io/fs"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// hasPrivateGroup reports whether a file's group contains only the file's owner. Most distributions create such a group for
// each user, and then use umask 002.
func hasPrivateGroup(path string, info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return false
	}
	// With an ACL, the group bits are a mask for every user in the ACL.
	if _, err := syscall.Getxattr(path, "system.posix_acl_access", nil); err == nil {
		return false
	}
	passwd, _ := os.ReadFile("/etc/passwd") // if unreadable, no group counts as private
	groups, _ := os.ReadFile("/etc/group")
	return isPrivateGroup(string(passwd), string(groups), stat.Uid, stat.Gid)
}

// isPrivateGroup reports whether group gid is named after user uid and has no other member.
func isPrivateGroup(passwd, groups string, uid, gid uint32) bool {
	user, group := strconv.Itoa(int(uid)), strconv.Itoa(int(gid))
	name := ""
	for line := range strings.Lines(passwd) {
		if f := strings.Split(line, ":"); len(f) > 3 && f[3] == group {
			if f[2] != user {
				return false
			}
			name = f[0]
		}
	}
	private := false
	for line := range strings.Lines(groups) {
		if f := strings.Split(strings.TrimSpace(line), ":"); len(f) > 3 && f[2] == group {
			if f[0] != name || f[3] != "" && f[3] != name {
				return false
			}
			private = true
		}
	}
	return private
}
