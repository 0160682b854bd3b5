//go:build unix

package spool

import (
	"bytes"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
)

const inMemory = blocksInMemory * BlockSize

func TestReadsWhatWasWritten(t *testing.T) {
	for _, tt := range []struct {
		name     string
		size     int
		tempDir  string // below an existing directory
		failsAt  int    // the file takes no data after so many bytes
		usesFile bool
	}{
		{name: "empty"},
		{name: "small", size: 100},
		{name: "at the limit of memory", size: inMemory},
		{name: "whole blocks", size: inMemory + 2*BlockSize, usesFile: true},
		{name: "with a rest", size: inMemory + 2*BlockSize + 1, usesFile: true},
		{name: "no temporary directory", size: inMemory + 2*BlockSize, tempDir: "missing"},
		{name: "full disk", size: inMemory + 4*BlockSize, failsAt: inMemory + 2*BlockSize, usesFile: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("TMPDIR", filepath.Join(t.TempDir(), tt.tempDir))
			want := make([]byte, tt.size)
			_, _ = rand.NewChaCha8([32]byte{}).Read(want)
			s := &Spool{}
			_, _ = s.Write(want[:tt.failsAt])
			file := s.file
			if tt.failsAt > 0 {
				s.file = openReadOnly(t)
			}
			_, _ = s.Write(want[tt.failsAt:])
			if tt.failsAt > 0 {
				s.file = file
			}
			for range 2 {
				if got, err := io.ReadAll(s.Reader()); err != nil || !bytes.Equal(got, want) {
					t.Errorf("read %d bytes that differ from the %d written: %v", len(got), len(want), err)
				}
			}
			if s.Size() != int64(tt.size) || (s.file != nil) != tt.usesFile {
				t.Errorf("the size is %d, and the file is %v", s.Size(), s.file)
			}
		})
	}
}

func openReadOnly(t *testing.T) *os.File {
	t.Helper()
	file, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file
}

func TestFileIsUnlinkedAndEncrypted(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	s := &Spool{}
	_, _ = s.Write(bytes.Repeat([]byte("a secret"), inMemory/4))
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the temporary directory has %v: %v", left, err)
	}
	stored, err := io.ReadAll(s.file)
	if err != nil || len(stored) < inMemory || bytes.Contains(stored, []byte("a secret")) {
		t.Errorf("the %d bytes of the file are too few, or not encrypted: %v", len(stored), err)
	}
	if _, err := s.file.WriteAt([]byte("damage"), 0); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(s.Reader()); err == nil {
		t.Error("a damaged file was read without an error")
	}
}
