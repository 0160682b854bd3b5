package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
)

// view is the state that was found, with the changes that are due.
type view struct {
	last     *lastState
	kept     disk.State // at path
	keptSum  string     // of the file at path, "" when it was not needed
	into     string     // extract_parent, or the directory that a link there leads to
	tree     disk.State // at into
	reasons  []string
	note     string // of a resource for which nothing is due
	created  bool   // something was missing
	remove   bool
	fetch    bool // the archive at path is missing, or is another one
	unpack   bool
	adjust   bool // owner or group of the archive at path
	clean    bool // the archive at path was kept before cleanup was declared
	adopt    bool // creates exists, and the declared archive is taken for the one that made it
	uid, gid *uint32
	unknown  error // declared users or groups that do not exist
}

func (v *view) due() bool { return v.remove || v.fetch || v.unpack || v.adjust || v.clean }

// action returns the kind of change that is due.
func (v *view) action() model.Action {
	switch {
	case v.remove:
		return model.ActionRemove
	case v.created:
		return model.ActionCreate
	}
	return model.ActionChange
}

// Check compares files and checksums. It uses no network, and it reads a kept
// archive only when the file is not the one that the last run saw.
func (a *archive) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d := model.Decision{Read: []string{a.decidingProperty()}}
	a.unfinished = ask.Unfinished // Run is not told, and a half merged tree can look complete
	if a.place != nil {
		if a.crowded = !a.place.turn.TryLock(); !a.crowded {
			defer a.place.turn.Unlock()
		}
	}
	v, err := a.look(ctx, ask.LastState, ask.Unfinished)
	if err != nil {
		return d, err
	}
	if !v.due() {
		d.Reason = v.note
		if v.adopt && ask.RemembersState {
			d.LastState = lastState{place: a.placeTag(), unpacked: a.request.Checksum.String()}.String()
			d.Warnings = append(d.Warnings, v.note+": if it is another version, remove it and apply again")
		}
		a.checkSource(&v, ask, &d)
		return d, nil
	}
	d.Act, d.Reason, d.Action, d.Missing = true, strings.Join(v.reasons, "; "), v.action(), v.unpack || v.fetch && a.extract != ""
	d.Obstacles = a.obstacles(&v)
	return d, disk.FindMountPoint(d.Obstacles)
}

// checkSource warns when the url has changed and nothing is due. Only a checksum tells that
// another archive is declared, so an upgrade that changes the url alone would be skipped
// silently. With a checksum it may be another mirror of the same archive: that is said once.
func (a *archive) checkSource(v *view, ask model.Ask, d *model.Decision) {
	source := fingerprint(a.request.Address())
	if v.last == nil || v.last.source == "" || v.last.source == source || a.absent {
		return
	}
	if a.request.Checksum.Hex == "" {
		d.Warnings = append(d.Warnings, "the url changed, and without a checksum nothing is fetched again: set checksum")
		return
	}
	d.Warnings = append(d.Warnings, "the url changed and the checksum did not, so nothing is fetched: for another version, set its checksum too")
	if ask.RemembersState {
		now := *v.last
		now.source = source
		d.LastState = now.String()
	}
}

// decidingProperty returns the name of the property that the decision rests on.
func (a *archive) decidingProperty() string {
	switch {
	case len(a.creates) > 0:
		return "creates"
	case a.extract != "" && !a.absent:
		return "extract_parent"
	}
	return "path"
}

// obstacles returns the reasons why acting would fail now.
func (a *archive) obstacles(v *view) []error {
	var list []error
	for _, place := range []struct {
		path string
		due  bool
	}{{a.path, v.remove || v.fetch || v.adjust}, {v.into, v.unpack && (v.tree.Kind == disk.Missing || a.purge)}} {
		if place.path == "" || !place.due {
			continue
		}
		err := a.Disk.Obstacle(place.path)
		switch {
		case err == nil || errors.Is(err, fs.ErrNotExist):
			continue
		case place.path == v.into && errors.Is(err, disk.ErrMountPoint):
			err = fmt.Errorf("exchange %s: %w", a.extract, disk.ErrMountPoint) // as Run says it
		}
		list = append(list, err)
	}
	for _, err := range []error{v.unknown, a.mayGive(v)} {
		if err != nil {
			list = append(list, err)
		}
	}
	return list
}

// mayGive returns an error when settle lacks the right to give files to the declared
// owner and group.
func (a *archive) mayGive(v *view) error {
	if v.remove {
		return nil
	}
	return a.Disk.MayGive(v.uid, v.gid)
}

// look finds the changes that are due. Check and Run both call it, so that a plan
// and its apply cannot differ. Declared users may not exist yet when a plan looks, so
// v.unknown is no error here.
func (a *archive) look(ctx context.Context, last, unfinished string) (view, error) {
	v := view{last: parseLastState(last), note: "as declared"}
	a.findOwners(&v)
	if err := a.Disk.CheckOutsideState(a.path, a.StateDir, false); err != nil {
		return v, err
	}
	if a.path != "" {
		var err error
		if v.kept, err = a.Disk.Look(a.path); err == nil {
			err = disk.CheckLinkOwner(a.path, v.kept.LinkOwner, v.uid)
		}
		if err != nil {
			return v, err
		}
	}
	if a.absent {
		err := a.lookAbsent(&v)
		return v, err
	}
	if a.path != "" && v.kept.Kind != disk.Missing && v.kept.Kind != disk.Regular {
		return v, fmt.Errorf("%s is %s, and no archive: remove it", a.path, v.kept.Kind)
	}
	if a.keeps() {
		if err := a.lookKept(ctx, &v); err != nil {
			return v, err
		}
	}
	if a.extract == "" {
		return v, nil
	}
	err := a.lookTree(&v, unfinished)
	if a.cleanup && v.kept.Kind != disk.Missing {
		v.clean = true
		v.reasons = append(v.reasons, "cleanup removes "+a.path)
	}
	return v, err
}

func (a *archive) lookAbsent(v *view) error {
	switch v.kept.Kind {
	case disk.Missing:
		v.note = "it is not there"
	case disk.Directory:
		return fmt.Errorf("%s is a directory, and no archive", a.path)
	default:
		v.remove, v.reasons = true, append(v.reasons, v.kept.Kind.String()+" is there")
	}
	return nil
}

// lookKept looks at the archive at path.
func (a *archive) lookKept(ctx context.Context, v *view) error {
	if v.kept.Kind == disk.Missing {
		v.fetch, v.created = true, true
		v.reasons = append(v.reasons, a.path+" is missing")
		return nil
	}
	declared := a.request.Checksum
	if declared.Hex != "" {
		sum, err := a.sumKept(ctx, v)
		if err != nil {
			return err
		}
		if !isSum(sum, declared) {
			v.fetch = true
			v.reasons = append(v.reasons, "checksum of "+a.path+" differs")
			return nil
		}
	}
	if !v.kept.IsOwnedBy(v.uid, v.gid) || v.unknown != nil {
		v.adjust = true
		v.reasons = append(v.reasons, "owner or group of "+a.path+" differs")
	}
	return nil
}

// sumKept returns the checksum of the file at path. It reads the file only when
// it is not the one that the last run saw.
func (a *archive) sumKept(ctx context.Context, v *view) (string, error) {
	declared := a.request.Checksum
	if l := v.last; l != nil && l.version == fileVersion(a.path, v.kept) && strings.HasPrefix(l.kept, declared.Algorithm+":") {
		v.keptSum = l.kept
		return l.kept, nil
	}
	sum, err := a.sum(ctx, a.path, declared)
	v.keptSum = sum.String()
	return v.keptSum, err
}

// sum reads a file and returns its checksum by the algorithm of another one.
func (a *archive) sum(ctx context.Context, path string, like download.Checksum) (download.Checksum, error) {
	r, err := a.Disk.Open(path)
	if err != nil {
		return download.Checksum{}, err
	}
	defer r.Close()
	h := like.New()
	const chunk = 8 << 20 // bytes between two looks for an interrupt
	for {
		_, err := io.CopyN(h, r, chunk)
		switch {
		case errors.Is(err, io.EOF):
			return like.Of(h), nil
		case err != nil:
			return download.Checksum{}, fmt.Errorf("read %s: %w", path, err)
		case ctx.Err() != nil:
			return download.Checksum{}, context.Cause(ctx)
		}
	}
}

// decideUnknownTree decides about a tree when no earlier unpacking is remembered. It returns
// why the archive has to be unpacked, or "" when the paths of creates are enough.
func (a *archive) decideUnknownTree(v *view) (reason string) {
	switch {
	case len(a.creates) == 0:
		return "nothing is known of an earlier unpacking"
	case v.due(): // Check adopts a tree only when nothing is due
		return "it is not known which archive creates " + a.creates[0] + " is from"
	}
	v.adopt = a.request.Checksum.Hex != ""
	v.note = "creates " + a.creates[0] + " exists; it is not known which archive it is from"
	return ""
}

// lookTree looks whether the archive has to be unpacked. The tree itself is not
// compared: it belongs to the programs that use it.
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
	reason := ""
	switch {
	case unfinished != "":
		reason = "unpacking was not finished in run " + unfinished
	case v.tree.Remains != "":
		reason = "a killed run left " + v.tree.Remains
	case v.tree.Kind == disk.Missing && a.first:
		v.created, reason = true, a.extract+" is missing"
	case missing != "":
		v.created, reason = true, "creates "+missing+" is missing"
	case v.last == nil || v.last.unpacked == "":
		reason = a.decideUnknownTree(v)
	case a.request.Checksum.Hex != "" && !isSum(v.last.unpacked, a.request.Checksum):
		reason = "checksum changed"
	case v.last.place != a.placeTag():
		reason = "extract_parent, strip, purge, owner or group changed"
	}
	if v.unpack = reason != ""; v.unpack {
		v.reasons = append(v.reasons, reason)
	}
	return nil
}

// findTree looks at the directory to unpack into. A link there is followed, as a link on
// the way is.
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
	if a.crowded || !a.first {
		v.tree.Remains = ""
	}
	if err != nil {
		return err
	}
	return disk.CheckLinkOwner(a.extract, v.tree.LinkOwner, v.uid)
}

// missing returns the first path of creates that is missing. A dangling link counts as
// there: the archive has made it, and its target may come later.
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

// findOwners finds the ids of owner and group. They may be made by a resource that
// runs before, so a name that is missing is no error yet.
func (a *archive) findOwners(v *view) {
	find := func(name string, look func(string) (uint32, error)) *uint32 {
		if name == "" {
			return nil
		}
		id, err := look(name)
		if err != nil {
			v.unknown = errors.Join(v.unknown, err)
			return nil
		}
		return &id
	}
	v.uid, v.gid = find(a.owner, a.UID), find(a.group, a.GID)
}
