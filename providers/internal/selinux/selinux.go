// Package selinux determines the SELinux label that a file should have. providers/files uses it to label files, and
// providers/facts to detect SELinux. Start with ChooseType (new files) and FindDrift (existing files).
//
// It queries the policy with matchpathcon, because restorecon cannot handle paths that do not exist yet. Like restorecon,
// it compares only the type field of a label.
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

// ChooseType returns the SELinux type for a new file, or "" if the file should inherit its directory's type. above is the
// directory's label. e.Path must not pass through a symlink. See disk.Labelling for byPolicy.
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

// FindDrift returns the SELinux type that a file should have, or "" if its label is already correct. The wanted type is
// declared if that is set, and otherwise the type that restorecon would set.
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
	mounts, _ := os.ReadFile("/proc/self/mounts") // not cached, because the run may mount something
	if declared == "" && !takesLabels(string(mounts), e.Path) {
		return "", nil
	}
	return want, nil
}

// isKept reports whether a label is kept even if the policy specifies another. That covers customizable types, and
// ssh_home_t under .ssh: in a home unknown to the policy, sshd can read the keys only with that hand-set type.
func isKept(path, label string) bool {
	return policy.isCustomizable(label) || disk.TypeOf(label) == "ssh_home_t" && strings.Contains(path+"/", "/.ssh/")
}

// takesLabels reports whether path is on a writable file system that supports labels, according to the mount table mounts.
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

// hasType reports whether label has the named type, or a type for which name is an alias.
func hasType(label, name string) bool {
	if disk.TypeOf(label) == name {
		return true
	}
	other, err := WithType(label, name)
	return err == nil && other == label
}

// WithType returns label with its type replaced by name, in the kernel's canonical form.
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

// IsValid reports whether a label is valid under the loaded policy.
func IsValid(label string) bool {
	_, isValid := validate(label)
	return isValid
}

// validate returns the canonical form of a label, and whether it is valid under the policy. Setting the label would not
// show that: root can store any label, and the file then counts as unlabelled.
func validate(label string) (spelled string, isValid bool) {
	file, err := os.OpenFile(kernelFiles+"/context", os.O_RDWR, 0)
	if err != nil {
		return label, true
	}
	defer file.Close()
	if _, err := file.WriteString(label + "\x00"); err != nil {
		return label, !errors.Is(err, syscall.EINVAL) // a confined user may lack permission for this query
	}
	answer := make([]byte, os.Getpagesize())
	n, err := file.Read(answer)
	if err != nil {
		return label, true
	}
	return strings.TrimRight(string(answer[:n]), "\x00"), true
}
