package files

import "errors"

// ErrReserve is the error of a copy that would leave less free space than the Reserve.
var ErrReserve = errors.New("it would leave too little free space on the disk")

const maxReserve = 1 << 30

// Reserve is the free space that a backup leaves on its file system, because a server may write to the same disk.
type Reserve struct {
	dir   string
	bytes int64
}

// NewReserve returns the reserve for the file system of dir: 1 GiB, or half of the free space if that is less.
func NewReserve(dir string) Reserve {
	free, _ := ReadFreeSpace(dir)
	return Reserve{dir: dir, bytes: min(free/2, maxReserve)}
}

// Admit returns ErrReserve if size more bytes would cut into the reserve. It reads the free space again, because other
// programs write too.
func (r Reserve) Admit(size int64) error {
	if free, isKnown := ReadFreeSpace(r.dir); isKnown && free-size < r.bytes {
		return ErrReserve
	}
	return nil
}
