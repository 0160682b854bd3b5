package user

import "syscall"

// hasAccessList reports whether an ACL may grant more than the mode of a path.
func hasAccessList(path string) bool {
	_, err := syscall.Getxattr(path, "system.posix_acl_access", nil)
	return err == nil
}
