package unpack

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
)

// The tar of macOS and FreeBSD fills the last block with zeros, after the compressed data,
// when it writes to standard output. The libraries take these zeros for a damaged member.

// paddedGzip reads the members of a gzip file that may end in zeros.
type paddedGzip struct {
	in     *bufio.Reader
	member *gzip.Reader
}

func newPaddedGzip(in *bufio.Reader) (io.Reader, error) {
	member, err := gzip.NewReader(in)
	if err != nil {
		return nil, err
	}
	member.Multistream(false)
	return &paddedGzip{in, member}, nil
}

func (g *paddedGzip) Read(p []byte) (int, error) {
	n, err := g.member.Read(p)
	if !errors.Is(err, io.EOF) {
		return n, err
	}
	if next, _ := g.in.Peek(1); len(next) == 0 || next[0] == 0 { // skipZeros meets an error again
		return n, skipZeros(g.in)
	}
	err = g.member.Reset(g.in)
	g.member.Multistream(false)
	return n, err
}

// paddedBzip2 reads a bzip2 file that may end in zeros.
type paddedBzip2 struct {
	in      *bufio.Reader
	content io.Reader
}

// afterStream is the error of the library when no other stream follows a complete one.
const afterStream = bzip2.StructuralError("bad magic value in continuation file")

func (b *paddedBzip2) Read(p []byte) (int, error) {
	n, err := b.content.Read(p)
	if errors.Is(err, afterStream) {
		err = skipZeros(b.in)
	}
	return n, err
}

// skipZeros reads to the end. It returns io.EOF when there were only zeros.
func skipZeros(in io.Reader) error {
	for block := make([]byte, 4<<10); ; {
		n, err := in.Read(block)
		if len(bytes.Trim(block[:n], "\x00")) > 0 {
			return errors.New("other data follows its end")
		}
		if err != nil {
			return err
		}
	}
}
