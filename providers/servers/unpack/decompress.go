package unpack

import (
	"bufio"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"
)

// maxWindow bounds the memory that a zstd or xz archive may ask for. The highest
// levels of both programs need no more; only options such as --long do.
const maxWindow = 128 << 20

// magics are the first bytes of each compression.
var magics = map[string][]byte{
	"tar.gz": {0x1f, 0x8b}, "tar.bz2": []byte("BZh"), "tar.zst": {0x28, 0xb5, 0x2f, 0xfd}, "tar.xz": []byte("\xfd7zXZ\x00"), "zip": []byte("PK"),
}

var formatNames = map[string]string{"tar.gz": "gzip", "tar.bz2": "bzip2", "tar.zst": "zstd", "tar.xz": "xz", "zip": "zip", "tar": "tar"}

// describeStart returns the error about a file that begins as no format does. An
// error page instead of an archive is the usual reason.
func describeStart(start []byte, named string) error {
	start = start[:min(len(start), 5)]
	switch {
	case len(start) == 0:
		return errors.New("the file is empty")
	case named == "":
		return fmt.Errorf("not a tar, zip, gzip, bzip2, xz or zstd file (starts with %q)", start)
	}
	return fmt.Errorf("not a %s file (starts with %q)", formatNames[named], start)
}

// decompress returns the content of a file, and a function that ends reading.
func decompress(ctx context.Context, archive *os.File, format string) (io.Reader, func(), error) {
	in := bufio.NewReaderSize(archive, blockSize)
	switch format {
	case "tar":
		return in, func() {}, nil
	case "tar.gz":
		r, err := newPaddedGzip(in)
		return r, func() {}, err
	case "tar.bz2":
		return &padded{in, bzip2.NewReader(in), afterStream}, func() {}, nil
	case "tar.zst":
		r, err := zstd.NewReader(in, zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
		if err != nil {
			return nil, nil, err
		}
		return &padded{in, r, zstd.ErrMagicMismatch}, r.Close, nil
	case "tar.xz":
		r, err := newXZReader(in, archive)
		if errors.Is(err, errXZFilter) {
			return startXZ(ctx, archive, 2*maxWindow) // the window, and room for the rest
		}
		return r, func() {}, err
	}
	return nil, nil, fmt.Errorf("the format %q is not known", format)
}

const (
	tarBlock  = 512 // bytes: an archive consists of whole blocks, and no magic is longer
	blockSize = 256 << 10
	blocks    = 8 // that are read ahead
)

// block is a part of the archive that was decompressed ahead of its use.
type block struct {
	data []byte
	err  error
}

// aheadReader decompresses in a goroutine of its own, while files are written. Its
// blocks are used again and again, by way of two channels, so memory is bounded.
type aheadReader struct {
	filled chan block
	empty  chan []byte
	quit   chan struct{}
	done   chan struct{}
	now    block
	rest   []byte
}

func readAhead(r io.Reader) *aheadReader {
	a := &aheadReader{
		filled: make(chan block, blocks), empty: make(chan []byte, blocks),
		quit: make(chan struct{}), done: make(chan struct{}),
	}
	for range blocks {
		a.empty <- make([]byte, blockSize)
	}
	go a.fill(r)
	return a
}

func (a *aheadReader) fill(r io.Reader) {
	defer close(a.done)
	for {
		var data []byte
		select {
		case data = <-a.empty:
		case <-a.quit:
			return
		}
		n, err := 0, error(nil)
		for n < len(data) && err == nil { // io.ReadFull would call the end of an archive a cut
			var m int
			m, err = r.Read(data[n:])
			n += m
		}
		a.filled <- block{data[:n], err} // there are no more blocks than places
		if err != nil {
			return
		}
	}
}

// peek returns the unread rest of a block. It is empty only at the end, or at an error.
func (a *aheadReader) peek() []byte {
	for len(a.rest) == 0 && a.now.err == nil {
		if a.now.data != nil {
			a.empty <- a.now.data[:cap(a.now.data)]
		}
		a.now = <-a.filled
		a.rest = a.now.data
	}
	return a.rest
}

// Read implements io.Reader.
func (a *aheadReader) Read(p []byte) (int, error) {
	if len(a.peek()) == 0 {
		return 0, a.now.err
	}
	n := copy(p, a.rest)
	a.rest = a.rest[n:]
	return n, nil
}

// stop ends the goroutine.
func (a *aheadReader) stop() {
	close(a.quit)
	<-a.done
}
