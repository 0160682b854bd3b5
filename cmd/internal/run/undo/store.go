package undo

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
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
func Locate(state journal.Store) Store { return Store(state.Locate(journal.Undo)) }

// log is the file of a record.
type log struct {
	dir    string
	size   int64    // of its whole lines
	padded int64    // its size with the zeros of pad
	file   *os.File // nil until the first entry is added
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

// nameRecord returns the name of a new record. Its number orders the runs of one second, and survives a
// clock that is set back. It also comes after held, the record of the hold, which may be gone.
func (s Store) nameRecord(run, held string) string {
	newest, last := held, 0
	if names, _ := s.list(); len(names) > 0 { // creating the record reports an error
		newest = max(newest, names[0])
	}
	_, _ = fmt.Sscanf(newest, "%d_", &last) // a foreign name counts as 0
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
	text, err := os.ReadFile(filepath.Join(r.log.dir, "log"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the record for undo: %w", err)
	}
	for line := range bytes.Lines(text) {
		var e entry
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &e) != nil {
			break
		}
		if r.log.size == 0 && e.Format != format {
			const unknown = "read the record for undo: %s has the format %q, which this settle does not know"
			return nil, fmt.Errorf(unknown, r.log.dir, e.Format)
		}
		r.replay(&e)
		r.lacksSecrets = r.lacksSecrets || e.OmitsSecrets
		r.log.size += int64(len(line))
	}
	return r, nil
}

// create makes the directory of a new record.
func (s Store) create(run, held string) (*Record, error) {
	r := s.newRecord(s.nameRecord(run, held))
	if err := os.MkdirAll(r.log.dir, 0o700); err != nil {
		return nil, err
	}
	err := errors.Unwrap(r.add(&entry{Format: format}, false)) // the caller says which record
	for _, dir := range []string{r.log.dir, string(s), filepath.Dir(string(s))} {
		unsynced := replace.SyncDir(dir)
		err = errors.Join(err, unsynced)
	}
	if err != nil {
		r.log.release()
		_ = os.RemoveAll(r.log.dir) // each resource tries again, and empty records would displace the others
		return nil, err
	}
	return r, nil
}

// add appends an entry. After an error the record is as it was.
func (r *Record) add(e *entry, isDurable bool) error {
	line, err := json.Marshal(e)
	if err == nil {
		err = r.log.write(append(line, '\n'), isDurable)
	}
	if err != nil {
		r.log.release() // the next entry cuts off what was written
		return fmt.Errorf("write the record for undo in %s: %w", filepath.Dir(r.log.dir), model.WithoutPath(err))
	}
	r.replay(e)
	return nil
}

func (l *log) write(line []byte, isDurable bool) error {
	if l.file == nil {
		if err := l.openFile(); err != nil {
			return err
		}
	}
	if _, err := l.file.WriteAt(line, l.size); err != nil {
		return err
	}
	if isDurable {
		l.pad(l.size + int64(len(line)))
		if err := files.SyncData(l.file); err != nil {
			return err
		}
	}
	l.size += int64(len(line))
	return nil
}

// padding is how many zeros follow the lines of a long log while it is written.
const padding = 64 << 10

// pad makes the file longer than its lines, which end at end. The next syncs then write one block each, and
// no new size. After a kill, a reader takes the zeros for a torn line.
func (l *log) pad(end int64) {
	if end <= max(l.padded, padding/4) { // a short log has too few syncs to gain
		return
	}
	l.padded = end + padding
	if _, err := l.file.WriteAt(make([]byte, padding), end); err != nil {
		_ = l.file.Truncate(end) // the journal needs the last free blocks more
	}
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
		if l.padded > 0 {
			_ = l.file.Truncate(l.size) // zeros that stay do no harm
			l.padded = 0
		}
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

// Close ends the work on a record, whatever it lacks. The record may be nil.
func (s Store) Close(r *Record) error {
	if r == nil {
		return nil
	}
	r.log.release()
	if !r.HasChanged() {
		return os.RemoveAll(r.log.dir)
	}
	if err := r.dropLinks(); err != nil {
		return err
	}
	if err := r.log.setOpen(false); err != nil {
		return err
	}
	if !r.onlyPins() {
		return nil
	}
	return s.dropPredecessor(r)
}

// onlyPins reports whether a record has never had anything to bring back.
func (r *Record) onlyPins() bool { return r.ended == nil && !r.hasWork() }

// dropPredecessor removes the record before the newest one, unless that tells more. Of the runs in a row that
// left nothing to bring back, only the last is kept: a command on a timer would displace all other records.
func (s Store) dropPredecessor(newest *Record) error {
	names, err := s.list()
	if err != nil || len(names) < 2 {
		return err
	}
	before, err := s.read(names[1])
	if err == nil && before.onlyPins() && newest.coversPins(before) {
		return os.RemoveAll(before.log.dir)
	}
	return nil
}

// Expire removes the records that are too many or too old.
func (s Store) Expire() error {
	names, err := s.list()
	for n, name := range names {
		_, run, _ := strings.Cut(name, "_")
		if n >= maxRecords || model.AgeOfRun(run, time.Now()) > maxAge {
			unremoved := s.remove(name)
			err = errors.Join(err, unremoved)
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
