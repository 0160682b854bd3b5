// Package journal stores the state that settle keeps between runs. Each manifest
// identity has one directory with the journal itself (append-only, versioned,
// checksummed, one record a line), the lock of the running apply, a pause, and
// the reports of runs that did something.
//
// The package knows files and how they survive a crash. The meaning of records
// belongs to package model, which replays them. A reader never writes and never
// locks; a writer always holds the lock.
//
// The table layout in entries.go names every file.
package journal

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// Store is where the state of one identity is kept. Making one touches nothing.
type Store struct {
	Dir      string // the state directory, absolute
	Identity string
	// Alive says whether a process is still the one it was. It tells a run
	// that goes on from one that was killed. nil: nothing is alive.
	Alive func(model.Process) bool
	Boot  string // id of this boot; "" where it is unknown
	// Travels is set in CI, and if Dir is inside the project. File content and secrets then go to the private directory; see
	// copies.go.
	Travels bool

	// readFile, but for tests of a writer that comes between
	readJournal func(path string) ([]byte, error)
}

// Holder identifies the process that holds the lock of an identity, and its run.
type Holder struct {
	model.Process
	Run     string            `json:"run,omitempty"` // "" when it is not an apply
	Since   time.Time         `json:"since"`
	User    string            `json:"user,omitempty"`
	Admin   string            `json:"admin,omitempty"`   // the user behind sudo
	Running []string          `json:"running,omitempty"` // ids of the resources that run
	Labels  map[string]string `json:"labels,omitempty"`  // of the run
	IsTask  bool              `json:"task,omitempty"`    // settle task has started the run
	model.RunOrigin

	// A task uses these fields to decide whether to wait for the lock. They are zero if unknown.
	Dir        string `json:"manifest_dir,omitempty"`
	Group      int    `json:"process_group,omitempty"`
	InputPipe  string `json:"input_pipe,omitempty"`  // identifies standard input, if that is a pipe
	OutputPipe string `json:"output_pipe,omitempty"` // the same for standard output
}

// Snapshot is the state of an identity as it was when it was read.
type Snapshot struct {
	Found  bool    // the journal remembers something: see model.HasState
	Lost   bool    // it does not, and there are reports of earlier runs
	Active *Holder // the process that holds the lock now, nil without one

	Outdated *Outdated // nil unless the state of the last apply was not saved

	store    Store
	records  []model.Record
	size     int64 // of the journal's whole lines
	position string
}

// Path returns the directory of the identity's state.
func (s Store) Path() string { return filepath.Join(s.Dir, escape(s.Identity)) }

// Read returns the state. Missing state is no error.
func (s Store) Read() (*Snapshot, error) {
	before := s.holder()
	snap, err := s.read()
	if err != nil {
		return nil, err
	}
	holder := s.holder()
	if holder == nil {
		holder = before // it ended during the read: its run still counts
	}
	snap.records = append(snap.records, snap.missingRecords(holder)...)
	if holder != nil && s.isAlive(holder) {
		snap.Active = holder
	}
	return snap, nil
}

// read reads the journal until it is consistent: while a writer repairs a torn
// line, a reader may see parts of two versions.
func (s Store) read() (*Snapshot, error) {
	path, look := s.Locate(journalFile), readFile
	if s.readJournal != nil {
		look = s.readJournal
	}
	for attempt := 1; ; attempt++ {
		text, err := look(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, s.explain("read state", path, err)
		}
		records, good, err := decode(path, text)
		if err == nil {
			found := model.HasState(records)
			return &Snapshot{Found: found, Lost: !found && s.hasReports(), Outdated: s.readOutdated(), store: s, records: records, size: int64(good), position: endPosition(text[:good])}, nil
		}
		if attempt == 3 {
			return nil, err
		}
	}
}

// hasReports reports whether an earlier run has left a report.
func (s Store) hasReports() bool {
	reports, _ := filepath.Glob(s.reportFile("*")) // the pattern is valid
	return slices.ContainsFunc(reports, isReport)
}

// missingRecords returns the run record of a holder when the journal has no record
// of its run: the holder was killed before its first line, or has not written yet.
func (p *Snapshot) missingRecords(h *Holder) []model.Record {
	if h == nil || h.Run == "" {
		return nil
	}
	for i := range p.records {
		if p.records[i].Run == h.Run {
			return nil
		}
	}
	return []model.Record{h.runRecord()}
}

func (h *Holder) runRecord() model.Record {
	return model.Record{Kind: model.RecordRun, Run: h.Run, Time: h.Since, User: h.User, Admin: h.Admin, PID: h.PID, Labels: h.Labels, RunOrigin: h.RunOrigin}
}

// Memory returns the replayed state of the journal.
func (p *Snapshot) Memory() model.Memory {
	return model.ReplayAt(p.records, model.Present{Run: p.activeRun(), Boot: p.store.Boot})
}

// Position identifies the end of the journal that was read. Every apply and every
// forget changes it, and no two journals share one.
func (p *Snapshot) Position() string { return p.position + p.Outdated.formatSuffix() }

// LastChange is model.LastChange of the journal. It is "" while a run goes on.
func (p *Snapshot) LastChange() string {
	if p.Active != nil {
		return ""
	}
	return model.LastChange(p.records) + p.Outdated.formatSuffix()
}

// Runs returns the history, oldest run first.
func (p *Snapshot) Runs() []model.RunRecord { return model.History(p.records, p.activeRun()) }

// ListRunRecords returns the records that begin or end a run, the newest first. Unlike Runs, it does not depend on --keep.
func (p *Snapshot) ListRunRecords() (all []*model.Record) {
	for i := len(p.records) - 1; i >= 0; i-- {
		if r := &p.records[i]; r.Kind == model.RecordRun || r.Kind == model.RecordDone {
			all = append(all, r)
		}
	}
	return all
}

func (p *Snapshot) activeRun() string {
	if p.Active == nil {
		return ""
	}
	return p.Active.Run
}

func (s Store) isAlive(h *Holder) bool { return s.Alive != nil && s.Alive(h.Process) }

// ReadInputs returns the text that SaveInputs saved, nil without one. It is no part of
// the state: without it the next run only has more to do.
func (s Store) ReadInputs() []byte { return s.readEntry(inputsFile) }

// SaveInputs saves what commands have read, for ReadInputs.
func (j *Journal) SaveInputs(text []byte) error {
	path := j.store.Locate(inputsFile)
	if err := replaceFile(path, text); err != nil {
		return j.store.explain("save inputs", path, err)
	}
	return nil
}
