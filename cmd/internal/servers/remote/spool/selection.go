package spool

import (
	"fmt"
	"io"
	"os"

	"github.com/settle-cm/settle/model"
)

// Span is the range of a Spool's bytes from offset From up to, but not including, offset To.
type Span struct{ From, To int64 }

// Selection is the concatenation of some spans of a Spool. Selections share the Spool's storage.
type Selection struct {
	spool *Spool
	spans []Span
}

// Select returns the concatenation of spans. Their bytes must have been written already.
func (s *Spool) Select(spans ...Span) *Selection { return &Selection{spool: s, spans: spans} }

// Size returns the number of selected bytes.
func (s *Selection) Size() (size int64) {
	for _, span := range s.spans {
		size += span.To - span.From
	}
	return size
}

// Reader returns a new reader of the selected bytes.
func (s *Selection) Reader() io.Reader { return &reader{spool: s.spool, later: s.spans} }

type reader struct {
	spool  *Spool
	unread Span   // remainder of the current span
	later  []Span // the spans after it

	buffer []byte // space for a block read from the file
	loaded []byte // the decrypted block in buffer, or nil
	number int    // of the loaded block
}

func (r *reader) Read(p []byte) (int, error) {
	for r.unread.From == r.unread.To {
		if len(r.later) == 0 {
			return 0, io.EOF
		}
		r.unread = r.later[0]
		r.later = r.later[1:]
	}
	r.spool.mu.RLock()
	defer r.spool.mu.RUnlock()
	block, err := r.findBlock(int(r.unread.From / BlockSize))
	if err != nil {
		return 0, fmt.Errorf("read a temporary file in %s: %w", os.TempDir(), model.WithoutPath(err))
	}
	block = block[r.unread.From%BlockSize:]
	n := copy(p, block[:min(int64(len(block)), r.unread.To-r.unread.From)])
	r.unread.From += int64(n)
	return n, nil
}

// findBlock returns block number n. The result is valid only while the spool is locked, because Write reuses rest.
func (r *reader) findBlock(n int) ([]byte, error) {
	switch s := r.spool; {
	case n == len(s.blocks):
		return s.rest, nil
	case s.blocks[n] != nil:
		return s.blocks[n], nil
	case r.loaded != nil && r.number == n:
		return r.loaded, nil
	}
	err := r.load(n)
	return r.loaded, err
}

// load reads block number n from the file, and decrypts it.
func (r *reader) load(n int) (err error) {
	s := r.spool
	if r.buffer == nil {
		r.buffer = make([]byte, BlockSize+s.cipher.Overhead())
	}
	r.loaded = nil
	if _, err := s.file.ReadAt(r.buffer, s.offset(n)); err != nil {
		return err
	}
	r.number = n
	r.loaded, err = s.cipher.Open(r.buffer[:0], s.nonce(n), r.buffer, nil)
	return err
}
