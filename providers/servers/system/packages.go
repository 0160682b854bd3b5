package system

import (
	"os"
	"path/filepath"
)

// PackageManager names the package manager of this machine: "apt" or "dnf", or ""
// where neither is installed. A machine may have both, since dpkg is to be had on
// Fedora and rpm on Debian: then the family of the distribution decides.
func PackageManager(family string) string {
	hasApt, hasDnf := IsInstalled("apt-get"), IsInstalled("dnf")
	switch {
	case hasDnf && (family == "rhel" || !hasApt):
		return "dnf"
	case hasApt:
		return "apt"
	}
	return ""
}

// IsInstalled reports whether a program is in one of the system's directories.
func IsInstalled(program string) bool {
	for _, dir := range path {
		if info, err := os.Stat(filepath.Join(dir, program)); err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0 {
			return true
		}
	}
	return false
}
