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

// detect returns a file's format based on its content, as tar does, because a server may rename or decompress an archive.
// named is the format that the file name suggests, and is used only if the content is inconclusive.
func detect(archive *os.File, named string) (string, error) {
	start := make([]byte, tarBlock)
	n, err := archive.ReadAt(start, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", err
	}
	start = start[:n]
	if isTarHeader(start) { // test first: a tar header begins with a file name, which could match any magic number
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
	case hasZipDirectory(archive): // zip data after an executable prefix, as in an executable jar
		return "zip", nil
	}
	return "", describeStart(start, named)
}

// hasMagic reports whether start begins with the format's magic number.
func hasMagic(start []byte, format string) bool {
	const skippable = "\x2a\x4d\x18" // rest of a zstd skippable frame's magic number; pzstd writes such a frame first
	if format == "tar.zst" && len(start) > 0 && start[0]&0xf0 == 0x50 && bytes.HasPrefix(start[1:], []byte(skippable)) {
		return true
	}
	return bytes.HasPrefix(start, magics[format])
}

// isTarHeader reports whether a block has a valid tar header checksum. Old tar formats have no magic number.
func isTarHeader(block []byte) bool {
	const from, to = 148, 156 // offsets of the checksum field, which is summed as spaces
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
