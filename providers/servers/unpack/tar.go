package unpack

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

// addTar unpacks a tar archive. It reads to the end of the file, so that a
// damaged end of a compressed archive is an error.
func (t *tree) addTar(r io.Reader) error {
	counted := &blockReader{r: r}
	archive := tar.NewReader(counted)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return describeDamage(err)
		}
		if err := t.addTarEntry(header, archive); err != nil {
			return err
		}
	}
	if counted.rest != 0 {
		return describeDamage(io.ErrUnexpectedEOF)
	}
	_, err := io.Copy(io.Discard, r)
	return describeDamage(err)
}

// blockReader counts the bytes behind the last whole block. The tar package takes an
// archive that ends in the padding of a file for complete.
type blockReader struct {
	r    io.Reader
	rest int
}

func (b *blockReader) Read(p []byte) (int, error) {
	n, err := b.r.Read(p)
	b.rest = (b.rest + n) % tarBlock
	return n, err
}

// describeDamage words the errors of a file that is cut or no archive.
func describeDamage(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the archive is cut short")
	case errors.Is(err, zstd.ErrWindowSizeExceeded):
		return errors.New("it was packed with zstd --long, and needs more memory than settle gives: unpack it with an exec")
	case errors.Is(err, tar.ErrHeader):
		return errors.New("not a tar archive, or a damaged one")
	}
	return fmt.Errorf("the archive is damaged: %w", err)
}

// addTarEntry turns a header into an entry. A type that settle does not know is an
// error: a file that is left out in silence would be missed much later.
func (t *tree) addTarEntry(h *tar.Header, r io.Reader) error {
	e := entry{name: h.Name, mode: h.FileInfo().Mode(), size: h.Size, modified: h.ModTime}
	const label, incrementalDir = 'V', 'D' // of GNU tar
	switch h.Typeflag {
	case tar.TypeXGlobalHeader, label:
		return nil
	case tar.TypeReg, tar.TypeRegA, tar.TypeGNUSparse, tar.TypeCont: //nolint:staticcheck // old archives have TypeRegA
		e.kind, e.content, e.sparse = regular, r, isSparse(h)
	case tar.TypeDir, incrementalDir:
		e.kind = directory
	case tar.TypeSymlink:
		e.kind, e.target = symlink, h.Linkname
	case tar.TypeLink:
		e.kind, e.target = hardlink, h.Linkname
	case tar.TypeChar, tar.TypeBlock, tar.TypeFifo:
		return t.refuse(h.Name, "it is a device or a pipe")
	default:
		return t.refuse(h.Name, fmt.Sprintf("it is of the unknown type %q", h.Typeflag))
	}
	return t.add(e)
}

// isSparse reports whether the archive keeps the holes of a file.
func isSparse(h *tar.Header) bool {
	_, pax := h.PAXRecords["GNU.sparse.major"]
	_, old := h.PAXRecords["GNU.sparse.size"]
	return pax || old || h.Typeflag == tar.TypeGNUSparse
}
