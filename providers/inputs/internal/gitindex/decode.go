package gitindex

import (
	"bytes"
	"encoding/binary"
	"strings"
	"time"
)

// The format is described in gitformat-index(5). go-git's decoder would have to be compiled for either SHA-1 or SHA-256.

// headerLen is the length of the signature, the version and the number of entries.
const headerLen = 12

// The offsets of an entry's fields. The flags and the path follow the object id.
const (
	atChanged  = 0
	atModified = 8
	atInode    = 20
	atMode     = 24
	atSize     = 36
	atID       = 40
)

// The bits of an entry's flags.
const (
	assumeUnchanged = 0x8000
	hasMoreFlags    = 0x4000 // skip-worktree or intent-to-add, in two further bytes
	stageMask       = 0x3000 // not zero during a conflict
)

// regularFile is the type in the upper bits of an entry's mode.
const regularFile = 0o10

// decoder reads the entries of an index one after the other.
type decoder struct {
	rest         []byte
	idLen        int
	isCompressed bool   // version 4, in which a path shares its start with the previous path
	path         []byte // of the latest entry
}

// decode returns the entries of regular files whose metadata git keeps current, sorted by path. It returns nil if data is
// truncated or has an unknown format. Like git, it does not verify the checksum.
func decode(data []byte, idLen int) []Entry {
	if len(data) < headerLen+idLen || string(data[:4]) != "DIRC" {
		return nil
	}
	version, count := binary.BigEndian.Uint32(data[4:]), binary.BigEndian.Uint32(data[8:])
	if version < 2 || version > 4 || int64(count) > int64(len(data)/atID) {
		return nil
	}
	d := decoder{rest: data[headerLen : len(data)-idLen], idLen: idLen, isCompressed: version == 4}
	entries := make([]Entry, 0, count)
	var paths strings.Builder // saves an allocation for each path
	paths.Grow(len(data) / 2)
	for range count {
		fields, flags := d.next()
		if fields == nil {
			return nil
		}
		if flags&(assumeUnchanged|hasMoreFlags|stageMask) == 0 && binary.BigEndian.Uint32(fields[atMode:])>>12 == regularFile {
			start := paths.Len()
			paths.Write(d.path)
			entries = append(entries, Entry{path: paths.String()[start:], fields: fields})
		}
	}
	if !hasOnlyKnownExtensions(d.rest) {
		return nil
	}
	return entries
}

// next returns the next entry up to the end of its object id, and sets d.path. It returns nil if the entry is damaged.
func (d *decoder) next() (fields []byte, flags uint16) {
	at := atID + d.idLen + 2
	if len(d.rest) < at+2 {
		return nil, 0
	}
	fields, flags = d.rest[:at-2], binary.BigEndian.Uint16(d.rest[at-2:])
	if flags&hasMoreFlags != 0 {
		at += 2
	}
	dropped := len(d.path)
	if d.isCompressed {
		dropped, at = decodeOffset(d.rest, at)
	}
	length := bytes.IndexByte(d.rest[at:], 0)
	end := at + length + 1
	if !d.isCompressed {
		end = (end + 7) &^ 7
	}
	if length < 0 || end > len(d.rest) || dropped > len(d.path) {
		return nil, 0
	}
	d.path, d.rest = append(d.path[:len(d.path)-dropped], d.rest[at:at+length]...), d.rest[end:]
	return fields, flags
}

// decodeOffset returns the variable-length number at data[at], and the position after it. If the number is damaged, that
// position is the end of data.
func decodeOffset(data []byte, at int) (n, end int) {
	const maxLen = 3 // enough for any path
	for i, b := range data[at:min(at+maxLen, len(data))] {
		if n = n<<7 + int(b&0x7f); b < 0x80 {
			return n, at + i + 1
		}
		n++
	}
	return 0, len(data)
}

// hasOnlyKnownExtensions reports whether the extensions leave the meaning of the entries unchanged. That holds for a name that
// begins with a capital letter, and for a sparse index. It does not hold for a split index.
func hasOnlyKnownExtensions(rest []byte) bool {
	const nameLen, headLen = 4, 8
	for len(rest) >= headLen {
		isOptional := 'A' <= rest[0] && rest[0] <= 'Z'
		size := int64(binary.BigEndian.Uint32(rest[nameLen:]))
		if !isOptional && string(rest[:nameLen]) != "sdir" || size > int64(len(rest)-headLen) {
			return false
		}
		rest = rest[headLen+size:]
	}
	return len(rest) == 0
}

func (e Entry) number(at int) int64 { return int64(binary.BigEndian.Uint32(e.fields[at:])) }

// time returns nanoseconds since 1970.
func (e Entry) time(at int) int64 { return e.number(at)*int64(time.Second) + e.number(at+4) }
