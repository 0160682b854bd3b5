package files

import (
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// sparseWriter writes to a file and keeps the holes of a source that is a file itself.
// A hole at the end needs trim.
type sparseWriter struct {
	*os.File
	clear bool // the file has old content, which a hole has to replace
}

// ReadFrom copies a reader. It is called by io.Copy and io.CopyN.
func (w sparseWriter) ReadFrom(r io.Reader) (int64, error) {
	limited, ok := r.(*io.LimitedReader)
	if !ok {
		return w.File.ReadFrom(r)
	}
	source, ok := limited.R.(*os.File)
	if !ok {
		return w.File.ReadFrom(r)
	}
	var total int64
	for limited.N > 0 {
		hole, err := holeAt(source, limited.N)
		if err != nil {
			return total, err
		}
		if hole > 0 {
			if err := w.skip(hole); err != nil {
				return total, err
			}
			limited.N -= hole
			total += hole
			continue
		}
		n, err := w.copyData(source, limited.N)
		limited.N -= n
		total += n
		if err != nil || n == 0 {
			return total, err
		}
	}
	return total, nil
}

// skip leaves a hole of so many bytes.
func (w sparseWriter) skip(hole int64) error {
	at, err := w.Seek(hole, io.SeekCurrent)
	if err != nil || !w.clear {
		return err
	}
	at -= hole
	err = unix.Fallocate(int(w.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, at, hole)
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOSYS) {
		_, err = io.Copy(io.NewOffsetWriter(w.File, at), io.LimitReader(zeros{}, hole))
	}
	return err
}

// zeros reads as zero bytes without an end.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

// holeAt moves a file over the hole at its position, over most bytes at most, and
// returns how many bytes it moved.
func holeAt(source *os.File, most int64) (int64, error) {
	at, err := source.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	data, err := source.Seek(at, unix.SEEK_DATA)
	switch {
	case errors.Is(err, unix.ENXIO): // the hole reaches to the end, or this is the end
		info, err := source.Stat()
		if err != nil {
			return 0, err
		}
		data = max(at, info.Size())
	case err != nil: // a file system that tells no holes
		data = at
	}
	hole := min(data-at, most)
	_, err = source.Seek(at+hole, io.SeekStart)
	return hole, err
}

// copyData copies up to the next hole, most bytes at most.
func (w sparseWriter) copyData(source *os.File, most int64) (int64, error) {
	at, err := source.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	if end, err := source.Seek(at, unix.SEEK_HOLE); err == nil && end > at {
		most = min(most, end-at)
	}
	if _, err := source.Seek(at, io.SeekStart); err != nil {
		return 0, err
	}
	return w.File.ReadFrom(io.LimitReader(source, most))
}

// trim ends the file at its position, where a hole at the end has moved it to. It returns the size.
func (w sparseWriter) trim() (int64, error) {
	end, err := w.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	var st unix.Stat_t
	if unix.Fstat(int(w.Fd()), &st) == nil && st.Size == end { // truncating is slow even if it changes nothing
		return end, nil
	}
	return end, w.Truncate(end)
}
