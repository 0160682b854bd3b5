package files

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/settle-cm/settle/model/disk"
)

// BackupIndex is the name of the file in a backup that lists each entry's original attributes, one per line. The copies
// themselves have private permissions.
const BackupIndex = ownPrefix + "index"

// BackupRecords is the name of the file in a backup that stores the ownership records of the removed files.
const BackupRecords = ownPrefix + "records"

// BackupDumps is the name of the directory in a backup for non-file data, such as database dumps.
const BackupDumps = ownPrefix + "dumps"

const (
	indexFormat = "%s %o %d %d %d %q\n" // role, mode, uid, gid, mtime, path
	labelFormat = "label %q %q\n"       // SELinux label, path; precedes the path's index line
	ownPrefix   = ".settle-"            // prefix of settle's own files at the top of a backup

	roleCopy  = "copy"
	roleQuiet = "quiet" // a copy with Saved.IsQuiet
	roleAbove = "above" // a parent directory of a copy, not itself backed up
)

// Saved is a file, directory or symlink in a backup.
type Saved struct {
	Path    string // the original path
	Kind    disk.Kind
	Size    int64
	IsAbove bool // only a parent directory of other entries, not itself backed up
	IsQuiet bool // a copy that is unlikely to be needed, so that the run's report does not mention it
	// Attributes is nil if the backup has no index, or the index lacks the path.
	Attributes *Attributes
}

// Attributes are the original metadata of a backed-up file, which are stored in the index and not on the copy.
type Attributes struct {
	Mode, UID, GID uint32
	Modified       time.Time
	Owner, Group   Holder // the accounts that had UID and GID
	Label          string // SELinux label, or ""
}

// Version is a regular file as it was before another program replaced it.
type Version struct {
	Path    string // absolute
	Content []byte
	Info    fs.FileInfo // the result of os.Lstat
}

// ReadBackup returns the entries of the backup in dir. A directory comes before its entries.
func ReadBackup(dir string) (list []Saved, err error) {
	index, err := readIndex(dir)
	if err != nil {
		return nil, err
	}
	err = filepath.WalkDir(dir, func(at string, entry fs.DirEntry, err error) error {
		path := strings.TrimPrefix(at, dir)
		if err != nil || path == "" || strings.HasPrefix(path, "/"+ownPrefix) {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		saved, ok := index[path]
		if !ok && len(list) > 0 && list[len(list)-1].Attributes == nil && list[len(list)-1].Path == filepath.Dir(path) {
			list[len(list)-1].IsAbove = true
		}
		switch saved.Path = path; {
		case entry.IsDir():
			saved.Kind = disk.Directory
		case info.Mode().IsRegular():
			saved.Kind, saved.Size = disk.Regular, info.Size()
		default:
			saved.Kind = disk.Link
		}
		list = append(list, saved)
		return nil
	})
	return list, err
}

// readIndex returns the entries of a backup's index by path. The first copy of a path wins, and a line truncated by a crash
// is ignored.
func readIndex(dir string) (map[string]Saved, error) {
	file, err := os.Open(filepath.Join(dir, BackupIndex))
	if errors.Is(err, fs.ErrNotExist) {
		return map[string]Saved{}, nil
	} else if err != nil {
		return nil, err
	}
	defer file.Close()
	index, lines := map[string]Saved{}, bufio.NewScanner(file)
	names := map[account]string{}
	findHolder := func(a account) Holder {
		name, isKnown := names[a]
		return Holder{a, name, isKnown}
	}
	labels := map[string]string{}
	for lines.Scan() {
		var label, labelled string
		if _, err := fmt.Sscanf(lines.Text()+"\n", labelFormat, &label, &labelled); err == nil {
			labels[labelled] = label
			continue
		}
		var held account
		var name string
		if _, err := fmt.Sscanf(lines.Text()+"\n", holderFormat, &held.kind, &held.id, &name); err == nil {
			names[held] = name
			continue
		}
		var role, path string
		var modified int64
		a := &Attributes{}
		if _, err := fmt.Sscanf(lines.Text()+"\n", indexFormat, &role, &a.Mode, &a.UID, &a.GID, &modified, &path); err != nil {
			continue
		}
		a.Modified, a.Label = time.Unix(0, modified), labels[path]
		a.Owner, a.Group = findHolder(account{kindUser, a.UID}), findHolder(account{kindGroup, a.GID})
		if first, ok := index[path]; !ok || first.IsAbove {
			index[path] = Saved{IsAbove: role == roleAbove, IsQuiet: role == roleQuiet, Attributes: a}
		}
	}
	return index, lines.Err()
}

// appendIndex adds lines to the index of a backup.
func appendIndex(dir string, lines []byte) error {
	file, err := os.OpenFile(filepath.Join(dir, BackupIndex), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(lines)
	return errors.Join(err, file.Sync(), file.Close())
}
