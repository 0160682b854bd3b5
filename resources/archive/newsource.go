package archive

import (
	"context"
	"net/url"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

// noteNewSource adds a note if a file resource manages the file behind a file:// URL, and that file differs from the
// unpacked archive. Only a new `checksum` triggers unpacking, so the old version would silently remain.
func (a *archive) noteNewSource(ctx context.Context, v *view, d *model.Decision) {
	if a.extract == "" || a.absent || v.last == nil {
		return
	}
	unpacked, err := download.ParseChecksum(v.last.unpacked)
	if err != nil || len(d.Warnings) > 0 { // the warning about a changed `url` gives the same advice
		return
	}
	source := a.findCopiedSource()
	if source == "" {
		return
	}
	sum, err := a.sum(ctx, source, unpacked)
	if err != nil || sum == unpacked { // the source may be removed after unpacking
		return
	}
	note := "its source has new content, which is not unpacked: set checksum to that of the new file, or deploy it with code.file of the role app"
	d.Notes = append(d.Notes, note)
	d.Alerts = append(d.Alerts, note)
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
