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
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/migrate"
	"github.com/settle-cm/settle/providers/replace"
)

// Store is the directory of a manifest's undo records. Writers must hold the journal's lock.
//
//	<state>/<identity>/undo/<run>/log    a record's entries, next to its file snapshots
//	<state>/<identity>/undo/<run>.open   a record that is unverified, or whose rollback is unfinished
type Store string

// openSuffix marks unfinished records, so that a run can find them without reading any log.
const openSuffix = ".open"

// How many undo records are kept, and for how long.
const (
	maxRecords = 20
	maxAge     = 30 * 24 * time.Hour
)

// Locate returns the Store in a manifest's state directory.
func Locate(state journal.Store) Store { return Store(state.Locate(journal.Undo)) }

// log is a record's append-only file.
type log struct {
	dir    string
	size   int64    // bytes in complete lines
	padded int64    // file size, including the zeros that pad wrote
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

// nameRecord returns the name for a new record. It begins with a sequence number, which keeps the order within one second
// and if the clock is set back. The name also sorts after held, the newest hold's record, which may have been deleted.
func (s Store) nameRecord(run, held string) string {
	newest, last := held, 0
	if names, _ := s.list(); len(names) > 0 { // creating the record reports any error
		newest = max(newest, names[0])
	}
	_, _ = fmt.Sscanf(newest, "%d_", &last) // an unrecognized name counts as 0
	return fmt.Sprintf("%08d_%s%s", last+1, run, openSuffix)
}

func (s Store) newRecord(name string) *Record {
	return &Record{
		log:   log{dir: filepath.Join(string(s), name)},
		edges: map[string][]string{}, creations: map[model.Object][]*model.Creation{}, sealed: map[model.Object][]*item{},
	}
}

// read loads a record. It stops at a line truncated by a kill or a power loss, because no change relied on that line.
func (s Store) read(name string) (*Record, error) {
	r := s.newRecord(name)
	text, err := os.ReadFile(filepath.Join(r.log.dir, "log"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the record for undo: %w", err)
	}
	readParts := sync.OnceValue(func() map[string]privatePart { return readPrivateParts(locatePrivate(r.log.dir)) })
	for line := range bytes.Lines(text) {
		var e entry
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(migrate.IDs(line), &e) != nil {
			break
		}
		if r.log.size == 0 && e.Format != format {
			const unknown = "read the record for undo: %s has the format %q, which this settle does not know"
			return nil, fmt.Errorf(unknown, r.log.dir, e.Format)
		}
		for _, it := range e.Items {
			if isPrivate(it) {
				r.addPrivatePart(it, readParts())
			}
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
	err := errors.Unwrap(r.add(&entry{Format: format}, false)) // the caller adds the context
	for _, dir := range []string{r.log.dir, string(s), filepath.Dir(string(s))} {
		unsynced := replace.SyncDir(dir)
		err = errors.Join(err, unsynced)
	}
	if err != nil {
		r.log.release()
		_ = os.RemoveAll(r.log.dir) // every resource retries, and empty records would evict useful ones
		return nil, err
	}
	return r, nil
}

// add appends an entry, and syncs it if isDurable. After an error the record is unchanged.
func (r *Record) add(e *entry, isDurable bool) error {
	if err := r.write(e, isDurable); err != nil {
		return err
	}
	r.replay(e)
	return nil
}

// write is like add, but leaves the record in memory as it is.
func (r *Record) write(e *entry, isDurable bool) error {
	line, err := json.Marshal(e)
	if err == nil {
		err = r.log.write(append(line, '\n'), isDurable)
	}
	if err != nil {
		r.log.release() // the next write truncates the partial line
		return fmt.Errorf("write the record for undo in %s: %w", filepath.Dir(r.log.dir), model.WithoutPath(err))
	}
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

// padding is the number of zero bytes that pad appends to a long log.
const padding = 64 << 10

// pad preallocates the file with zeros after offset end, so that later syncs need not update the file size. After a kill, a
// reader treats the zeros as a truncated line.
func (l *log) pad(end int64) {
	if end <= max(l.padded, padding/4) { // not worthwhile for a short log
		return
	}
	l.padded = end + padding
	if _, err := l.file.WriteAt(make([]byte, padding), end); err != nil {
		_ = l.file.Truncate(end) // leave the last free blocks to the journal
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
			_ = l.file.Truncate(l.size) // leftover zeros are harmless
			l.padded = 0
		}
		_ = l.file.Close() // the important entries were already synced
		l.file = nil
	}
}

// setOpen renames the record's directory to add or remove openSuffix, which marks it for the next run.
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

// Close marks a record as finished, even if it is unverified. A record without changes is deleted. r may be nil.
func (s Store) Close(r *Record) error {
	if r == nil {
		return nil
	}
	undropped := r.dropTransient()
	return errors.Join(undropped, s.markClosed(r))
}

// markClosed is like Close, but keeps the transient snapshots.
func (s Store) markClosed(r *Record) error {
	r.log.release()
	if !r.HasChanged() {
		return s.remove(filepath.Base(r.log.dir))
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

// onlyPins reports whether a record never had anything to restore. It can only block the rollback of earlier runs.
func (r *Record) onlyPins() bool { return r.ended == nil && !r.hasWork() }

// dropPredecessor deletes the previous record if it has nothing to restore, and blocks no rollback that newest does not.
// Otherwise an irreversible command on a timer would evict all useful records.
func (s Store) dropPredecessor(newest *Record) error {
	names, err := s.list()
	if err != nil || len(names) < 2 {
		return err
	}
	before, err := s.read(names[1])
	if err == nil && before.onlyPins() && newest.coversPins(before) {
		return s.remove(names[1])
	}
	return nil
}

// Expire deletes the records beyond maxRecords or older than maxAge.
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

// FindOpen returns the newest record that is unverified or has an unfinished rollback, or nil.
func (s Store) FindOpen() (*Record, error) {
	names, err := s.list()
	at := slices.IndexFunc(names, func(name string) bool { return strings.HasSuffix(name, openSuffix) })
	if at < 0 {
		return nil, err
	}
	return s.read(names[at])
}
