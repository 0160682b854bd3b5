package undo

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// largeCopy is the size in bytes from which the report mentions a step's file snapshots.
const largeCopy = 10 << 20

// deletableRecord is an older undo record that may be deleted to free disk space.
type deletableRecord struct {
	name string
	size int64
}

// listDeletable returns the deletable records, oldest first. Records that are open or listed in held are excluded. With
// travels, their sizes include the private directory.
func (s Store) listDeletable(held []string, travels bool) (spares []deletableRecord) {
	names, _ := s.list() // creating the record reports any error
	for _, name := range slices.Backward(names) {
		if slices.Contains(held, name) || strings.HasSuffix(name, openSuffix) {
			continue
		}
		if size := s.measure(name, travels); size > 0 { // a stray file is not a record
			spares = append(spares, deletableRecord{name, size})
		}
	}
	return spares
}

func (s Store) measure(name string, withPrivate bool) (size int64) {
	entries, _ := os.ReadDir(filepath.Join(string(s), name)) // an unreadable record counts as empty
	if withPrivate {
		private, _ := os.ReadDir(locatePrivate(name))
		entries = append(entries, private...)
	}
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			size += info.Size()
		}
	}
	return size
}

func sumSizes(spares []deletableRecord) (size int64) {
	for _, s := range spares {
		size += s.size
	}
	return size
}

// makeRoom deletes the oldest undo records while the deletable ones take more space than the disk has free. Small records
// therefore survive on a disk that something else filled, where deleting them would not help.
func (c *Recorder) makeRoom() {
	if !c.isCrowded(c.deletable) {
		return
	}
	var gone []deletableRecord
	for older := c.listOlder(); c.isCrowded(older); older = older[1:] {
		if c.Store.remove(older[0].name) != nil { // Expire reports the error
			break
		}
		gone = append(gone, older[0])
	}
	c.deletable = c.deletable[len(gone):]
	if len(gone) > 0 {
		const note = "the disk of the state is nearly full, so settle has removed the oldest records for undo: %s, %s"
		c.notes = append(c.notes, fmt.Sprintf(note, model.CountNoun(len(gone), "run"), download.Size(sumSizes(gone))))
	}
}

func (c *Recorder) isCrowded(records []deletableRecord) bool {
	if len(records) == 0 {
		return false
	}
	free, isKnown := c.ReadFreeSpace(string(c.Store))
	return isKnown && sumSizes(records) > free
}

// listOlder returns the deletable records that are older than the newest record that can still restore something.
func (c *Recorder) listOlder() []deletableRecord {
	if c.record != nil && c.record.hasEndedWork() {
		return c.deletable
	}
	for n, s := range slices.Backward(c.deletable) {
		if r, err := c.Store.read(s.name); err == nil && r.hasWork() {
			return c.deletable[:n]
		}
	}
	return c.deletable[:len(c.deletable)-1]
}

// hasEndedWork is like hasWork, but ignores unfinished steps, which may still fail and leave the record empty.
func (r *Record) hasEndedWork() bool {
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool { return s.outcome != "" && r.hasWorkOf(s) })
}

// noteLargeCopy adds a note if a step's file snapshots total largeCopy bytes or more.
func (c *Recorder) noteLargeCopy(s *step) {
	var size int64
	var paths []string
	for _, n := range s.Items {
		it := c.record.items[n]
		if !it.isContent() || it.IsTransient || it.ID != s.ID || it.Former.IsAbsent {
			continue
		}
		if info, err := os.Lstat(c.record.nameCopy(it)); err == nil {
			size += info.Size()
			paths = append(paths, it.Name)
		}
	}
	if size >= largeCopy {
		const note = "the record for undo keeps %s of %s; settle forget --undo drops the records"
		c.notes = append(c.notes, fmt.Sprintf(note, download.Size(size), model.ListPaths(paths)))
	}
}

func (r *Record) nameCopy(it *item) string { return files.NameCopy(r.locateCopies(it), it.Name) }

// isLinked reports whether a file's snapshot is a hard link to the live file. That is the case between the snapshot and the
// file's removal, if the removal never happened, and after the file is restored.
func (r *Record) isLinked(it *item) bool {
	return it.isContent() && it.Detail != "" && files.AreLinked(r.nameCopy(it), it.Name)
}

// dropLinks deletes the snapshots that are still hard links to live files. It is called when the record is closed.
func (r *Record) dropLinks() error {
	for _, it := range r.items {
		if !r.isLinked(it) {
			continue
		}
		if err := os.Remove(r.nameCopy(it)); err != nil {
			return err
		}
	}
	return nil
}

// detach replaces a snapshot that is a hard link to the live file with a copy, before a step may write to that file.
func (r *Record) detach(it *item) error {
	if !r.isLinked(it) {
		return nil
	}
	from, err := os.Open(r.nameCopy(it))
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := replace.Create(from.Name(), 0o600)
	if err != nil {
		return err
	}
	_, err = to.ReadFrom(from)
	return replace.Finish(to, from.Name(), err)
}

// remove deletes a record. It deletes the log first, so that an interruption cannot leave a log without its snapshots.
func (s Store) remove(name string) error {
	dir := filepath.Join(string(s), name)
	_ = os.Remove(filepath.Join(dir, "log")) // RemoveAll reports the error
	_ = os.RemoveAll(locatePrivate(name))    // what stays expires with the private directory
	return os.RemoveAll(dir)
}

// Drop deletes all undo records, including open ones, and returns their number and total size in bytes.
func (s Store) Drop() (count int, size int64, err error) {
	names, err := s.list()
	for _, name := range slices.Backward(names) {
		size += s.measure(name, true)
		if err := s.remove(name); err != nil {
			return 0, 0, err
		}
	}
	return len(names), size, err
}
