package selinux

import (
	"sync"

	"golang.org/x/sys/unix"
)

// IsOn reports whether SELinux is enforcing or permissive. As in libselinux, it counts as off if selinuxfs is read-only or
// the configuration is missing, as in a container.
var IsOn = sync.OnceValue(func() bool {
	var fs unix.Statfs_t
	return unix.Statfs(kernelFiles, &fs) == nil && uint32(fs.Type) == unix.SELINUX_MAGIC &&
		fs.Flags&unix.ST_RDONLY == 0 && unix.Access(config, unix.F_OK) == nil
})
