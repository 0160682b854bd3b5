package file

import (
	"context"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// A foreign file is a regular file whose content settle has not written. If a link or a directory replaces a foreign file,
// no diff shows what is lost. So settle backs it up unasked, unless the resource has the property `backup`.

// replacesForeign reports whether the change replaces a foreign file, and the manifest does not say whether to keep it.
func (f *file) replacesForeign(c *comparison, ask *model.Ask) bool {
	replacesKind := c.replace && c.have.Kind == disk.Regular && c.kind != disk.Regular
	return replacesKind && !f.declaresBackup && !f.hasWritten(c, ask)
}

// hasWritten reports whether the file has the content that settle wrote last.
func (f *file) hasWritten(c *comparison, ask *model.Ask) bool {
	return c.have.Size <= sumBytes && (f.matchesLastState(c, ask.LastState) || f.matchesProof(c, ask))
}

// matchesLastState compares the file with the digest that this resource has stored.
func (f *file) matchesLastState(c *comparison, lastState string) bool {
	key := f.w.Key(false)
	last := f.parseLastState(key, lastState)
	if last == nil || last.summed != sumContent && last.summed != sumSource {
		return false
	}
	have, err := f.w.Disk.Open(c.path)
	if err != nil {
		return false
	}
	defer have.Close()
	sum, err := f.sumReader(key, last.summed, have)
	return err == nil && sum == last.sum
}

// matchesProof compares the file with its ownership record, which a renamed resource and a file of a copied tree have too.
func (f *file) matchesProof(c *comparison, ask *model.Ask) bool {
	if ask.Proof == nil {
		return false
	}
	recorded := ask.Proof(model.PathObject(c.path))
	if recorded == "" {
		return false
	}
	now := f.proveInPlace(&comparison{desired: c.desired})
	return now != "" && strings.HasPrefix(recorded, now) // the record may end with the mark of a secret
}

// explainNoCopy returns why a foreign file must not go to the backup, or "".
func (f *file) explainNoCopy(c *comparison, lastState string, hasState bool) string {
	switch {
	case !hasState || f.w.BackupDir == "":
		return "the run has no state"
	case c.sensitive:
		return "the resource has sensitive: true"
	case heldSecret(lastState) && !strings.HasSuffix(lastState, inheritedMark):
		return "the file contained a secret"
	case f.w.ForbidsCopies != nil && f.w.ForbidsCopies():
		return "the run has undo: never"
	}
	return ""
}

// addForeign adds a foreign file that the change replaces to s. A plan gets a note if the apply will keep no copy.
func (f *file) addForeign(s *summary, c *comparison, ask *model.Ask) {
	if !f.replacesForeign(c, ask) {
		return
	}
	s.foreign = append(s.foreign, c.path)
	if reason := f.explainNoCopy(c, ask.LastState, true); ask.Preview && reason != "" {
		s.notes = append(s.notes, "it will replace the file "+c.path+", and no copy will be kept"+endNoCopyNote(reason))
	}
}

// replaceForeign is replace for a foreign file. A missing backup never fails the resource.
func (f *file) replaceForeign(ctx context.Context, c *comparison, stage model.Stage, effect *model.Effect) error {
	reason := f.explainNoCopy(c, stage.LastState, stage.RemembersState)
	if reason == "" {
		if err := f.w.env.BackUp(c.path, effect); err != nil {
			reason = "copying failed (" + err.Error() + ")"
		}
	}
	err := f.replace(ctx, c, stage, effect)
	if now, _ := f.w.Disk.Look(c.path); reason != "" && now.Kind != disk.Regular {
		note := "it has replaced the file " + c.path + ", and no copy was kept" + endNoCopyNote(reason)
		effect.Notes, effect.Alerts = append(effect.Notes, note), append(effect.Alerts, note)
	}
	return err
}

// endNoCopyNote returns the end that the notes of a plan and of an apply share.
func endNoCopyNote(reason string) string {
	return " in the backup, because " + reason + "; backup: false silences this note"
}
