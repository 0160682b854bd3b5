package publish

import (
	"fmt"
	"os"
	"path/filepath"
)

// CheckDistinct returns an error if an output file (in reports or writes) is named twice, or is also one of the input files
// in reads.
func CheckDistinct(reads []string, reports []File, writes ...string) error {
	for _, r := range reports {
		writes = append(writes, r.Path)
	}
	for i, path := range writes {
		for _, read := range reads {
			if isSameFile(path, read) {
				return fmt.Errorf("%s is read by this run: a report or a plan would replace it; name another file", path)
			}
		}
		for _, other := range writes[:i] {
			if isSameFile(path, other) {
				return fmt.Errorf("%s is named twice: what is written last would replace the other; name two files", path)
			}
		}
	}
	return nil
}

// isSameFile reports whether two paths refer to the same regular file, which need not exist yet.
func isSameFile(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	to, err := os.Stat(a)
	if err == nil && !IsReplaced(to) { // pipes, devices and stdout are not overwritten
		return false
	}
	if other, fault := os.Stat(b); err == nil && fault == nil {
		return os.SameFile(to, other)
	}
	a, err = filepath.Abs(FollowLinks(a))
	if err != nil {
		return false
	}
	b, err = filepath.Abs(FollowLinks(b))
	return err == nil && a == b
}
