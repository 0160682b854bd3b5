package archive

import (
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// decideUnknownTree handles an archive with no record of an earlier unpacking. It returns the reason to unpack, or "" if it
// is enough that the `creates` paths exist.
func (a *archive) decideUnknownTree(v *view) (reason string) {
	switch {
	case len(a.creates) == 0:
		return "nothing is known of an earlier unpacking"
	case v.due(): // Check adopts existing files only if nothing else needs a change
		return "it is not known which archive creates " + a.creates[0] + " is from"
	}
	v.adopt = a.request.Checksum.Hex != ""
	v.note = "creates " + a.creates[0] + " exists; it is not known which archive it is from"
	return ""
}

// lookTree determines whether the archive must be unpacked. It does not compare files below the top level, because
// applications may modify them.
func (a *archive) lookTree(v *view, unfinished string) error {
	if err := a.findTree(v); err != nil {
		return err
	}
	if err := a.Disk.CheckOutsideState(v.into, a.StateDir, a.purge); err != nil {
		return err
	}
	if v.tree.Kind != disk.Missing && v.tree.Kind != disk.Directory {
		return fmt.Errorf("%s is %s, and no directory to unpack into", a.extract, v.tree.Kind)
	}
	missing, err := a.missing()
	if err != nil {
		return err
	}
	a.decideTree(v, unfinished, missing)
	return nil
}

// decideTree records the first reason to unpack that applies. missing is a `creates` path that does not exist, or "".
func (a *archive) decideTree(v *view, unfinished, missing string) {
	var reason, property string
	kind, gone := model.CauseMissing, ""
	switch {
	case unfinished != "":
		reason, kind = "unpacking was not finished in run "+unfinished, model.CauseUnfinished
	case v.tree.Remains != "":
		reason, kind = "a killed run left "+v.tree.Remains, model.CauseUnfinished
	case v.tree.Kind == disk.Missing && a.first:
		v.created, gone = true, a.extract
	case missing != "":
		v.created, gone, property = true, missing, "creates"
	case a.byHand:
		reason, kind = "refresh requested by "+model.ByHand, model.CauseRefresh
	case v.last == nil || v.last.unpacked == "":
		reason, property = a.decideUnknownTree(v), "content"
	case a.request.Checksum.Hex != "" && !isSum(v.last.unpacked, a.request.Checksum):
		reason, kind, property = "checksum changed", model.CauseManifestChanged, "checksum"
	case v.last.place != a.placeTag():
		reason, kind = "extract_parent, strip, purge, owner or group changed", model.CauseManifestChanged
	default:
		gone, property = a.findGone(v)
	}
	switch v.unpack = reason+gone != ""; {
	case gone != "":
		v.addCause(kind, gone, property)
	case v.unpack:
		v.add(reason, kind, a.extract, property)
	}
}

// findTree inspects the extraction directory. It follows a symlink there, as it does in parent directories.
func (a *archive) findTree(v *view) error {
	v.into = a.extract
	var err error
	if v.tree, err = a.Disk.Look(v.into); err == nil && v.tree.Kind == disk.Link {
		var owner uint32
		if v.into, owner, err = a.Disk.Follow(a.extract); err == nil {
			v.tree, err = a.Disk.Look(v.into)
			v.tree.LinkOwner = max(v.tree.LinkOwner, owner)
		}
	}
	if !a.first {
		v.tree.Remains = ""
	}
	if err != nil {
		return err
	}
	return disk.CheckLinkOwner(a.extract, v.tree.LinkOwner, v.uid)
}

// missing returns the first `creates` path that does not exist. A dangling symlink counts as existing, because its target
// may be created later.
func (a *archive) missing() (string, error) {
	for _, path := range a.creates {
		s, err := a.Disk.Look(path)
		if err != nil {
			return "", err
		}
		if s.Kind == disk.Missing {
			return path, nil
		}
	}
	return "", nil
}
