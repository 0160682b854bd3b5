//go:build !linux

package selinux

// IsOn reports false: only Linux has SELinux.
func IsOn() bool { return false }
