package unpack

import (
	"archive/zip"
	"encoding/binary"
	"hash/crc32"
	"io/fs"
	"strings"
	"unicode/utf8"
)

// isFromWindows reports whether an entry was written by the rules of DOS and Windows. Java
// writes such entries on every system.
func isFromWindows(h *zip.FileHeader) bool {
	const fat, hpfs, ntfs, ntfsOfInfoZip, vfat = 0, 6, 10, 11, 14
	switch h.CreatorVersion >> 8 {
	case fat, hpfs, ntfs, ntfsOfInfoZip, vfat:
		return true
	}
	return false
}

// zipName returns an entry's name in UTF-8 with forward slashes. A name written on Unix is not converted, because a
// backslash is an ordinary character there.
func zipName(h *zip.FileHeader) string {
	name, found := findUnicodePath(h)
	if !found {
		name = h.Name
	}
	if !isFromWindows(h) {
		return name
	}
	if !utf8.ValidString(name) { // many programs write UTF-8 without setting the UTF-8 flag
		name = fromCP437(name)
	}
	return strings.ReplaceAll(name, `\`, "/")
}

// findUnicodePath returns the name from Info-ZIP's Unicode Path extra field. The field includes a checksum of the plain
// name, and is ignored if that no longer matches.
func findUnicodePath(h *zip.FileHeader) (string, bool) {
	const id, head, prefix = 0x7075, 4, 5 // prefix is the size of the version byte and the checksum
	for extra := h.Extra; len(extra) >= head; {
		kind, size := binary.LittleEndian.Uint16(extra), int(binary.LittleEndian.Uint16(extra[2:]))
		if size > len(extra)-head {
			break
		}
		data := extra[head : head+size]
		if kind == id && size > prefix && data[0] == 1 && binary.LittleEndian.Uint32(data[1:]) == crc32.ChecksumIEEE([]byte(h.Name)) {
			return string(data[prefix:]), true
		}
		extra = extra[head+size:]
	}
	return "", false
}

// cp437 is the upper half of code page 437, the default encoding of names in zip files.
const cp437 = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐" +
	"└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0"

func fromCP437(name string) string {
	upper := []rune(cp437)
	var text strings.Builder
	for _, b := range []byte(name) {
		if b < utf8.RuneSelf {
			text.WriteByte(b)
		} else {
			text.WriteRune(upper[b-utf8.RuneSelf])
		}
	}
	return text.String()
}

// zipMode returns an entry's mode. An entry without Unix permissions gets 0755, 0644 or 0444.
func zipMode(h *zip.FileHeader, name string) fs.FileMode {
	const unix, macOS, readOnly = 3, 19, 0x1
	mode, system := h.Mode(), h.CreatorVersion>>8
	if strings.HasSuffix(name, "/") {
		mode |= fs.ModeDir
	}
	switch {
	case (system == unix || system == macOS) && h.ExternalAttrs>>16 != 0:
		return mode
	case mode.IsDir():
		return fs.ModeDir | 0o755
	case h.ExternalAttrs&readOnly != 0:
		return 0o444
	}
	return 0o644
}
