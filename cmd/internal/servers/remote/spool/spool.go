// Package spool buffers data that is uploaded to hosts, such as a project's archive, without keeping all of it in memory.
// Packages site and client append to a Spool, and any number of connections read it.
//
// The first few MiB stay in memory, so a small project opens no file. The rest goes to a temporary file that is unlinked
// before the first write, so nothing remains on disk however settle exits. A project may contain private keys and be stored
// on an encrypted volume, so the file is encrypted with a key that exists only in memory. If the file cannot be created or
// written, the data stays in memory.
package spool

import (
	"compress/gzip"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"io"
	"os"
	"sync"
)

const (
	// BlockSize is the number of bytes that are stored and encrypted together.
	BlockSize = 256 << 10

	blocksInMemory = 16 // later blocks go to the temporary file
)

// Spool is a sequence of bytes. The zero value is empty. It is safe for concurrent use.
type Spool struct {
	mu     sync.RWMutex
	blocks [][]byte // each has BlockSize bytes; nil for a block that is in the file
	rest   []byte   // the bytes after the last block

	file     *os.File // closed when the spool is garbage collected
	cipher   cipher.AEAD
	sealed   []byte // reusable buffer for an encrypted block
	isBroken bool   // a file error occurred, so further blocks stay in memory
}

// Size returns the number of bytes that were written.
func (s *Spool) Size() int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return int64(len(s.blocks))*BlockSize + int64(len(s.rest))
}

// Write appends p. It never fails.
func (s *Spool) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for left := p; len(left) > 0; {
		n := min(len(left), BlockSize-len(s.rest))
		s.rest = append(s.rest, left[:n]...)
		left = left[n:]
		if len(s.rest) == BlockSize {
			s.endBlock()
		}
	}
	return len(p), nil
}

// endBlock stores s.rest as a full block, in the file or in memory.
func (s *Spool) endBlock() {
	if len(s.blocks) >= blocksInMemory && !s.isBroken {
		s.isBroken = s.store(len(s.blocks), s.rest) != nil
		if !s.isBroken {
			s.blocks = append(s.blocks, nil)
			s.rest = s.rest[:0]
			return
		}
	}
	s.blocks = append(s.blocks, s.rest)
	s.rest = make([]byte, 0, BlockSize)
}

// store encrypts block number n, and writes it to the file.
func (s *Spool) store(n int, block []byte) error {
	if s.file == nil {
		if err := s.createFile(); err != nil {
			return err
		}
	}
	s.sealed = s.cipher.Seal(s.sealed[:0], s.nonce(n), block, nil)
	_, err := s.file.WriteAt(s.sealed, s.offset(n))
	return err
}

func (s *Spool) createFile() error {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	block, err := aes.NewCipher(key)
	if err != nil {
		return err
	}
	if s.cipher, err = cipher.NewGCM(block); err != nil {
		return err
	}
	file, err := os.CreateTemp("", "settle-spool-")
	if err != nil {
		return err
	}
	if err := os.Remove(file.Name()); err != nil { // Windows does not remove an open file
		_ = file.Close()           // nothing was written
		_ = os.Remove(file.Name()) // the file is empty, so a leftover is harmless
		return err
	}
	s.file = file
	return nil
}

// nonce returns the nonce of block number n. Each spool has its own key, and encrypts each block once.
func (s *Spool) nonce(n int) []byte {
	nonce := make([]byte, s.cipher.NonceSize())
	binary.BigEndian.PutUint64(nonce, uint64(n))
	return nonce
}

// offset returns the position of block number n in the file.
func (s *Spool) offset(n int) int64 {
	return int64(n-blocksInMemory) * int64(BlockSize+s.cipher.Overhead())
}

// Reader returns a new reader of the bytes written so far.
func (s *Spool) Reader() io.Reader { return s.Select(Span{To: s.Size()}).Reader() }

// Compress returns a Spool with the gzip-compressed content of r.
func Compress(r io.Reader) (*Spool, error) {
	packed := &Spool{}
	w, _ := gzip.NewWriterLevel(packed, gzip.BestSpeed) // the level is valid
	if _, err := io.Copy(w, r); err != nil {
		return nil, err
	}
	return packed, w.Close()
}
