package provision

import (
	"os"
	"os/user"
	"slices"
	"strconv"
)

// locksOwnerOut reports whether an existing directory has to be given to the declared owner, who cannot enter it. That is
// limited to ssldir and the policy directories, because `directory` and the parent of config_file may be /etc.
func (s *server) locksOwnerOut(c *change) bool {
	if !c.isPrivate || c.uid == nil || s.mayOwnerEnter(c) {
		return false
	}
	isDeclared := slices.Contains([]string{s.ssldir, s.actionPolicies(), s.opaPolicies()}, c.path)
	return isDeclared || hasOnlyCredentials(c.path) // a reply may name a shared directory, such as /etc/ssl/private
}

// mayOwnerEnter reports whether the declared owner may enter an existing directory, or owns it.
func (s *server) mayOwnerEnter(c *change) bool {
	isOpenToGroup := c.have.Mode&0o010 != 0
	switch {
	case *c.uid == 0 || *c.uid == c.have.UID:
		return true
	case isOpenToGroup && s.w.Disk.Attributes(c.path)["system.posix_acl_access"] != nil: // the ACL may name the owner
		return true
	case c.gid != nil && *c.gid == c.have.GID, isMember(*c.uid, c.have.GID):
		return isOpenToGroup
	}
	return c.have.Mode&0o001 != 0
}

func isMember(uid, gid uint32) bool {
	account, err := user.LookupId(strconv.FormatUint(uint64(uid), 10))
	if err != nil {
		return false
	}
	groups, _ := account.GroupIds() // after an error, only the primary group counts
	return slices.Contains(append(groups, account.Gid), strconv.FormatUint(uint64(gid), 10))
}

// hasOnlyCredentials reports whether dir contains files of a Choria server, and nothing else.
func hasOnlyCredentials(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) > 0 && !slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return !slices.Contains([]string{keyFile, requestFile, certificateFile, caFile}, e.Name())
	})
}

// isSameDirectory reports whether two clean paths are equal, or lead to one directory through symlinks.
func isSameDirectory(a, b string) bool {
	if a == b {
		return true
	}
	first, _ := os.Stat(a) // os.SameFile is false for a missing file
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}
