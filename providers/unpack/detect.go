package unpack

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path"
	"strconv"
	"strings"
)

// compressed are the formats that wrap a tar archive or a single file.
var compressed = []string{"tar.gz", "tar.bz2", "tar.zst", "tar.xz"}

// detect returns the format of a file by its content, as tar does: a server may store an
// archive under any name, or decompress it. named is the format that its name suggests. It
// decides only when the content does not.
func detect(archive *os.File, named string) (string, error) {
	start := make([]byte, tarBlock)
	n, err := archive.ReadAt(start, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", err
	}
	start = start[:n]
	if isTarHeader(start) { // first, because it begins with a name, which may look like any magic
		return "tar", nil
	}
	for _, format := range compressed {
		if hasMagic(start, format) {
			return format, nil
		}
	}
	switch {
	case hasMagic(start, "zip"):
		return "zip", nil
	case named == "tar" && n == tarBlock:
		return "tar", nil
	case hasZipDirectory(archive): // after a program, as in an executable jar
		return "zip", nil
	}
	return "", describeStart(start, named)
}

// hasMagic reports whether a file begins as a format does.
func hasMagic(start []byte, format string) bool {
	const skippable = "\x2a\x4d\x18" // follows 0x50 to 0x5f in the frames that pzstd writes first
	if format == "tar.zst" && len(start) > 0 && start[0]&0xf0 == 0x50 && bytes.HasPrefix(start[1:], []byte(skippable)) {
		return true
	}
	return bytes.HasPrefix(start, magics[format])
}

// isTarHeader reports whether a block has the checksum of a tar header. Old archives have no magic.
func isTarHeader(block []byte) bool {
	const from, to = 148, 156 // the field of the checksum, which counts as blanks
	if len(block) < tarBlock {
		return false
	}
	want, err := strconv.ParseInt(strings.Trim(string(block[from:to]), " \x00"), 8, 64)
	var unsigned, signed int64
	for i, b := range block[:tarBlock] {
		if i >= from && i < to {
			b = ' '
		}
		unsigned, signed = unsigned+int64(b), signed+int64(int8(b))
	}
	return err == nil && (want == unsigned || want == signed)
}

// addSingle unpacks a compressed file that is not an archive. It is named as gunzip would name it.
func (t *tree) addSingle(content io.Reader) error {
	name := t.Name
	switch suffix := path.Ext(name); strings.ToLower(suffix) {
	case ".gz", ".bz2", ".xz", ".zst":
		name = strings.TrimSuffix(name, suffix)
	}
	switch {
	case name == "":
		return errors.New("it is a single compressed file, and has no name: set path")
	case t.Strip > 0:
		return errors.New("it is a single compressed file, which has no directories to strip: drop strip")
	}
	return t.add(entry{name: name, kind: regular, mode: 0o644, size: unknownSize, content: content})
}
