package archive

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// reasonNewURL is the reason to download an archive without a checksum again.
const reasonNewURL = "the url changed"

// errSameContent ends a download to path if the file there has the same content.
var errSameContent = errors.New(download.SameContent)

// hasUncheckedNewURL reports whether an archive without a checksum has another url than in the last state.
func (a *archive) hasUncheckedNewURL(l *lastState) bool {
	return l != nil && a.request.Checksum.Hex == "" && download.IsOtherSource(l.source, a.source())
}

// renew makes the download and the unpacking due.
func (a *archive) renew(v *view) { v.fetch, v.unpack = a.path != "", a.extract != "" }

// decideRefetch completes the decision about a new url without a checksum. The url may be a mirror, so only Run can
// find out whether anything changes.
func (a *archive) decideRefetch(ctx context.Context, v *view, d *model.Decision, ask model.Ask) {
	d.Act, d.MayChange, d.Action = true, !v.due(), model.ActionChange
	v.reasons = append(v.reasons, reasonNewURL)
	d.Reason = strings.Join(v.reasons, "; ")
	d.Causes = append(d.Causes, model.Cause{Kind: model.CauseManifestChanged, Property: "url"})
	a.renew(v)
	d.Missing = v.unpack // the next run repeats an unpacking that has failed
	d.Obstacles, d.Reversal = a.obstacles(v, ask.Planned.State), a.listTargets(v, ask)
	a.showPurge(ctx, v, d, ask)
}

// isKeptAlready reports whether a new url has given the content of the file at path, or of the file that `cleanup` has
// removed from there.
func (t *attempt) isKeptAlready(ctx context.Context) bool {
	switch {
	case !t.view.refetch:
		return false
	case t.view.kept.Kind != disk.Regular:
		return t.isUnpackedAlready()
	}
	sum, err := t.archive.sum(ctx, t.path, t.sum)
	return err == nil && sum == t.sum
}

// isUnpackedAlready reports whether the download from a new url equals the archive that was unpacked last. If the
// state has no digest of that archive, it compares the download with the file at path.
func (t *attempt) isUnpackedAlready() bool {
	if !t.view.refetch {
		return false
	}
	return isSum(t.view.last.unpacked, t.sum) || t.view.last.unpacked == "" && t.isKeptUnchanged
}

// findNewSource reports whether an archive without a checksum must be fetched again, because a file resource has given its
// source other content.
func (a *archive) findNewSource(ctx context.Context, v *view, ask model.Ask) bool {
	if v.fetch || v.unpack {
		return false
	}
	return a.request.Checksum.Hex == "" && a.hasNewContent(ctx, v, ask)
}

// noteNewSource adds a note if the source has other content, but `checksum` is still the old one.
func (a *archive) noteNewSource(ctx context.Context, v *view, ask model.Ask, d *model.Decision) {
	if a.extract == "" || a.request.Checksum.Hex == "" || !a.hasNewContent(ctx, v, ask) {
		return
	}
	note := "its source has new content, which is not unpacked: set checksum to that of the new file, or delete checksum"
	d.Alert(note)
}

// hasNewContent reports whether a file resource manages the file behind a file:// URL, and that file differs from the
// archive of the last run.
func (a *archive) hasNewContent(ctx context.Context, v *view, ask model.Ask) bool {
	if a.absent || v.last == nil {
		return false
	}
	previous, err := download.ParseChecksum(cmp.Or(v.last.unpacked, v.last.kept))
	source := a.findCopiedSource()
	return err == nil && source != "" && a.hasOtherContent(ctx, ask, source, previous)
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
