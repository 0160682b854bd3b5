package archive

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
)

// lastState is what the journal keeps of the last run of an archive. It has no URL, and no
// name of a private archive: the journal may be read by people who may not read the archive.
type lastState struct {
	place    string   // fingerprint of where and how the archive was unpacked
	unpacked string   // checksum of the archive that was unpacked, "" for none
	kept     string   // checksum of the archive at path, "" for none
	version  string   // of the file at path: it needs no reading while this is the same
	source   string   // download.Request.Source of the archive, "" when it is not known
	entries  []string // at the top of the tree, as keepPresent writes them
	stamps   string   // of the unpacked files; see stampFiles
}

// nothing takes the place of an empty field.
const nothing = "-"

// String returns five fields, and a sixth if there are stamps. The fourth has the file's version, the query and the
// entries, separated by slashes.
func (l lastState) String() string {
	address, query, hasQuery := strings.Cut(l.source, "?")
	version := l.version
	if hasQuery || len(l.entries) > 0 {
		version = strings.Join(append([]string{version, query}, l.entries...), "/")
	}
	fields := []string{l.place, l.unpacked, l.kept, version, address}
	for i, f := range fields {
		if f == "" {
			fields[i] = nothing
		}
	}
	if l.stamps != "" {
		fields = append(fields, l.stamps)
	}
	return strings.Join(fields, " ")
}

// parseLastState reads the text of String, nil for any other text: one that a later
// version of settle wrote is as good as none.
func parseLastState(text string) *lastState {
	fields := strings.Fields(text)
	var stamps string
	if len(fields) == 6 {
		fields, stamps = fields[:5], fields[5]
	}
	if len(fields) != 5 {
		return nil
	}
	for i, f := range fields {
		if f == nothing {
			fields[i] = ""
		}
	}
	parts := strings.Split(fields[3], "/")
	l := &lastState{place: fields[0], unpacked: fields[1], kept: fields[2], version: parts[0], source: fields[4]}
	l.stamps = stamps
	if len(parts) > 1 {
		l.entries = parts[2:]
		if parts[1] != "" {
			l.source += "?" + parts[1]
		}
	}
	return l
}

// placeTag returns the fingerprint of everything but the archive that decides how
// the unpacked tree looks.
func (a *archive) placeTag() string {
	text := fmt.Sprintf("%s\x00%d\x00%s\x00%s", a.extract, a.strip, a.owner, a.group)
	if a.purge {
		text += "\x00purge"
	}
	return fingerprint(text)
}

// fingerprint returns a short text that identifies a longer one.
func fingerprint(text string) string {
	const length = 9
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:length])
}

// fileVersion returns a text that changes with every change of a file. It has the time
// of the last change of the inode, which no program can set back.
func fileVersion(path string, s disk.State) string {
	return fmt.Sprintf("%s:%d:%d:%d", fingerprint(path), s.Inode, s.Size, s.Changed)
}

// isSum reports whether a remembered checksum is the declared one.
func isSum(remembered string, declared download.Checksum) bool {
	return remembered != "" && remembered == declared.String()
}
