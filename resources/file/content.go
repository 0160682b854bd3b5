package file

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/settle-cm/settle/providers/files"
)

const (
	blockSize = 64 << 10 // bytes that are compared at once
	chunkSize = 64 << 20 // bytes that are copied between two checks for an interrupt
)

// blockPairs holds buffers for comparing: one for each side.
var blockPairs = sync.Pool{New: func() any { return new([2][blockSize]byte) }}

// sameContent reports whether a file has its declared content. It compares the
// size and then every byte, in constant memory.
func (f *file) sameContent(ctx context.Context, c *comparison) (bool, error) {
	want, size, err := c.open(&f.w.Disk)
	if err != nil {
		return false, f.sourceError(c.source, err)
	}
	defer want.Close()
	if size != c.have.Size {
		return false, nil
	}
	have, err := f.w.Disk.Open(c.path)
	if err != nil {
		return false, err
	}
	defer have.Close()
	if c.isNewCopy {
		return files.VerifyCopy(have, *c.sourceContent, func() (bool, error) { return sameBytes(ctx, have, want) })
	}
	return sameBytes(ctx, have, want)
}

// sameBytes reports whether two readers return the same bytes.
func sameBytes(ctx context.Context, a, b io.Reader) (bool, error) {
	bufs := blockPairs.Get().(*[2][blockSize]byte)
	defer blockPairs.Put(bufs)
	for {
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
		n, errA := io.ReadFull(a, bufs[0][:])
		m, errB := io.ReadFull(b, bufs[1][:])
		if !bytes.Equal(bufs[0][:n], bufs[1][:m]) {
			return false, nil
		}
		for _, err := range []error{errA, errB} {
			if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
				return false, err
			}
		}
		if errA != nil || errB != nil {
			return errA != nil && errB != nil, nil
		}
	}
}

// textReader reads a content that stands in the manifest.
type textReader struct{ *strings.Reader }

func (textReader) Close() error { return nil }

// copyFrom returns a function that copies a reader to a new file. CopyN lets the
// kernel copy from file to file; the chunks give an interrupt its chance.
func copyFrom(ctx context.Context, r io.Reader) func(io.Writer) error {
	return func(w io.Writer) error {
		if text, ok := r.(textReader); ok { // it needs no buffer
			_, err := text.WriteTo(w)
			return err
		}
		for {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			switch _, err := io.CopyN(w, r, chunkSize); {
			case errors.Is(err, io.EOF):
				return nil
			case err != nil:
				return err
			}
		}
	}
}

// copyAtMost writes at most limit bytes of r to w. Unlike io.Copy, it allocates no buffer.
func copyAtMost(w io.Writer, r io.Reader, limit int64) (int64, error) {
	bufs := blockPairs.Get().(*[2][blockSize]byte)
	defer blockPairs.Put(bufs)
	return io.CopyBuffer(w, io.LimitReader(r, limit), bufs[0][:])
}

// hasDownload reports whether the file has the checksum of the download.
func (f *file) hasDownload(ctx context.Context, c *comparison) (bool, error) {
	r, err := f.w.Disk.Open(c.path)
	if err != nil {
		return false, err
	}
	defer r.Close()
	h := c.download.Checksum.New()
	if err := copyFrom(ctx, r)(h); err != nil {
		return false, fmt.Errorf("read %s: %w", c.path, err)
	}
	c.haveSum = c.download.Checksum.Of(h)
	return c.haveSum == c.download.Checksum, nil
}
