package file

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// Only a file that settle has created has an ownership record with a fingerprint. So the last state of a tree lists
// the other files that the tree has written. Without that list, each release would back up the previous release.

// writtenFiles maps the sum of a path to the start of its fingerprint, to writtenSecret, or to writtenLarge and a
// stamp.
type writtenFiles map[string]string

const (
	writtenMark   = " written=" // begins the list in a last state; an empty list has it too
	writtenSecret = "!"         // the file has a secret
	writtenLarge  = "?"         // the file is too large for a digest; the result of stampFile follows
	writtenLen    = 8           // characters of a fingerprint that are kept
)

// isAboutPath reports whether a last state was stored for the resource's present path.
func (f *file) isAboutPath(state string) bool {
	key := f.w.Key(false)
	return key != nil && findPathSum(state) == f.sumPath(key)
}

// lacksWritten reports whether the resource has a last state without a list; see package migrate.
func (f *file) lacksWritten(state string) bool {
	const maxStart = 128 // the list begins within these bytes, so that a call for each file stays cheap
	return state != "" && !strings.Contains(state[:min(len(state), maxStart)], writtenMark) && f.isAboutPath(state)
}

func parseWritten(state string) writtenFiles {
	written := writtenFiles{}
	_, list, _ := strings.Cut(state, writtenMark)
	list, _, _ = strings.Cut(list, " ")
	for entry := range strings.SplitSeq(list, ",") {
		if path, proof, ok := strings.Cut(entry, ":"); ok {
			written[path] = proof
		}
	}
	return written
}

// find returns the entry for a path, or "".
func (w writtenFiles) find(f *file, path string) string {
	if len(w) == 0 {
		return ""
	}
	return w[sumPathOf(path, f.w.Key(false))]
}

// writtenList builds the list during the Run of a tree. A nil writtenList does nothing.
type writtenList struct {
	*file
	previous, next writtenFiles
	large          []string // paths that get their stamp after Run has written them
}

func (f *file) newWrittenList(stage model.Stage) *writtenList {
	if !f.recurse || !stage.RemembersState || f.w.Key(true) == nil {
		return nil
	}
	return &writtenList{file: f, previous: parseWritten(stage.LastState), next: writtenFiles{}}
}

// add notes a path that Run makes as declared.
func (l *writtenList) add(c *comparison) {
	if l == nil || c.kind != disk.Regular {
		return
	}
	entry := l.previous.find(l.file, c.path)
	switch {
	case c.keepsContent && !c.showsContent: // `replace: false`: the content may be anybody's
	case c.sensitive:
		entry = writtenSecret
	case l.findProof != nil && l.findProof(model.PathObject(c.path)) != "":
		return
	case c.showsContent:
		entry = shortenProof(l.prove(c))
	case l.copiesSecret(c):
		entry = writtenSecret
	}
	if entry == writtenLarge {
		l.large = append(l.large, c.path)
	} else if entry != "" {
		l.next[sumPathOf(c.path, l.w.Key(false))] = entry
	}
}

func shortenProof(proof string) string {
	switch {
	case proof == "":
		return writtenLarge
	case heldSecret(proof):
		return writtenSecret
	}
	return proof[:writtenLen]
}

// appendTo returns a last state with the list. state is "" if the tree has no digest.
func (l *writtenList) appendTo(state string) string {
	if l == nil {
		return state
	}
	key := l.w.Key(false)
	if state == "" {
		state = l.sumPath(key)
	}
	for _, path := range l.large {
		if stamp := l.stampFile(key, path); stamp != "" {
			l.next[sumPathOf(path, key)] = writtenLarge + stamp
		}
	}
	entries := make([]string, 0, len(l.next))
	for _, path := range slices.Sorted(maps.Keys(l.next)) {
		entries = append(entries, path+":"+l.next[path])
	}
	return state + writtenMark + strings.Join(entries, ",")
}
