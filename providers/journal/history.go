package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/migrate"
)

// SaveReport writes the report of a run that did something. For a converged run
// the line of Finish is enough. Whether the report was written is part of how the
// run ended, so call SaveReport before Finish.
func (j *Journal) SaveReport(report *model.Report) error {
	if past := j.historyRecord(report); past.Converged() {
		return nil
	}
	if j.store.Travels {
		report = withoutDiffs(*report)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.saveReport(report)
}

// withoutDiffs returns a copy of report that has no file content.
func withoutDiffs(report model.Report) *model.Report {
	drop := func(resources []model.ResourceReport) []model.ResourceReport {
		resources = slices.Clone(resources)
		for i := range resources {
			resources[i].Diff, resources[i].Brief.Diff = "", ""
		}
		return resources
	}
	report.Resources = drop(report.Resources)
	if report.Undo != nil {
		report.Undo = new(*report.Undo)
		report.Undo.Resources = drop(report.Undo.Resources)
	}
	return &report
}

// historyRecord returns the run as the history shows it.
func (j *Journal) historyRecord(report *model.Report) model.RunRecord {
	return model.RunRecord{
		Run: j.self.Run, Started: j.self.Since, DurationMS: report.DurationMS, User: j.self.User, Admin: j.self.Admin,
		ExitCode: &report.ExitCode, Summary: report.Summary,
	}
}

// KeepAsBefore is the argument of Finish for a command without --keep. The history keeps as many runs as after the
// previous run, and no backup is removed before it is 30 days old.
const KeepAsBefore = -1

// Finish records the end of the run. The history keeps the last runs of each kind,
// as many as keep says (model.DefaultKeep for 0).
func (j *Journal) Finish(report *model.Report, keep int) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	past := j.historyRecord(report)
	record := j.self.runRecord()
	record.Kind, record.Took, record.Exit, record.Summary, record.Keep = model.RecordDone, past.DurationMS, past.ExitCode, &past.Summary, keep
	if keep == KeepAsBefore {
		record.Keep = j.findLastKeep()
	}
	record.Planned, record.Outcome = j.planned, report.Outcome()
	if n := len(j.pending) - 1; n >= 0 && j.pending[n].Run == j.self.Run {
		j.pending = j.pending[:n] // the done record contains the same
	}
	if err := j.append([]model.Record{record}, !past.Converged()); err != nil {
		return err
	}
	if err := j.checkInPlace(); err != nil {
		return err
	}
	if past.Converged() {
		return nil // a converged run drops no report
	}
	return errors.Join(j.prune(), j.pruneAllBackups(keep))
}

// findLastKeep returns Record.Keep of the last run that has ended.
func (j *Journal) findLastKeep() int {
	for i := range slices.Backward(j.records) {
		if j.records[i].Kind == model.RecordDone {
			return j.records[i].Keep
		}
	}
	return 0
}

// storedReport is a report as it is kept: with the times of its resources, which
// are not part of the document that users get.
type storedReport struct {
	model.Report
	Times  []model.Times          `json:"times,omitempty"`
	Briefs map[string]model.Brief `json:"briefs,omitempty"` // of the changed resources, by id
}

func newStoredReport(report *model.Report) storedReport {
	stored := storedReport{*report, report.Times, map[string]model.Brief{}}
	for i := range report.Resources {
		if o := &report.Resources[i]; o.Status == model.Changed && len(o.Instances) > 0 {
			stored.Briefs[o.ID] = o.Brief
		}
	}
	return stored
}

func (s Store) reportFile(run string) string { return filepath.Join(s.Locate(runsDir), run+".json") }

func (j *Journal) saveReport(report *model.Report) error {
	path := j.store.reportFile(j.self.Run)
	text, err := json.Marshal(newStoredReport(report))
	if err != nil {
		return fmt.Errorf("encode report: %w", err)
	}
	if err = makeDir(filepath.Dir(path)); err == nil {
		err = replaceFile(path, text)
	}
	if err != nil {
		return j.store.explain("save report", path, err)
	}
	return nil
}

// prune removes the reports of runs that the history has dropped.
func (j *Journal) prune() error {
	dir := filepath.Dir(j.store.reportFile(""))
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	kept := map[string]bool{}
	for _, past := range j.Runs() {
		kept[past.Run+".json"] = true
	}
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		if err == nil && !kept[file.Name()] && isReport(path) {
			err = os.Remove(path)
		}
	}
	if err != nil {
		return j.store.explain("prune reports", dir, err)
	}
	return nil
}

// isReport reports whether a file is a report that settle saved, by name and
// content: nothing else in the directory is ours to remove.
func isReport(path string) bool {
	if name := filepath.Base(path); !strings.HasSuffix(name, ".json") && !strings.HasSuffix(name, ".json.new") {
		return false
	}
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := openRegular(path, os.O_RDONLY)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }() // nothing was written
	const begin = `{"schema":"settle.report/`
	head := make([]byte, len(begin))
	n, _ := io.ReadFull(file, head) // a shorter file is no history
	return string(head[:n]) == begin
}

// UnknownRun is the error for a run that the history does not have.
type UnknownRun struct {
	Run   string
	Known []string // the runs that it has, the last one first
}

// Error returns the message.
func (e *UnknownRun) Error() string {
	switch {
	case len(e.Known) == 0:
		return "no runs yet: settle apply makes the first"
	case len(e.Known) == 1:
		return fmt.Sprintf("no run %q; the only one is %s", e.Run, e.Known[0])
	}
	return fmt.Sprintf("no run %q; the last ones are %s", e.Run, strings.Join(e.Known[:min(3, len(e.Known))], ", "))
}

// RunsAfter returns the runs of the history that follow a run, oldest first; all
// of them when run is empty. The error is an *UnknownRun.
func (p *Snapshot) RunsAfter(run string) ([]model.RunRecord, error) {
	runs := p.Runs()
	if run == "" {
		return runs, nil
	}
	at, err := findRun(runs, run)
	if err != nil {
		return nil, err
	}
	return runs[at+1:], nil
}

// findRun returns the index of a run. The error is an *UnknownRun.
func findRun(runs []model.RunRecord, run string) (int, error) {
	unknown := &UnknownRun{Run: run}
	for i := len(runs) - 1; i >= 0; i-- {
		if runs[i].Run == run {
			return i, nil
		}
		unknown.Known = append(unknown.Known, runs[i].Run)
	}
	return 0, unknown
}

// Report returns one run of the history with its report; "last" is the last run.
// The report is nil for a converged, killed or unfinished run.
func (p *Snapshot) Report(run string) (model.RunRecord, *model.Report, error) {
	runs := p.Runs()
	if n := len(runs); run == "last" && n > 0 {
		run = runs[n-1].Run
	}
	at, err := findRun(runs, run)
	if err != nil {
		return model.RunRecord{}, nil, err
	}
	report, err := p.store.report(runs[at].Run)
	return runs[at], report, err
}

// ReadReport is like Report for a run that Runs has returned. It does not replay the journal, so use it in a loop.
func (p *Snapshot) ReadReport(run *model.RunRecord) (*model.Report, error) {
	return p.store.report(run.Run)
}

// ReadLastReport returns the newest readable report of a run that was not rolled back, or nil.
func (s Store) ReadLastReport() *model.Report {
	files, _ := os.ReadDir(s.Locate(runsDir)) // sorted by name, and a run's id begins with its time
	for _, file := range slices.Backward(files) {
		report, _ := s.report(strings.TrimSuffix(file.Name(), ".json")) // nil if it is damaged
		if report != nil && !report.IsUndone() {
			return report
		}
	}
	return nil
}

func (s Store) report(run string) (*model.Report, error) {
	path := s.reportFile(run)
	text, err := readFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, s.explain("read report", path, err)
	}
	var stored storedReport
	migrated := migrate.IDs(text)
	if err := json.Unmarshal(migrated, &stored); err != nil {
		return nil, &Error{fmt.Sprintf("report is damaged: %s: %v; remove the file, it is only history", path, err), err}
	}
	stored.Report.Times = stored.Times
	for i := range stored.Resources {
		stored.Resources[i].Brief = stored.Briefs[stored.Resources[i].ID]
	}
	if !bytes.Equal(migrated, text) {
		migrate.ReportTexts(&stored.Report)
	}
	return &stored.Report, nil
}
