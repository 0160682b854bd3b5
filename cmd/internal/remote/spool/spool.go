// Package spool buffers data that is uploaded to hosts, such as a project's archive, without keeping all of it in memory.
// Packages site and client write a Spool once, and any number of connections then read it.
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
	"fmt"
	"io"
	"os"

	"github.com/settle-cm/settle/model"
)

const (
	// BlockSize is the number of bytes that are stored and encrypted together.
	BlockSize = 256 << 10

	blocksInMemory = 16 // later blocks go to the temporary file
)

// Spool is a sequence of bytes. The zero value is empty. After the last Write, it is safe for concurrent use.
type Spool struct {
	blocks [][]byte // each has BlockSize bytes; nil for a block that is in the file
	rest   []byte   // the bytes after the last block

	file     *os.File // closed when the spool is garbage collected
	cipher   cipher.AEAD
	sealed   []byte // reusable buffer for an encrypted block
	isBroken bool   // a file error occurred, so further blocks stay in memory
}

// Size returns the number of bytes that were written.
func (s *Spool) Size() int64 { return int64(len(s.blocks))*BlockSize + int64(len(s.rest)) }

// Write appends p. It never fails.
func (s *Spool) Write(p []byte) (int, error) {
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
	binary.BigEndian.PutUint64(nonce, uint64(n)) //nolint:gosec // an index is not negative
	return nonce
}

// offset returns the position of block number n in the file.
func (s *Spool) offset(n int) int64 {
	return int64(n-blocksInMemory) * int64(BlockSize+s.cipher.Overhead())
}

// Reader returns a new reader of all bytes.
func (s *Spool) Reader() io.Reader { return &reader{spool: s} }

type reader struct {
	spool  *Spool
	next   int    // the number of the next block; rest follows the last block
	unread []byte // remainder of the current block
	buffer []byte // space for a block read from the file
}

func (r *reader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if err := r.advance(); err != nil {
			return 0, err
		}
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// advance sets unread to the next block.
func (r *reader) advance() error {
	s := r.spool
	switch {
	case r.next > len(s.blocks):
		return io.EOF
	case r.next == len(s.blocks):
		r.unread = s.rest
	case s.blocks[r.next] != nil:
		r.unread = s.blocks[r.next]
	default:
		if err := r.load(); err != nil {
			return fmt.Errorf("read a temporary file in %s: %w", os.TempDir(), model.WithoutPath(err))
		}
	}
	r.next++
	return nil
}

// load reads the next block from the file, and decrypts it.
func (r *reader) load() (err error) {
	s := r.spool
	if r.buffer == nil {
		r.buffer = make([]byte, BlockSize+s.cipher.Overhead())
	}
	if _, err := s.file.ReadAt(r.buffer, s.offset(r.next)); err != nil {
		return err
	}
	r.unread, err = s.cipher.Open(r.buffer[:0], s.nonce(r.next), r.buffer, nil)
	return err
}

// Compress returns a Spool with the gzip-compressed content of r.
func Compress(r io.Reader) (*Spool, error) {
	packed := &Spool{}
	w, _ := gzip.NewWriterLevel(packed, gzip.BestSpeed) // the level is valid
	if _, err := io.Copy(w, r); err != nil {
		return nil, err
	}
	return packed, w.Close()
}
