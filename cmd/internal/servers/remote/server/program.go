package server

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/providers/replace"
)

// keptPrograms is how many settle binaries a host caches, so that users with different versions need not upload on every
// run.
const keptPrograms = 3

// programLink is a symlink to the binary that ran the last apply. Runs over ssh do not need it; it is for interactive use,
// and for the roles `pull` and `monitor`.
const programLink = "settle"

// Install verifies an uploaded binary, and stores it as programs/DIGEST under the working directory. It writes DIGEST.ok
// last: the startup script cannot compute digests, so it trusts a binary that is not newer than that file.
func Install(arrived, digest string) error {
	file, err := os.Open(arrived)
	if err != nil {
		return err
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return err
	}
	if hex.EncodeToString(hash.Sum(nil)) != digest {
		return errors.New("the program that arrived is not the one that was sent")
	}
	path := filepath.Join("programs", digest)
	if err := file.Sync(); err != nil {
		return fmt.Errorf("keep the program: %w", err)
	}
	if err := errors.Join(os.Rename(arrived, path), os.WriteFile(path+".ok", nil, 0o600)); err != nil {
		return fmt.Errorf("keep the program: %w", err)
	}
	removeOldPrograms(digest)
	return nil
}

// LinkProgram makes the host's timers use the running binary. An apply calls it before the first resource, because the
// health checks of the roles `pull` and `monitor` run the linked binary.
func (g *Guest) LinkProgram() {
	if err := linkProgram(g.login.home); err != nil { // not fatal: the run may fix a full disk
		g.link.Send(wire.Message{Log: "the timers of the host keep their previous program: " + err.Error()})
	}
}

// linkMissingProgram creates the symlink to the settle binary if it is missing. Every command does this, not only apply.
func linkMissingProgram(home string) {
	if _, err := os.Stat(filepath.Join(home, programLink)); err != nil {
		_ = linkProgram(home) // an apply reports the error
	}
}

// linkProgram replaces the symlink atomically, because a timer may fire at any moment.
func linkProgram(home string) error {
	target, err := findOwnProgram(home)
	if err != nil {
		return err
	}
	link := filepath.Join(home, programLink)
	if present, _ := os.Readlink(link); present == target {
		return nil
	}
	return replace.Symlink(target, link)
}

// findOwnProgram returns the path of the running binary: programs/DIGEST if it was uploaded, or else an absolute path.
func findOwnProgram(home string) (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", err
	}
	path, err = filepath.EvalSymlinks(path) // an installed settle may be a symlink to programLink
	if err != nil {
		return "", err
	}
	kept := filepath.Join("programs", filepath.Base(path))
	if _, err := os.Stat(filepath.Join(home, kept)); err == nil {
		return kept, nil
	}
	return path, nil
}

// removeOldPrograms deletes the oldest cached binaries, except the target of programLink. Errors are harmless, and are
// ignored.
func removeOldPrograms(current string) {
	entries, _ := os.ReadDir("programs")
	var others []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && strings.HasSuffix(entry.Name(), ".ok") && entry.Name() != current+".ok" {
			others = append(others, info)
		}
	}
	slices.SortFunc(others, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	linked, _ := os.Readlink(programLink)
	for _, old := range others[min(len(others), keptPrograms-1):] {
		stamp := filepath.Join("programs", old.Name())
		if stamp == linked+".ok" {
			continue
		}
		_ = os.Remove(stamp)
		_ = os.Remove(strings.TrimSuffix(stamp, ".ok"))
	}
}
