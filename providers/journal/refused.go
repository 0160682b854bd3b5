package journal

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// keptRefusals is the number of refused runs kept per category (see nameSort), so that runs refused during a long pause do
// not evict failures.
const keptRefusals = 20

// Exists reports whether the manifest has a directory in the state directory.
func (s Store) Exists() bool {
	_, err := os.Stat(s.Path())
	return err == nil
}

// LastWhole returns the last full (unfiltered) apply that is no longer running, or nil.
func (p *Snapshot) LastWhole() *model.RunRecord { return model.LastWhole(p.records, p.activeRun()) }

// SaveRefused stores a run that ended before its first resource. Such a run may not hold the lock, so each gets its own
// file. A numeric prefix orders the files.
func (s Store) SaveRefused(run model.RefusedRun) error {
	if err := s.prepare(); err != nil {
		return err
	}
	dir := s.Locate(refusedDir)
	if err := makeDir(dir); err != nil {
		return s.explain("save state", dir, err)
	}
	if snap, err := s.Read(); err == nil { // the run may have been refused because the journal is corrupt
		if last := model.LastWhole(snap.records, run.Run); last != nil {
			run.Follows = last.Run
		}
	}
	text, err := json.Marshal(run)
	if err != nil {
		return fmt.Errorf("encode run: %w", err)
	}
	names, number, sort := s.listRefused(), 0, nameSort(&run)
	if len(names) > 0 {
		_, _ = fmt.Sscanf(names[len(names)-1], "%d_", &number) // listRefused validated the format
	}
	path := filepath.Join(dir, fmt.Sprintf("%08d_%s%s", number+1, run.Run, sort))
	if err := replaceFile(path, text); err != nil {
		return s.explain("save state", path, err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasSuffix(name, sort) })
	for _, name := range names[:max(0, len(names)+1-keptRefusals)] {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return err
}

// nameSort returns the file name suffix for a refused run's category: "partial" for a filtered run or an undo, otherwise
// its exit code.
func nameSort(run *model.RefusedRun) string {
	if run.IsPartial {
		return ".partial.json"
	}
	return fmt.Sprintf(".%d.json", *run.ExitCode)
}

var refusedName = model.Pattern(`^\d{8}_.+\.json$`)

func (s Store) listRefused() (names []string) {
	entries, _ := os.ReadDir(s.Locate(refusedDir)) // the directory usually does not exist
	for _, entry := range entries {
		if refusedName().MatchString(entry.Name()) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// ReadRefused returns the runs saved by SaveRefused, oldest first. It skips corrupt files.
func (s Store) ReadRefused() (runs []model.RefusedRun) {
	for _, name := range s.listRefused() {
		var run model.RefusedRun
		text, _ := readFile(filepath.Join(s.Locate(refusedDir), name)) // another run may have removed it
		if json.Unmarshal(text, &run) == nil && run.ExitCode != nil {
			runs = append(runs, run)
		}
	}
	return runs
}
