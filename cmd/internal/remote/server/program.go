package server

import (
	"crypto/rand"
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

	"github.com/settle-cm/settle/cmd/internal/remote/wire"
)

// keptPrograms is how many programs a host keeps, so that operators with different
// versions do not send theirs for each run.
const keptPrograms = 3

// programLink leads to the program that has applied last. No run over ssh needs it:
// it is for people who log in, and for the roles pull and monitor.
const programLink = "settle"

// Install verifies a program that has arrived below the working directory, and keeps it as
// programs/DIGEST. The file DIGEST.ok is written last: the shell that starts a program cannot
// compute a digest, and takes one that is not newer than this file.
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

// LinkProgram makes this program the one that the timers of the host start. An apply calls it before its first resource,
// because the checks of the roles pull and monitor ask that program.
func (g *Guest) LinkProgram() {
	if err := linkProgram(g.login.home); err != nil { // the run may repair a full disk
		g.link.Send(wire.Message{Log: "the timers of the host keep their former program: " + err.Error()})
	}
}

// linkMissingProgram gives a host without the link its first one, whatever the command is.
func linkMissingProgram(home string) {
	if _, err := os.Stat(filepath.Join(home, programLink)); err != nil {
		_ = linkProgram(home) // an apply reports the error
	}
}

// linkProgram replaces the link in one step, because a timer may start at any moment.
func linkProgram(home string) error {
	target, err := findOwnProgram(home)
	if err != nil {
		return err
	}
	link := filepath.Join(home, programLink)
	if present, _ := os.Readlink(link); present == target {
		return nil
	}
	next := link + "." + rand.Text()
	if err := os.Symlink(target, next); err != nil {
		return err
	}
	defer os.Remove(next) // it is gone unless the rename fails
	return os.Rename(next, link)
}

// findOwnProgram returns programs/DIGEST, or the absolute path of a program that is installed on the host.
func findOwnProgram(home string) (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", err
	}
	path, err = filepath.EvalSymlinks(path) // the installed one may be a link to the link
	if err != nil {
		return "", err
	}
	kept := filepath.Join("programs", filepath.Base(path))
	if _, err := os.Stat(filepath.Join(home, kept)); err == nil {
		return kept, nil
	}
	return path, nil
}

// removeOldPrograms frees space, but leaves the linked program. A program that cannot be removed harms no run.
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
