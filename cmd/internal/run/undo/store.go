package undo

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/replace"
)

// Store is the directory of a manifest's records. Whoever writes to it holds the lock of the journal.
//
//	<state>/<identity>/undo/<run>/log    the entries of a record, beside the files of its descriptions
//	<state>/<identity>/undo/<run>.open   the same, while a verdict or the end of an undo is missing
type Store string

// The suffix lets a converged run see without reading that no record concerns it.
const openSuffix = ".open"

// How many records are kept, and for how long.
const (
	maxRecords = 20
	maxAge     = 30 * 24 * time.Hour
)

// Locate returns the store in the state of a manifest.
func Locate(state journal.Store) Store { return Store(filepath.Join(state.Path(), "undo")) }

// log is the file of a record.
type log struct {
	dir  string
	size int64    // of its whole lines
	file *os.File // nil until the first entry is added
}

// list returns the names of the records, the newest first.
func (s Store) list() ([]string, error) {
	entries, err := os.ReadDir(string(s))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var names []string
	for _, e := range slices.Backward(entries) {
		names = append(names, e.Name())
	}
	return names, err
}

// nameRecord returns the name of a new record. Its number orders the runs of one second, and survives a clock that is set back.
func (s Store) nameRecord(run string) string {
	last := 0
	if names, _ := s.list(); len(names) > 0 { // creating the record reports an error
		_, _ = fmt.Sscanf(names[0], "%d_", &last) // a foreign name counts as 0
	}
	return fmt.Sprintf("%08d_%s%s", last+1, run, openSuffix)
}

func (s Store) newRecord(name string) *Record {
	return &Record{
		log:   log{dir: filepath.Join(string(s), name)},
		edges: map[string][]string{}, creations: map[model.Object][]*model.Creation{}, sealed: map[model.Object][]*item{},
	}
}

// read returns a record. It ends before a line that a kill or a power loss has torn: nothing has relied on that.
func (s Store) read(name string) (*Record, error) {
	r := s.newRecord(name)
	text, err := os.ReadFile(filepath.Join(r.dir, "log"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the record for undo: %w", err)
	}
	for line := range bytes.Lines(text) {
		var e entry
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &e) != nil {
			break
		}
		if r.size == 0 && e.Format != format {
			return nil, fmt.Errorf("read the record for undo: %s has the format %q, which this settle does not know", r.dir, e.Format)
		}
		r.replay(&e)
		r.size += int64(len(line))
	}
	return r, nil
}

// create makes the directory of a new record.
func (s Store) create(run string) (*Record, error) {
	r := s.newRecord(s.nameRecord(run))
	if err := os.MkdirAll(r.dir, 0o700); err != nil {
		return nil, err
	}
	err := errors.Unwrap(r.add(&entry{Format: format}, false)) // the caller says which record
	if err := errors.Join(err, replace.SyncDir(r.dir), replace.SyncDir(string(s)), replace.SyncDir(filepath.Dir(string(s)))); err != nil {
		r.release()
		_ = os.RemoveAll(r.dir) // each resource tries again, and empty records would displace the others
		return nil, err
	}
	return r, nil
}

// add appends an entry. After an error the record is as it was.
func (r *Record) add(e *entry, isDurable bool) error {
	line, err := json.Marshal(e)
	if err == nil && r.file == nil {
		err = r.openFile()
	}
	if err == nil {
		_, err = r.file.WriteAt(append(line, '\n'), r.size)
	}
	if err == nil && isDurable {
		err = r.file.Sync()
	}
	if err != nil {
		r.release() // the next entry cuts off what was written
		return fmt.Errorf("write the record for undo in %s: %w", filepath.Dir(r.dir), model.WithoutPath(err))
	}
	r.size += int64(len(line)) + 1
	r.replay(e)
	return nil
}

func (l *log) openFile() (err error) {
	l.file, err = os.OpenFile(filepath.Join(l.dir, "log"), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return l.file.Truncate(l.size)
}

func (l *log) release() {
	if l.file != nil {
		_ = l.file.Close() // what matters was synced
		l.file = nil
	}
}

// setOpen says by the name of the directory whether the next run has to read the record.
func (l *log) setOpen(isOpen bool) error {
	to := strings.TrimSuffix(l.dir, openSuffix)
	if isOpen {
		to += openSuffix
	}
	if to == l.dir {
		return nil
	}
	if err := os.Rename(l.dir, to); err != nil {
		return err
	}
	l.dir = to
	return replace.SyncDir(filepath.Dir(to))
}

// Close ends the work on the record that FindOpen has returned, whatever it lacks.
func (s Store) Close(open *Record) error {
	if open == nil {
		return nil
	}
	return s.close(open)
}

// close ends the work on a record that has its verdict. Of the runs in a row that left nothing to bring
// back, only the last is kept: a command on a timer would displace all other records.
func (s Store) close(r *Record) error {
	r.release()
	if !r.HasChanged() {
		return os.RemoveAll(r.dir)
	}
	if err := r.setOpen(false); err != nil || r.ended != nil || r.hasWork() {
		return err
	}
	names, err := s.list()
	if err != nil || len(names) < 2 {
		return err
	}
	before, err := s.read(names[1])
	if err == nil && before.ended == nil && !before.hasWork() && r.coversPins(before) {
		return os.RemoveAll(before.dir)
	}
	return nil
}

// coversPins reports whether the record pins all that another one does.
func (r *Record) coversPins(other *Record) bool {
	own := r.findPins(r.listSteps())
	for id, pin := range other.findPins(other.listSteps()) {
		if own[id] == "" && id != pin {
			return false
		}
	}
	return true
}

// Expire removes the records that are too many or too old.
func (s Store) Expire() error {
	names, err := s.list()
	for n, name := range names {
		_, run, _ := strings.Cut(name, "_")
		if n >= maxRecords || model.AgeOfRun(run, time.Now()) > maxAge {
			err = errors.Join(err, os.RemoveAll(filepath.Join(string(s), name)))
		}
	}
	return err
}

// FindOpen returns the record that lacks a verdict or the end of an undo, or nil.
func (s Store) FindOpen() (*Record, error) {
	names, err := s.list()
	at := slices.IndexFunc(names, func(name string) bool { return strings.HasSuffix(name, openSuffix) })
	if at < 0 {
		return nil, err
	}
	return s.read(names[at])
}

// FindOwing returns the record of a hold if its undo still owes a refresh, with the order that gives it. Else it returns nil.
func (s Store) FindOwing(h *Hold, owed []model.OwedRefresh) (*Record, Order) {
	if h == nil || len(owed) == 0 {
		return nil, Order{}
	}
	r, err := s.read(strings.TrimSuffix(h.Record, openSuffix))
	isOwed := func(n int) bool {
		return slices.ContainsFunc(owed, func(o model.OwedRefresh) bool { return o.ID == r.items[n].ID })
	}
	if err != nil || !slices.ContainsFunc(r.owed, isOwed) { // settle undo reports the error
		return nil, Order{}
	}
	order := *r.ended
	order.OnlyRefreshes, order.Worse = true, nil
	return r, order
}

// FindNext returns the record that settle undo takes back, or nil. With force that is the one which was undone
// last, if something of it has stayed.
func (s Store) FindNext(force bool) (*Record, error) {
	names, err := s.list()
	var last *Record
	pins := map[string]string{}
	for _, name := range names {
		r, err := s.read(name)
		switch {
		case err != nil:
			return nil, err
		case !r.HasChanged():
			continue
		case !r.isUndone():
			r.laterPins = pins
			return chooseNext(last, r, force), nil
		case last == nil || r.endedAt.After(last.endedAt):
			last, r.laterPins = r, maps.Clone(pins)
		}
		maps.Copy(pins, r.findPins(r.listSteps()))
	}
	return chooseNext(last, nil, force), err
}

func chooseNext(last, next *Record, force bool) *Record {
	if force && last != nil && (last.hasLeftSomething() || len(last.owed) > 0) {
		return last
	}
	return next
}
