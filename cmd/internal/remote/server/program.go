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
)

// keptPrograms is how many programs a host keeps, so that operators with different
// versions do not send theirs for each run.
const keptPrograms = 3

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
	_ = os.Remove("settle")        // no run over ssh needs the link:
	_ = os.Symlink(path, "settle") // it is for people who log in, and for the role pull
	removeOldPrograms(digest)
	return nil
}

// removeOldPrograms frees space. A program that cannot be removed harms no run.
func removeOldPrograms(current string) {
	entries, _ := os.ReadDir("programs")
	var others []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && strings.HasSuffix(entry.Name(), ".ok") && entry.Name() != current+".ok" {
			others = append(others, info)
		}
	}
	slices.SortFunc(others, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, old := range others[min(len(others), keptPrograms-1):] {
		stamp := filepath.Join("programs", old.Name())
		_ = os.Remove(stamp)
		_ = os.Remove(strings.TrimSuffix(stamp, ".ok"))
	}
}
