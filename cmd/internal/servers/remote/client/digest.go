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

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/providers/bounded"
)

// This file caches the digest of the settle binary, because hashing it is a large share of a short command's time. The
// cache file (a "note") stores the digest with the binary's stamp, which changes whenever the binary changes.

// clockTick exceeds the coarsest file system timestamp resolution. A file changed more recently than this could change
// again and keep its timestamps.
const clockTick = 3 * time.Second

// maxNote limits the size of the digest cache file, in bytes.
const maxNote = 1024

// stamp is file metadata that shows, without reading the file, that its content is unchanged. An empty text means unknown.
type stamp struct {
	text    string // device, inode, size, mtime and ctime
	changed time.Time
}

// hashProgram streams a binary through SHA-256. It does not load the binary into memory, because most hosts already have
// it.
func hashProgram(from io.ReaderAt) (string, error) {
	hash := sha256.New()
	_, err := io.Copy(hash, io.NewSectionReader(from, 0, math.MaxInt64))
	return hex.EncodeToString(hash.Sum(nil)), err
}

// findNote returns the path of the digest cache file for program, or "" for no cache. The cache must not be inside the
// project, which may be the home directory, because it would be sent to the hosts.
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

// findDigest returns the digest of a binary. It uses the cache file at note if that matches the binary's metadata.
// Otherwise it hashes the binary and updates the cache.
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
		// If the write fails or is partial, the next command just hashes again.
		_ = os.MkdirAll(filepath.Dir(note), 0o700)
		_ = os.WriteFile(note, []byte(formatNote(digest, before)), 0o600)
	}
	return digest, err
}

// formatNote returns the cache file's content: the digest, and a checksum over digest and stamp. A corrupt cache file
// therefore never matches.
func formatNote(digest string, of stamp) string {
	return digest + " " + site.Digest([]byte(digest+" "+of.text)) + "\n"
}

// isOwnPlace reports whether the current user owns path or, if path does not exist, its nearest existing ancestor. Under
// sudo, HOME may belong to another user.
func isOwnPlace(path string) bool {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) && path != filepath.Dir(path) {
		return isOwnPlace(filepath.Dir(path))
	}
	return err == nil && isOwn(info)
}
