package prune

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// MarkNoted sets IsNoted on each entry of list that an earlier apply has reported with the same reason, and updates the
// history with list. The history keeps all reasons of an object while the object is left behind, so that a run with --only,
// which has another reason, does not make the next full run repeat its note.
func (p *Records) MarkNoted(list []model.LeftBehind) {
	known := map[string]bool{}
	for _, note := range p.history.Noted {
		known[note] = true
	}
	next, isLeft := maps.Clone(known), map[string]bool{}
	for i := range list {
		l := &list[i]
		object := shorten(p.Options.Sum(l.ID + "\x00" + l.Object.String()))
		isLeft[object] = true
		if !needsAttention(l) {
			note := object + " " + shorten(p.Options.Sum(l.Kept))
			l.IsNoted = known[note]
			next[note] = true
		}
	}
	p.history.Noted = slices.DeleteFunc(slices.Sorted(maps.Keys(next)), func(note string) bool {
		object, _, _ := strings.Cut(note, " ")
		return !isLeft[object]
	})
}

// needsAttention reports whether each run has to name l, because its removal is pending or it may let somebody in.
func needsAttention(l *model.LeftBehind) bool {
	return l.WaitsFor != "" || l.Access == model.AccessKept || l.Access == model.AccessUnmet
}
