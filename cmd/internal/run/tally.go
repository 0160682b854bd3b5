package run

import (
	"errors"
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/run/tally"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// count adds a run to the counters of the manifest's helpers.
func (l *Loaded) count(results []model.Result) error {
	l.tally = l.readTally()
	return l.tally.Add(l.Manifest, results)
}

// FinishTally returns the counters for a report, also for a run that was refused.
func (l *Loaded) FinishTally() *tally.Tally {
	if l.tally == nil {
		l.tally = l.readTally()
		if l.Refused != nil && errors.As(l.Refused, new(*journal.Pause)) {
			l.tally.Pause()
		}
	}
	return l.tally
}

// readTally reads the counters of earlier runs, which are kept beside the journal.
func (l *Loaded) readTally() *tally.Tally {
	file := ""
	if l.Manifest != nil && l.Report.State.Dir != "" {
		file = filepath.Join(journal.Store{Dir: l.Report.State.Dir, Identity: l.Manifest.Identity}.Path(), "helpers.json")
	}
	return tally.Read(l.Report.Manifest, l.Manifest, file)
}
