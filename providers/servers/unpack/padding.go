package unpack

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
)

// When writing to standard output, the tar of macOS and FreeBSD pads the compressed data with zeros to a full block. The
// decompression libraries mistake that padding for a corrupt stream.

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
	if next, _ := g.in.Peek(1); len(next) == 0 || next[0] == 0 { // if Peek failed, skipZeros gets the error again
		return n, skipZeros(g.in)
	}
	err = g.member.Reset(g.in)
	g.member.Multistream(false)
	return n, err
}

// padded reads a bzip2 or zstd file that may end in zeros.
type padded struct {
	in      *bufio.Reader
	content io.Reader
	atZeros error // the error of content when no further stream follows a complete stream
}

// afterStream is compress/bzip2's error for trailing data after a complete stream.
const afterStream = bzip2.StructuralError("bad magic value in continuation file")

func (b *padded) Read(p []byte) (int, error) {
	n, err := b.content.Read(p)
	if errors.Is(err, b.atZeros) {
		err = skipZeros(b.in)
	}
	return n, err
}

// skipZeros reads to the end of in. It returns io.EOF if all bytes were zero.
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
