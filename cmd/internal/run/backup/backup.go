// Package backup restores files from the backup directory of a run.
//
// The command settle restore calls [SelectPresent] and then [PutAll]; start reading there. Package walk calls [PutBack] to revert
// a trial purge of a directory, and package run calls [Measure] for the report. An entry is a file, directory or symlink.
package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

// Status is the result of restoring one file, directory or symlink.
type Status string

// The statuses of an entry.
const (
	Listed    Status = "listed"
	Restored  Status = "restored"
	Unchanged Status = "unchanged" // the path already has the saved content
	Exists    Status = "exists"    // the path exists with other content
	Failed    Status = "failed"
)

// Item is an entry of a backup, with the result of restoring it.
type Item struct {
	files.Saved
	Status Status
	Err    error
	// Disowned lists the reasons why the original owner or group cannot be restored.
	Disowned []string
}

// Options configure a restore.
type Options struct {
	Dir                string   // the backup directory
	Paths              []string // absolute paths to restore; empty means all
	Force              bool     // overwrite existing files and symlinks
	OverwriteBackupDir string   // backup directory for the files that Force overwrites
}

// Select returns the backup entries at or below opts.Paths, and their parent directories.
func Select(opts Options) ([]Item, error) {
	items, missing, err := SelectPresent(opts)
	if len(missing) > 0 {
		return nil, &NotSavedError{missing[0]}
	}
	return items, err
}

// SelectPresent is like Select, but returns the paths that the backup lacks instead of an error.
func SelectPresent(opts Options) (items []Item, missing []string, err error) {
	all, err := files.ReadBackup(opts.Dir)
	if err != nil {
		return nil, nil, err
	}
	var present []string
	for _, path := range opts.Paths {
		if slices.ContainsFunc(all, func(s files.Saved) bool { return s.Path == path || path == "/" }) {
			present = append(present, path)
		} else {
			missing = append(missing, path)
		}
	}
	for _, s := range all {
		isChosen := len(opts.Paths) == 0 || slices.ContainsFunc(present, func(path string) bool { return disk.IsWithin(s.Path, path) })
		if isChosen || slices.ContainsFunc(present, func(path string) bool { return disk.IsWithin(path, s.Path) }) {
			s.IsAbove = s.IsAbove || !isChosen
			items = append(items, Item{Saved: s, Status: Listed})
		}
	}
	remapOwners(items)
	return items, missing, nil
}

// NotSavedError reports a path that is not in the backup.
type NotSavedError struct{ Path string }

// Error implements the error interface.
func (e *NotSavedError) Error() string { return "the backup has no " + e.Path }

// PutAll restores the items returned by Select and sets the Status of each.
func PutAll(items []Item, opts Options) {
	blocked := "" // a directory that could not be restored
	for i := range items {
		item := &items[i]
		if disk.IsWithin(item.Path, blocked) {
			item.Status, item.Err = Failed, fmt.Errorf("%s is not restored", blocked)
			continue
		}
		if item.Status, item.Err = put(item, opts); item.Err != nil {
			item.Status = Failed
		}
		if item.Kind == disk.Directory && (item.Status == Failed || item.Status == Exists) {
			blocked = item.Path
		}
	}
	for i := range slices.Backward(items) { // children first: the parent may become read-only, and writes change its mtime
		if item := &items[i]; item.Status == Restored {
			if item.Err = finish(item); item.Err != nil {
				item.Status = Failed
			}
		}
	}
}

func put(item *Item, opts Options) (Status, error) {
	have, err := files.Look(item.Path)
	if err != nil {
		return Failed, err
	}
	was, err := describe(item, filepath.Join(opts.Dir, item.Path))
	fallBackToCurrentUser(item)
	switch {
	case err != nil:
		return Failed, err
	case have.Kind == disk.Missing:
	case hasSavedContent(item, &have, &was):
		return Unchanged, nil
	case !opts.Force:
		return Exists, nil
	case have.Kind == disk.Directory:
		if os.Remove(item.Path) != nil { // it removes only an empty directory
			return Failed, errors.New("a directory is in its place: move it away first")
		}
		have = disk.State{}
	default:
		err = files.Backup(item.Path, opts.OverwriteBackupDir)
	}
	if err == nil {
		_, _, err = new(files.Disk()).PutBack(item.Path, was, have)
	}
	return Restored, err
}

// describe returns the file to restore from the backup copy at saved. The only extended attribute in a backup is the
// SELinux label.
func describe(item *Item, saved string) (was disk.Former, err error) {
	was.Kind = item.Kind
	if a := item.Attributes; a != nil {
		was.Label = a.Label
		was.Mode = &a.Mode
		if files.MayGive(&a.UID, &a.GID) == nil {
			was.UID, was.GID = &a.UID, &a.GID
		}
	}
	switch item.Kind {
	case disk.Link:
		was.Target, err = os.Readlink(saved)
	case disk.Directory:
		if was.Mode != nil {
			was.Mode = new(uint32(0o700)) // writable until finish sets the real mode
		}
	default:
		was.Content = func(w io.Writer) error { return copyFile(w, saved) }
	}
	return was, err
}

// fallBackToCurrentUser makes the current user the owner of item if that user may not chown it to the original owner.
func fallBackToCurrentUser(item *Item) {
	a := item.Attributes
	if a == nil || item.IsAbove || files.MayGive(&a.UID, &a.GID) == nil {
		return
	}
	uid, gid := uint32(os.Geteuid()), uint32(os.Getegid())
	item.Attributes = &files.Attributes{Mode: a.Mode, UID: uid, GID: gid, Modified: a.Modified}
}

func copyFile(to io.Writer, path string) error {
	from, err := files.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	_, err = io.Copy(to, from)
	return err
}

// hasSavedContent reports whether the item's path already has the saved content. For a parent directory, a symlink to a directory
// counts too.
func hasSavedContent(item *Item, have *disk.State, was *disk.Former) bool {
	switch {
	case item.Kind == disk.Directory:
		info, err := os.Stat(item.Path)
		return err == nil && info.IsDir() && (item.IsAbove || have.Kind == disk.Directory)
	case item.Kind != have.Kind:
		return false
	case item.Kind == disk.Link:
		return have.Target == was.Target
	case have.Size != item.Size:
		return false
	}
	file, err := files.Open(item.Path)
	if err != nil {
		return false
	}
	defer file.Close()
	return was.Content(comparer{file}) == nil
}

// comparer is an io.Writer that fails if the written bytes differ from the bytes of its Reader.
type comparer struct{ io.Reader }

func (c comparer) Write(p []byte) (int, error) {
	have := make([]byte, len(p))
	if _, err := io.ReadFull(c.Reader, have); err != nil || !bytes.Equal(have, p) {
		return 0, errors.Join(err, os.ErrInvalid)
	}
	return len(p), nil
}

// finish restores the modification time of an item and, for a directory, the mode.
func finish(item *Item) error {
	a := item.Attributes
	if a == nil || item.Kind == disk.Link {
		return nil
	}
	file, err := files.OpenThrough(item.Path, os.O_RDONLY)
	if err == nil {
		defer file.Close()
		_ = os.Chtimes(fmt.Sprintf("/dev/fd/%d", file.Fd()), a.Modified, a.Modified) // best effort
	}
	if item.Kind == disk.Directory {
		return files.Adjust(item.Path, &a.Mode, nil, nil)
	}
	return nil
}

// Measure returns the size and number of entries of the backup in dir. backup is nil if there are no entries.
func Measure(dir string) (backup *model.Backup, entries int) {
	saved, _ := files.ReadBackup(dir) // most runs have no backup
	if len(saved) == 0 {
		return nil, 0
	}
	backup = &model.Backup{Dir: dir}
	for _, s := range saved {
		if backup.Bytes += s.Size; !s.IsAbove {
			entries++
		}
	}
	return backup, entries
}

// IsQuiet reports whether the backup in dir has only copies that the report does not mention, and their directories.
func IsQuiet(dir string) bool {
	saved, _ := files.ReadBackup(dir) // an unreadable backup cannot be restored at all
	isQuiet := func(s files.Saved) bool { return s.IsQuiet }
	isOther := func(s files.Saved) bool { return !s.IsQuiet && !s.IsAbove && s.Attributes != nil }
	return slices.ContainsFunc(saved, isQuiet) && !slices.ContainsFunc(saved, isOther)
}

// NeedsForce reports whether a file or symlink of the backup in dir has been replaced, so that restoring it needs --force.
func NeedsForce(dir string) bool {
	saved, _ := files.ReadBackup(dir) // an unreadable backup cannot be restored at all
	return slices.ContainsFunc(saved, func(s files.Saved) bool {
		_, err := os.Lstat(s.Path)
		return err == nil && s.Kind != disk.Directory
	})
}
