package main

import (
	"os"

	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/providers/journal"
)

// checkFiles refuses to write one file twice, or to write to a file that the run reads.
// A typing mistake would replace a report or the manifest.
func (f *reportFlags) checkFiles(reads []string, writes ...string) error {
	return publish.CheckDistinct(reads, f.Report, writes...)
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
