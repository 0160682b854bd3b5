package fetch

import (
	"bytes"
	"io"
	"io/fs"
)

// newFile is a file that is written from its beginning to its end.
type newFile interface {
	io.WriteSeeker
	Truncate(size int64) error
}

// keepHoles returns a writer that leaves holes in w, if the source is a file with holes.
// Other files stay dense: a swap file, for one, must have no holes.
func keepHoles(w io.Writer, source io.Reader) io.Writer {
	from, isLocal := source.(fs.File)
	to, isFile := w.(newFile)
	if !isLocal || !isFile {
		return w
	}
	if info, err := from.Stat(); err != nil || !hasHoles(info) {
		return w
	}
	return holeWriter{to}
}

// holeWriter writes a block of zeros as a hole.
type holeWriter struct{ file newFile }

func (w holeWriter) Write(block []byte) (int, error) {
	if bytes.Count(block, []byte{0}) < len(block) {
		return w.file.Write(block)
	}
	end, err := w.file.Seek(int64(len(block)), io.SeekCurrent)
	if err == nil {
		err = w.file.Truncate(end) // the hole may be the end of the file
	}
	if err != nil {
		return 0, err
	}
	return len(block), nil
}
