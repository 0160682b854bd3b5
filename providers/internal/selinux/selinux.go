// Package selinux says which label an entry should have. It asks matchpathcon, because restorecon
// knows no path that does not exist yet. Like restorecon, it judges only the type of a label.
package selinux

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/internal/mounttable"
)

const (
	kernelFiles = "/sys/fs/selinux"
	config      = "/etc/selinux/config"
)

// ChooseType returns the type of a new entry in a directory with a label, or "" when the entry inherits.
// The path has no link on its way. See disk.Labelling for byPolicy.
func ChooseType(e disk.Entry, above string, byPolicy bool) (string, error) {
	label, err := policy.find(e)
	if label == "" || byPolicy && !isKept(filepath.Dir(e.Path), above) {
		return disk.TypeOf(label), err
	}
	usual, err := policy.find(disk.Entry{Path: filepath.Dir(e.Path), Kind: disk.Directory})
	if err != nil || usual != "" && !hasType(above, disk.TypeOf(usual)) {
		return "", err
	}
	return disk.TypeOf(label), nil
}

// FindDrift returns the type that an entry with a label lacks, or "". That is the declared type, or without
// one the type that restorecon would set.
func FindDrift(e disk.Entry, label, declared string) (want string, err error) {
	if want = declared; want == "" {
		usual, err := policy.find(e)
		if usual == "" || isKept(e.Path, label) {
			return "", err
		}
		want = disk.TypeOf(usual)
	}
	if hasType(label, want) {
		return "", nil
	}
	mounts, _ := os.ReadFile("/proc/self/mounts") // read anew, because the run may mount something
	if declared == "" && !takesLabels(string(mounts), e.Path) {
		return "", nil
	}
	return want, nil
}

// isKept reports whether the label of a path stays although the policy has another. In a home that the
// policy does not know, sshd reads the keys only with the type that someone has set by hand.
func isKept(path, label string) bool {
	return policy.isCustomizable(label) || disk.TypeOf(label) == "ssh_home_t" && strings.Contains(path+"/", "/.ssh/")
}

// takesLabels reports whether a table of mounts has a path on a file system that stores labels, and is writable.
func takesLabels(mounts, path string) (takes bool) {
	longest := 0
	for line := range strings.Lines(mounts) {
		fields := strings.Fields(line)
		if len(fields) > 3 && len(fields[1]) >= longest && disk.IsWithin(path, mounttable.Unescape(fields[1])) {
			options := strings.Split(fields[3], ",")
			longest, takes = len(fields[1]), slices.Contains(options, "seclabel") && options[0] != "ro"
		}
	}
	return takes
}

// hasType reports whether a label has a type, which may be an alias.
func hasType(label, name string) bool {
	if disk.TypeOf(label) == name {
		return true
	}
	other, err := WithType(label, name)
	return err == nil && other == label
}

// WithType returns a label with another type, as the kernel spells it.
func WithType(label, name string) (string, error) {
	parts := strings.Split(label, ":")
	if len(parts) < 3 {
		return "", syscall.ENOTSUP
	}
	parts[2] = name
	label, isValid := validate(strings.Join(parts, ":"))
	if !isValid {
		return "", fmt.Errorf("the SELinux policy has no type %s: check the spelling, or install the module that defines it", name)
	}
	return label, nil
}

// IsValid reports whether the policy knows a label.
func IsValid(label string) bool {
	_, isValid := validate(label)
	return isValid
}

// validate returns a label as the kernel spells it, and whether the policy knows it. Setting a label does
// not tell that: root may store any, and the entry then counts as unlabelled.
func validate(label string) (spelled string, isValid bool) {
	file, err := os.OpenFile(kernelFiles+"/context", os.O_RDWR, 0)
	if err != nil {
		return label, true
	}
	defer file.Close()
	if _, err := file.WriteString(label + "\x00"); err != nil {
		return label, !errors.Is(err, syscall.EINVAL) // a confined user may not ask
	}
	answer := make([]byte, os.Getpagesize())
	n, err := file.Read(answer)
	if err != nil {
		return label, true
	}
	return strings.TrimRight(string(answer[:n]), "\x00"), true
}
