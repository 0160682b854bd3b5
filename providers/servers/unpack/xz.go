package unpack

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/ulikunitz/xz"
)

// Fixed sizes and numbers of the xz format (https://tukaani.org/xz/xz-file-format.txt).
const (
	xzHeader      = 12   // bytes of a stream's header, and of its footer
	xzAlign       = 4    // every part begins at a multiple of it
	xzLZMA2       = 0x21 // the only filter that the library reads
	xzMaxDictBits = 40
)

var errXZ = errors.New("its xz blocks are damaged")

// newXZReader returns the content of an xz file. It checks the dictionary sizes
// of all blocks first, so that an archive that needs too much memory is refused before it is unpacked.
func newXZReader(in io.Reader, archive io.ReaderAt) (io.Reader, error) {
	w := &xzWalker{r: bufio.NewReaderSize(io.NewSectionReader(archive, 0, math.MaxInt64), blockSize)}
	if err := w.streams(); err != nil {
		return nil, err
	}
	return xz.ReaderConfig{DictCap: maxWindow}.NewReader(in)
}

// xzWalker reads the structure of an xz file and skips its content. It refuses every
// structure that it does not understand, because the library might understand it.
type xzWalker struct {
	r  *bufio.Reader
	at int64
}

// ReadByte makes the walker a source for binary.ReadUvarint.
func (w *xzWalker) ReadByte() (byte, error) {
	w.at++
	return w.r.ReadByte()
}

func (w *xzWalker) skip(n int64) error {
	w.at += n
	if _, err := w.r.Discard(int(n)); err != nil {
		return io.ErrUnexpectedEOF
	}
	return nil
}

// align skips to the next multiple of xzAlign.
func (w *xzWalker) align() error { return w.skip(-w.at & (xzAlign - 1)) }

// streams walks over the streams of a file, which may have zeros between them.
func (w *xzWalker) streams() error {
	for first := true; ; first = false {
		start, err := w.r.Peek(xzHeader)
		switch {
		case len(start) == 0 && !first:
			return nil
		case len(start) >= xzAlign && binary.LittleEndian.Uint32(start) == 0 && !first:
			if err := w.skip(xzAlign); err != nil {
				return err
			}
			continue
		case err != nil:
			return io.ErrUnexpectedEOF
		}
		const checkKind = 7 // place of the byte that names the checksum
		check := start[checkKind]
		if err := w.skip(xzHeader); err != nil {
			return err
		}
		if err := w.blocks(xzCheckSize(check)); err != nil {
			return err
		}
	}
}

// xzCheckSize returns the length of a block's checksum by its kind.
func xzCheckSize(kind byte) int64 {
	if kind &= 0xf; kind == 0 {
		return 0
	}
	return 4 << ((kind - 1) / 3)
}

// blocks walks over the blocks of a stream, its index and its footer.
func (w *xzWalker) blocks(checkSize int64) error {
	for {
		size, err := w.ReadByte()
		if err != nil {
			return io.ErrUnexpectedEOF
		}
		if size == 0 {
			return w.index()
		}
		header := make([]byte, int(size)*xzAlign+xzAlign-1)
		w.at += int64(len(header))
		if _, err := io.ReadFull(w.r, header); err != nil {
			return io.ErrUnexpectedEOF
		}
		if err := checkXZDictionary(header); err != nil {
			return err
		}
		if err := w.chunks(); err != nil {
			return err
		}
		if err := errors.Join(w.align(), w.skip(checkSize)); err != nil {
			return err
		}
	}
}

// checkXZDictionary checks the memory that the header of a block asks for. A block can
// have up to four filters; the library reads blocks with LZMA2 alone, which is the
// default of every program.
func checkXZDictionary(header []byte) error {
	const filters, hasSize, hasLength = 0x3, 0x40, 0x80
	flags, rest := header[0], header[1:]
	for _, flag := range []byte{hasSize, hasLength} {
		if flags&flag == 0 {
			continue
		}
		_, n := binary.Uvarint(rest)
		if n <= 0 {
			return errXZ
		}
		rest = rest[n:]
	}
	const filterLength = 3 // its number, the length of its properties, and these
	if flags&filters != 0 {
		return errXZFilter
	}
	if len(rest) < filterLength || rest[0] != xzLZMA2 || rest[1] != 1 || rest[2] > xzMaxDictBits {
		return errXZ
	}
	bits := rest[2]
	if dictionary := uint64(2|bits&1) << (bits/2 + 11); dictionary > maxWindow {
		return fmt.Errorf("it needs a dictionary of %d MiB to decompress, and settle takes %d MiB", dictionary>>20, maxWindow>>20)
	}
	return nil
}

// chunks walks over the compressed content of a block. Each chunk says how long it is,
// and a zero byte ends them.
func (w *xzWalker) chunks() error {
	const compressed, newProperties, plain = 0x80, 0xc0, 0x02
	for {
		control, err := w.ReadByte()
		if err != nil {
			return io.ErrUnexpectedEOF
		}
		header, sizeAt := 2, 0
		switch {
		case control == 0:
			return nil
		case control >= newProperties:
			header, sizeAt = 5, 2
		case control >= compressed:
			header, sizeAt = 4, 2
		case control > plain:
			return errXZ
		}
		start, err := w.r.Peek(header)
		if err != nil {
			return io.ErrUnexpectedEOF
		}
		size := int64(binary.BigEndian.Uint16(start[sizeAt:])) + 1
		if err := w.skip(int64(header) + size); err != nil {
			return err
		}
	}
}

// index skips the index of a stream, whose first byte was read, and the footer.
func (w *xzWalker) index() error {
	records, err := binary.ReadUvarint(w)
	if err != nil {
		return errXZ
	}
	for range records {
		for range 2 { // the two lengths of a block
			if _, err := binary.ReadUvarint(w); err != nil {
				return errXZ
			}
		}
	}
	const checksum = 4
	return errors.Join(w.align(), w.skip(checksum), w.skip(xzHeader))
}
