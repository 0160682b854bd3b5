package undo

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/providers/replace"
)

// A task that has nothing to do with an unverified record leaves it open, and writes a record of its own. So there can be
// several open records.

// ListOpen returns the readable records that are unverified or have an unfinished rollback, the newest first.
// If known is not nil, ListOpen uses it instead of reading that record again.
func (s Store) ListOpen(known *Record) (open []*Record) {
	names, _ := s.list() // FindOpen reports errors
	for _, name := range names {
		if !strings.HasSuffix(name, openSuffix) {
			continue
		}
		if known != nil && name == filepath.Base(known.log.dir) {
			open = append(open, known)
		} else if r, err := s.read(name); err == nil {
			open = append(open, r)
		}
	}
	return open
}

// IsEmpty reports whether the store has no record, open or closed.
func (s Store) IsEmpty() bool {
	names, err := s.list()
	return err == nil && len(names) == 0
}

// CloseAll closes every open record.
func (s Store) CloseAll() (err error) {
	for _, r := range s.ListOpen(nil) {
		err = errors.Join(err, s.Close(r))
	}
	return err
}

// ListUnverified returns the runs that have changed something that a rollback could restore, and were interrupted or killed
// before their health checks had finished.
func (s Store) ListUnverified() (runs []string) {
	for _, r := range s.ListOpen(nil) {
		if r.Verdict == VerdictNone && r.canRestore() {
			runs = append(runs, r.Runs...)
		}
	}
	return runs
}

// makeNewest renames an open record so that it follows all others, because a run is about to add changes to it.
func (s Store) makeNewest(r *Record) error {
	if names, _ := s.list(); len(names) == 0 || names[0] == filepath.Base(r.log.dir) { // the rename reports any error
		return nil
	}
	to := filepath.Join(string(s), s.nameRecord(r.Runs[0], ""))
	if err := os.Rename(r.log.dir, to); err != nil {
		return err
	}
	r.log.dir = to
	return replace.SyncDir(string(s))
}

// AwaitsVerification reports whether a later run may still verify the record, and could roll something back.
func (r *Record) AwaitsVerification() bool { return r.needsVerification() && r.canRestore() }

// canRestore reports whether a rollback would restore anything. Unlike hasWork, it counts the undo of a failed command.
func (r *Record) canRestore() bool {
	canRestore := func(n int) bool { return r.items[n].canRestore() }
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool { return !s.HasUndoFalse && slices.ContainsFunc(s.Items, canRestore) })
}

// Involves reports whether the resource id has a step in the record, or is a dependency of a step.
func (r *Record) Involves(id string) bool {
	isDependency := func(upstream []string) bool { return slices.Contains(upstream, id) }
	return slices.ContainsFunc(r.steps, func(s *step) bool { return s.ID == id }) ||
		slices.ContainsFunc(slices.Collect(maps.Values(r.edges)), isDependency)
}
