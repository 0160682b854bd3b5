package journal

import (
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/settle-cm/settle/model"
)

// Journal is the locked state of one identity. Records that are appended reach the
// next run. Snapshot is the state that Lock found; Close releases the lock. It is
// safe for concurrent use.
type Journal struct {
	Snapshot
	lock *os.File

	mu            sync.Mutex // over all below, and over the Snapshot's records
	self          Holder
	nameScheduled bool           // self is going to be written into the lock file again
	pending       []model.Record // written with the first record, so that a run without changes is a single line
	file          *os.File       // nil before the first line
	planned       bool           // the run applies a saved plan
	dirty         bool           // written and not synced
	cached        model.Memory   // the replay of the first cachedCount records
	cachedCount   int
	replayer      model.Replayer // see Advance
	err           error          // of a write: later records could be lost, so none is accepted
	synced        int64          // bytes that survive a power loss
	marked        int64          // the last synced that a record names
	markedAt      int64          // size of the journal when it did

	// the file's methods, except in tests of a failing disk
	write func([]byte) (int, error)
	sync  func() error
	// replaceFile, except in tests of a failing disk
	replace func(path string, text []byte) error
}

// Append adds records to the journal. With durable set they, and all records
// before them, survive a power loss once Append returns. After an error the
// journal is as before, or refuses further records.
func (j *Journal) Append(records []model.Record, durable bool) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.append(records, durable)
}

// Precede adds a record that is written with the first record of this run, so that a run
// that does nothing stays short.
func (j *Journal) Precede(record model.Record) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.pending = append([]model.Record{record}, j.pending...) // the record of the run stays the last
}

// MarkPlanned notes that the run applies a saved plan, which it voids even when it changes nothing.
func (j *Journal) MarkPlanned() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.planned = true
}

func (j *Journal) append(records []model.Record, durable bool) error {
	if j.err != nil {
		return j.err
	}
	if len(records) > 0 {
		records = append(j.pending, records...)
		if err := j.writeLines(records); err != nil {
			return err
		}
		j.pending = nil
		j.records = append(j.records, records...)
	}
	if durable && j.dirty {
		if err := j.sync(); err != nil {
			// the content of the disk is unknown from now on
			j.err = j.store.explain("save state", j.file.Name(), err)
			return j.err
		}
		j.dirty, j.synced = false, j.size
	}
	return nil
}

// errRemoved is the error of a state that was removed or replaced while its run
// was going on: the records of the run are in no file that a later run reads.
var errRemoved = errors.New("it was removed or replaced during the run, which may have left refreshes owed")

// checkInPlace returns an error unless the open files are still at their paths, and the
// journal has the length that this run gave it.
func (j *Journal) checkInPlace() error {
	for _, file := range []*os.File{j.lock, j.file} {
		if file == nil {
			continue
		}
		same, err := isCurrent(file, filepath.Join(j.store.Path(), filepath.Base(file.Name()))) // the state may have been renamed
		if err == nil && (!same || file == j.file && !hasSize(file, j.size)) {
			err = errRemoved
		}
		if err != nil {
			j.err = j.store.explain("save state", file.Name(), err)
			return j.err
		}
	}
	return nil
}

func hasSize(file *os.File, size int64) bool {
	info, err := file.Stat()
	return err == nil && info.Size() == size
}

func (j *Journal) writeLines(records []model.Record) error {
	if err := j.openFile(); err != nil {
		return j.store.explain("save state", j.store.Locate(journalFile), err)
	}
	var text []byte
	if j.size == 0 {
		text = append(text, header...)
	}
	// A reader learns from it which damage no power loss can explain. It is in
	// every sector, because any of them may be lost.
	if j.synced > j.marked || j.synced > 0 && j.size/sector > j.markedAt/sector {
		records[0].Synced = j.synced
	}
	text = encode(text, records)
	n, err := j.write(text)
	if err == nil {
		j.size += int64(n)
		j.dirty = true
		if records[0].Synced > 0 {
			j.marked, j.markedAt = j.synced, j.size
		}
		return nil
	}
	err = j.store.explain("save state", j.file.Name(), err)
	if cutErr := j.file.Truncate(j.size); cutErr != nil {
		j.err = err // half a line stays, so a further line would be damage
	}
	return err
}

// openFile opens one of our files, creates it if needed, and sets its mode to 0600.
func (j *Journal) openFile() error {
	if j.file != nil {
		return nil
	}
	path := j.store.Locate(journalFile)
	if j.size > compactAbove && j.self.Run != "" {
		if err := j.compact(path); err != nil {
			j.err = err
			return err
		}
	}
	file, err := openFile(path, os.O_WRONLY|os.O_APPEND)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil && info.Size() < j.size {
		err = errRemoved
	}
	if err != nil {
		_ = file.Close() // nothing was written
		return err
	}
	if err = file.Truncate(j.size); err == nil && j.size == 0 {
		err = syncNames(path)
	}
	if err != nil {
		_ = file.Close() // nothing was written
		return err
	}
	j.file = file
	if j.write == nil {
		j.write = file.Write
	}
	if j.sync == nil {
		j.sync = file.Sync
	}
	return nil
}

// Memory returns the replayed state of the journal.
func (j *Journal) Memory() model.Memory {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.memory()
}

// Advance is like Memory, but replays only the records that were added since its last call. It modifies the result
// of that call, so no resource may be running.
func (j *Journal) Advance() model.Memory {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.replayer.Advance(j.records, j.store.Boot)
}

// memory replays the records, unless no record was added since the last call: a
// converged run asks twice.
func (j *Journal) memory() model.Memory {
	if j.cachedCount != len(j.records) || j.cachedCount == 0 {
		j.cached, j.cachedCount = j.Snapshot.Memory(), len(j.records)
	}
	return j.cached
}

// Close releases the lock. Appended records stay.
func (j *Journal) Close() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	var err error
	if j.file != nil {
		if err = j.file.Close(); err != nil {
			err = j.store.explain("save state", j.file.Name(), err)
		}
		j.file = nil
	}
	j.err = os.ErrClosed
	j.release()
	return err
}
