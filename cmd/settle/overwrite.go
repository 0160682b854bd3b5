package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/publish"
	"github.com/settle-cm/settle/providers/journal"
)

// checkFiles refuses to write one file twice, or to write to a file that the run reads.
// A typing mistake would replace a report or the manifest.
func (f *reportFlags) checkFiles(reads []string, writes ...string) error {
	for _, r := range f.Report {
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

// checkOutsideState refuses to write over the files of the state directory: a report, a plan or a file
// of the pipeline would damage a journal. A command without state is checked too, because
// the directory holds the state of other runs. stateDir is the value of --state-dir.
func (f *reportFlags) checkOutsideState(stateDir string, writes ...string) error {
	dir, err := journal.Dir(stateDir, os.Getenv, os.Geteuid())
	if err != nil { // openState reports the error
		return nil
	}
	return publish.CheckOutsideState(dir, f.Report, append(writes, publish.PipelineFiles(f.CI)...)...)
}

// isSameFile reports whether two paths lead to the same regular file, also when it does
// not exist yet.
func isSameFile(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	to, err := os.Stat(a)
	if err == nil && !publish.IsReplaced(to) { // nothing is replaced there
		return false
	}
	if other, fault := os.Stat(b); err == nil && fault == nil {
		return os.SameFile(to, other)
	}
	a, err = filepath.Abs(publish.FollowLinks(a))
	if err != nil {
		return false
	}
	b, err = filepath.Abs(publish.FollowLinks(b))
	return err == nil && a == b
}
