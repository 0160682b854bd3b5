package files

import (
	"io"
	"os"
)

// sparseWriter writes to a file. Holes are copied as zeros on this system.
type sparseWriter struct {
	*os.File
	clear bool // without a meaning here: no old content is skipped
}

// trim ends the file at its position, and returns the size.
func (w sparseWriter) trim() (int64, error) {
	end, err := w.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	return end, w.Truncate(end)
}
