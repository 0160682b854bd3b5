package client

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
)

// This file remembers the digest of this program, because hashing it is much of a short command.
// A note holds the digest with the stamp that the program had then. No change of a file keeps its stamp.

// clockTick is more than the coarsest time of a file system. A younger file could change and keep its times.
const clockTick = 3 * time.Second

// maxNote is more than the size of a note, in bytes.
const maxNote = 1024

// stamp tells without reading that a file has the same content. An empty text tells nothing.
type stamp struct {
	text    string // device, inode, size, mtime and ctime
	changed time.Time
}

// hashProgram reads a program in pieces. Most hosts have it already, so it gets into memory only to be sent.
func hashProgram(from io.ReaderAt) (string, error) {
	hash := sha256.New()
	_, err := io.Copy(hash, io.NewSectionReader(from, 0, math.MaxInt64))
	return hex.EncodeToString(hash.Sum(nil)), err
}

// findNote returns the path of the note on a program, or "" for none. No note lies in the
// project, which may be the home directory: the hosts would get it.
func findNote(program, project string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	project, err = filepath.Abs(project)
	if err != nil || site.IsBelow(cache, project) {
		return ""
	}
	return filepath.Join(cache, "settle", "digest-"+site.Digest([]byte(program))[:16])
}

// findDigest returns the digest of a program. It hashes the file unless the note is about this stamp, and then writes the note.
func findDigest(file *os.File, note string, now time.Time) (string, error) {
	before := readStamp(file)
	if note == "" || before.text == "" || !isOwnPlace(note) {
		return hashProgram(file)
	}
	text := string(bounded.ReadSmall(note, maxNote))
	if digest, _, _ := strings.Cut(text, " "); text == formatNote(digest, before) {
		return digest, nil
	}
	digest, err := hashProgram(file)
	if err == nil && now.Sub(before.changed) > clockTick {
		// Without a note, or with a part of it, the next command hashes again.
		_ = os.MkdirAll(filepath.Dir(note), 0o700)
		_ = os.WriteFile(note, []byte(formatNote(digest, before)), 0o600)
	}
	return digest, err
}

// formatNote returns a digest, and a sum that binds it to a stamp. So a damaged note is about no stamp.
func formatNote(digest string, of stamp) string {
	return digest + " " + site.Digest([]byte(digest+" "+of.text)) + "\n"
}

// isOwnPlace reports whether a path belongs to this user, or else the directory in which it would be created.
// Under sudo, HOME may be that of another user.
func isOwnPlace(path string) bool {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) && path != filepath.Dir(path) {
		return isOwnPlace(filepath.Dir(path))
	}
	return err == nil && isOwn(info)
}
