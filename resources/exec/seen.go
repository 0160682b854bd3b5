package exec

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// This file makes the note on an edited script appear once for each version of the script.

// seenVersions lists the versions of scripts that need no note: the command has run with them, or they have
// had their note. It has several versions of a subject, so that switching between two branches repeats no note.
//
// The entries are separated by spaces, oldest first. Each is the keyed digest of a subject, a colon, and the keyed digest of the
// subject and its version.
type seenVersions string

// maxSeen limits the entries of a seenVersions. CI jobs may each have another checkout path.
const maxSeen = 16

// add returns s with a version of a subject. isEdit is set if s had only other versions of that subject.
func (s seenVersions) add(key []byte, subject, version []string) (updated seenVersions, isEdit bool) {
	digest := sumTexts(key, slices.Concat(subject, version))
	if strings.Contains(string(s), digest) {
		return s, false
	}
	prefix, entries := sumTexts(key, subject)+":", strings.Fields(string(s))
	entries = append(entries[max(0, len(entries)+1-maxSeen):], prefix+digest)
	return seenVersions(strings.Join(entries, " ")), strings.Contains(string(s), prefix)
}

// canRecordNote reports whether the notes of this Check reach the report, and the state can record that.
func canRecordNote(ask *model.Ask) bool {
	return ask.RemembersState && !ask.IsAside && !ask.IsSecondLook && !ask.IsHeld
}

// addOnce adds a note that no later run repeats if this Check records it. --quiet then prints it too.
func addOnce(ask *model.Ask, d *model.Decision, note string) {
	d.Notes = append(d.Notes, note)
	if canRecordNote(ask) {
		d.Alerts = append(d.Alerts, note)
	}
}
