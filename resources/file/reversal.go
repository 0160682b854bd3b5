package file

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// addSubjects adds what the change of one path touches to a reversal, which may be nil.
func (f *file) addSubjects(r *model.Reversal, c *comparison, lastState string) {
	if r == nil {
		return
	}
	r.Goal = f.sumGoal(r.Goal, c)
	if !c.showsContent {
		r.Subjects = append(r.Subjects, kit.AttributeSubject(c.path, c.have.Kind))
		return
	}
	s := kit.PathSubject(c.path)
	s.HasSecret = f.hasSecret(c, lastState)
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

// hasSecret reports whether the declared content of a path has a secret, or the content of the last apply had one.
func (f *file) hasSecret(c *comparison, lastState string) bool {
	return c.sensitive || heldSecret(lastState) || f.declaresSecret() || f.w.Redact != nil && f.copiesSecret(c)
}

// onlyCreates reports whether no resource decides the content of a file once it exists.
func (f *file) onlyCreates(c *comparison) bool {
	isEdited := f.w.EditedBy != nil && f.w.EditedBy(c.path) != ""
	return c.kind == disk.Regular && (!c.hasContent() || c.keepsContent) && !isEdited
}

// sumGoal adds what is declared for one path to a Reversal.Goal.
func (f *file) sumGoal(goal string, c *comparison) string {
	h, mode := sha256.New(), ""
	if f.symbolic != nil {
		mode = f.symbolic.text
	} else if f.mode != nil {
		mode = fmt.Sprint(*f.mode)
	}
	_, _ = fmt.Fprintf(h, "%q", []string{goal, c.path, c.kind.Noun(), c.target, f.owner, f.group, mode})
	if f.setype != "" {
		_, _ = io.WriteString(h, f.setype)
	}
	if c.download != nil {
		_, _ = fmt.Fprintf(h, "%q", []string{c.download.URL, c.download.Checksum.Hex})
	}
	if c.showsContent && (c.content != nil || c.source != "") {
		if r, _, err := c.open(&f.w.Disk); err == nil { // Run reports an error
			defer r.Close()
			_, _ = io.Copy(h, r)
		}
	}
	return hex.EncodeToString(h.Sum(nil))
}

// addSubjects adds the entries below the directory to its reversal, which is nil when the directory is as declared.
func (t *treeAttribute) addSubjects(r *model.Reversal, paths []string) *model.Reversal {
	r = cmp.Or(r, &model.Reversal{})
	if r.Goal != "" { // that of the directory alone is another change
		r.Goal += t.name
	}
	switch {
	case t.name == propOwner:
		r.Lasting = "it changes owners recursively"
	case len(paths) > kit.MaxKeptEntries:
		r.Lasting = fmt.Sprintf("it changes the mode of more than %d entries", kit.MaxKeptEntries)
	default:
		for _, path := range paths {
			have, _ := t.dir.w.Disk.Look(path) // Describe reports the error
			r.Subjects = append(r.Subjects, kit.AttributeSubject(path, have.Kind))
		}
	}
	return r
}

// listSubjects returns the reversal of a purge.
func (s *search) listSubjects() *model.Reversal {
	r := &model.Reversal{}
	for _, path := range s.entries {
		have, _ := s.w.Disk.Look(path) // Describe reports the error
		s.w.env.AddLoss(r, kit.PathSubject(path), have)
	}
	kit.MarkRemoved(r)
	return r
}
