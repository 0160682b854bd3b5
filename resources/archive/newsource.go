package archive

import (
	"context"
	"net/url"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// noteNewSource adds a note if a file resource manages the file behind a file:// URL, and that file differs from the
// unpacked archive. Only a new `checksum` triggers unpacking, so the old version would silently remain.
func (a *archive) noteNewSource(ctx context.Context, v *view, ask model.Ask, d *model.Decision) {
	if a.extract == "" || a.absent || v.last == nil {
		return
	}
	unpacked, err := download.ParseChecksum(v.last.unpacked)
	if err != nil || len(d.Warnings) > 0 { // the warning about a changed `url` gives the same advice
		return
	}
	source := a.findCopiedSource()
	if source == "" || !a.hasOtherContent(ctx, ask, source, unpacked) {
		return
	}
	note := "its source has new content, which is not unpacked: set checksum to that of the new file, or deploy it with code.file of the role app"
	d.Notes = append(d.Notes, note)
	d.Alerts = append(d.Alerts, note)
}

// hasOtherContent reports whether the file at path is known to differ from the unpacked archive. In a plan, it compares
// the content that a file resource is about to write there.
func (a *archive) hasOtherContent(ctx context.Context, ask model.Ask, path string, unpacked download.Checksum) bool {
	stored, _ := a.Copies.Load(path)
	if pending, isPending := stored.(kit.PendingCopy); isPending && ask.Preview {
		if pending.Source == "" {
			return pending.Checksum.Algorithm == unpacked.Algorithm && pending.Checksum != unpacked
		}
		path = pending.Source
	}
	sum, err := a.sum(ctx, path, unpacked)
	return err == nil && sum != unpacked // the file may be removed after unpacking
}

// findCopiedSource returns the path of a file:// URL if a file resource copies that path or a directory above it.
// Otherwise it returns "", so other local archives are not hashed in each run.
func (a *archive) findCopiedSource() string {
	u, err := url.Parse(a.request.URL)
	if err != nil || u.Scheme != "file" || a.Copies == nil {
		return ""
	}
	source := filepath.Clean(u.Path)
	for path := source; path != filepath.Dir(path); path = filepath.Dir(path) {
		if _, isCopied := a.Copies.Load(path); isCopied {
			return source
		}
	}
	return ""
}
