package file

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"math"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// addTargets adds the undo targets for the change of one path to r, which may be nil.
func (f *file) addTargets(r *model.Reversal, c *comparison) {
	if r == nil {
		return
	}
	r.Goal = f.sumGoal(r.Goal, c)
	if !c.showsContent {
		r.Targets = append(r.Targets, kit.AttributeSubject(c.path, c.have.Kind))
		return
	}
	s := kit.PathSubject(c.path)
	s.HasSecret = f.hasSecret(c)
	switch {
	case f.onlyCreates(c):
		s.Detail = kit.HoldsData
	case f.inPlace:
		s.Detail = kit.WrittenInPlace
	}
	if f.parents && c.path == f.path && c.have.Kind == disk.Missing {
		f.w.env.AddParents(r, c.path)
	}
	f.w.env.AddLoss(r, s, c.have)
	if c.remove && c.path == f.path {
		kit.MarkRemoved(r)
	}
}

// hasSecret reports whether a path's declared content contains a secret, or did at the last apply.
func (f *file) hasSecret(c *comparison) bool {
	return c.sensitive || c.heldSecret || f.declaresSecret() || f.copiesSecret(c)
}

// onlyCreates reports whether settle only creates the file, and no resource manages its content afterwards.
func (f *file) onlyCreates(c *comparison) bool {
	isEdited := f.w.EditedBy != nil && f.w.EditedBy(c.path) != ""
	return c.kind == disk.Regular && (!c.hasContent() || c.keepsContent) && !isEdited
}

// sumGoal extends goal, a Reversal.Goal digest, with the declared state of one path.
func (f *file) sumGoal(goal string, c *comparison) string {
	h, mode := sha256.New(), ""
	if f.symbolic != nil {
		mode = f.symbolic.text
	} else if f.mode != nil {
		mode = fmt.Sprint(*f.mode)
	}
	relative := f.selfDirs.MakeRelative
	_, _ = fmt.Fprintf(h, "%q", []string{goal, relative(c.path), c.kind.Noun(), relative(c.target), f.owner, f.group, mode})
	if f.setype != "" {
		_, _ = io.WriteString(h, f.setype)
	}
	if f.goalHasParents {
		_, _ = io.WriteString(h, "same_parents")
	}
	if c.download != nil {
		_, _ = fmt.Fprintf(h, "%q", []string{c.download.URL, c.download.Checksum.Hex})
	}
	if c.showsContent && c.source == "" && c.content != nil {
		_, _ = io.WriteString(h, relative(*c.content))
	} else if c.showsContent && c.source != "" {
		if r, _, err := c.open(&f.w.Disk); err == nil { // Run reports the error
			defer r.Close()
			_, _ = copyAtMost(h, r, math.MaxInt64)
		}
	}
	return hex.EncodeToString(h.Sum(nil))
}

// addTargets adds the entries below the directory to r as undo targets. r is nil if the directory itself needs no
// change.
func (t *treeAttribute) addTargets(r *model.Reversal, paths []string) *model.Reversal {
	r = cmp.Or(r, &model.Reversal{})
	if r.Goal != "" { // distinguish this from a change of the directory alone
		r.Goal += t.name
	}
	switch {
	case t.name == propOwner:
		r.Lasting = "it changes owners recursively"
	case len(paths) > kit.MaxKeptEntries:
		r.Lasting = fmt.Sprintf("it changes the mode of more than %d entries", kit.MaxKeptEntries)
	default:
		for _, path := range paths {
			have, _ := t.dir.w.Disk.Look(path) // taking the snapshot reports the error
			r.Targets = append(r.Targets, kit.AttributeSubject(path, have.Kind))
		}
	}
	return r
}

// listTargets returns the undo targets of a purge.
func (s *search) listTargets() *model.Reversal {
	r := &model.Reversal{}
	for _, path := range s.entries {
		have, _ := s.w.Disk.Look(path) // taking the snapshot reports the error
		s.w.env.AddLoss(r, kit.PathSubject(path), have)
	}
	kit.MarkRemoved(r)
	return r
}
