package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// view is the state that was found, with the changes that are due.
type view struct {
	last     *lastState
	kept     disk.State // at path
	keptSum  string     // of the file at path, "" when it was not needed
	into     string     // extract_parent, or the directory that a link there leads to
	tree     disk.State // at into
	reasons  []string
	causes   []model.Cause
	note     string // of a resource for which nothing is due
	created  bool   // something was missing
	remove   bool
	fetch    bool // the archive at path is missing, or is another one
	unpack   bool
	adjust   bool // owner or group of the archive at path
	clean    bool // the archive at path was kept before cleanup was declared
	compare  bool // the url is another one and the checksum is not, and nothing else downloads it
	refetch  bool // the url has changed, there is no checksum, and nothing else needs a download
	adopt    bool // creates exists, and the declared archive is taken for the one that made it
	uid, gid *uint32
	unknown  error // declared users or groups that do not exist
}

func (v *view) due() bool { return v.remove || v.fetch || v.unpack || v.adjust || v.clean }

// add adds a reason to act, and the same as data about a path.
func (v *view) add(reason string, kind model.CauseKind, path, property string) {
	v.reasons = append(v.reasons, reason)
	v.causes = append(v.causes, model.Cause{Kind: kind, Object: model.PathObject(path), Property: property})
}

// addCause adds a reason to act that has no words of its own.
func (v *view) addCause(kind model.CauseKind, path, property string) {
	v.add(model.Cause{Kind: kind, Object: model.PathObject(path), Property: property}.DescribePath(), kind, path, property)
}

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

// Check compares files and checksums, but not the content of unpacked files, because an application might change them.
// It uses no network, and it reads a kept
// archive only when the file is not the one that the last run saw.
func (a *archive) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d := model.Decision{Basis: model.Basis{Read: []string{a.decidingProperty()}}}
	a.unfinished = ask.Last.Unfinished // Run is not told, and a half merged tree can look complete
	a.findProof = ask.Proof
	a.byHand = !a.checksOnRefresh && slices.ContainsFunc(ask.Refresh.Owed, func(o model.OwedRefresh) bool { return o.By == model.ByHand })
	v, err := a.look(ctx, ask.Last.State, ask.Last.Unfinished)
	if err != nil {
		return d, err
	}
	if a.hasNewSource = a.findNewSource(ctx, &v, ask); a.hasNewSource {
		a.renew(&v)
		v.add("the file behind the url has new content", model.CauseDiffers, cmp.Or(a.extract, a.path), "content")
	}
	d.Causes, d.Traces = v.causes, a.traces()
	switch {
	case v.refetch && !a.hasNewSource:
		a.decideRefetch(ctx, &v, &d, ask)
	case v.due():
		d.Act, d.Reason, d.Action, d.Missing = true, strings.Join(v.reasons, "; "), v.action(), v.unpack || v.fetch && a.extract != ""
		d.Obstacles = a.obstacles(&v, ask.Planned.State)
		a.showPurge(ctx, &v, &d, ask)
		d.Foreseen, d.Reversal = a.isCertain(&v, ask.Planned.State), a.listTargets(&v, ask)
	case v.compare:
		d.Act, d.MayChange, d.Reason = true, true, download.NewSource
		d.Causes, d.Reversal = []model.Cause{{Kind: model.CauseManifestChanged, Property: "url"}}, &model.Reversal{}
	default:
		d.Reason = v.note
		a.noteStable(&v, ask, &d)
		a.noteNewSource(ctx, &v, ask, &d)
	}
	return d, disk.FindMountPoint(d.Obstacles)
}

// listTargets returns the reversal of a change, or nil when the walk needs none. Only the file at path can return.
func (a *archive) listTargets(v *view, ask model.Ask) *model.Reversal {
	switch {
	case !ask.NeedsReversal:
		return nil
	case a.extract != "" && !v.remove:
		return &model.Reversal{Lasting: "it unpacks an archive"}
	}
	r, env := &model.Reversal{}, kit.Env{Disk: a.Disk}
	subject := kit.PathSubject(a.path)
	isReplaced := v.fetch && v.kept.Kind == disk.Regular
	if a.stays && isReplaced && !subject.IsGate { // the login check needs the subject of a gate
		return r // no undo restores the previous download, so the record needs no copy of it
	}
	env.AddParents(r, a.path)
	env.AddLoss(r, subject, v.kept)
	return r
}

// isCertain reports whether the archive is unpacked whatever the files and accounts before it do.
func (a *archive) isCertain(v *view, ahead *model.PlannedState) bool {
	switch {
	case ahead == nil || !v.unpack || a.purge || len(a.About().Files.Sources) > 0:
		return false
	case len(a.creates) == 0:
		return v.last == nil || a.request.Checksum.Hex != "" && !isSum(v.last.unpacked, a.request.Checksum)
	}
	missing, _ := a.missing() // look has reported the error
	_, foreseen := ahead.Of(model.PathObject(missing))
	return missing != "" && !foreseen && !ahead.ChangesBelow(missing)
}

// noteStable completes the decision about an archive for which nothing is due. It remembers
// one that was there before settle, so that a later change of checksum or url is noticed.
func (a *archive) noteStable(v *view, ask model.Ask, d *model.Decision) {
	var now lastState
	if v.last != nil {
		now = *v.last
	}
	switch {
	case a.absent:
	case a.request.Checksum.Hex == "":
		if now.source != a.source() && ask.RemembersState {
			now.source = a.source()
			d.LastState = now.String()
		}
	case ask.RemembersState:
		if v.adopt {
			now.place, now.unpacked = a.placeTag(), a.request.Checksum.String()
			d.Warn(v.note + ": if it is another version, remove it and apply again")
		}
		if a.keeps() {
			now.kept, now.version = v.keptSum, fileVersion(a.path, v.kept)
		}
		if now.source = a.source(); now.String() != ask.Last.State {
			d.LastState = now.String()
		}
	}
}

// hasOnlyNewURL reports whether the url has changed since a last state, and the checksum has not.
func (a *archive) hasOnlyNewURL(l *lastState) bool {
	return l != nil && isSum(cmp.Or(l.unpacked, l.kept), a.request.Checksum) && download.IsOtherSource(l.source, a.source())
}

func (a *archive) source() string { return a.request.Source(a.Redact) }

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
func (a *archive) obstacles(v *view, ahead *model.PlannedState) []error {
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
	for _, account := range []model.Object{model.UserObject(a.owner), model.GroupObject(a.group)} {
		if v.unknown == nil || account.Name == "" {
			continue
		}
		if err := accounts.Foresee(ahead, account); err != nil {
			list = append(list, err)
		}
	}
	if err := a.mayGive(v); err != nil {
		list = append(list, err)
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
	var err error
	if a.extract != "" {
		err = a.lookTree(&v, unfinished)
	}
	downloads := v.fetch || v.unpack && v.kept.Kind == disk.Missing
	v.compare = !downloads && a.hasOnlyNewURL(v.last)
	v.refetch = !v.fetch && !v.unpack && a.hasUncheckedNewURL(v.last)
	if a.cleanup && v.kept.Kind != disk.Missing {
		v.clean = true
		v.add("cleanup removes "+a.path, model.CauseUnwanted, a.path, "")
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
		v.remove = true
		v.causes = []model.Cause{{Kind: model.CauseUnwanted, Object: model.PathObject(a.path), From: v.kept.Kind.Noun()}}
		v.reasons = []string{model.DescribeCauses(v.causes)}
	}
	return nil
}

// lookKept looks at the archive at path.
func (a *archive) lookKept(ctx context.Context, v *view) error {
	if v.kept.Kind == disk.Missing {
		v.fetch, v.created = true, true
		v.addCause(model.CauseMissing, a.path, "")
		return nil
	}
	if a.hasKeptPage() {
		v.fetch = true
		v.add(a.path+" is a web page", model.CauseDiffers, a.path, "content")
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
			v.addCause(model.CauseDiffers, a.path, "checksum")
			return nil
		}
	}
	if !v.kept.IsOwnedBy(v.uid, v.gid) || v.unknown != nil {
		v.adjust = true
		v.addCause(model.CauseDiffers, a.path, "owner")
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
	v.uid, v.gid = find(a.owner, accounts.UID), find(a.group, accounts.GID)
}
