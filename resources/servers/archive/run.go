package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/providers/servers/unpack"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// attempt is one Run of an archive. It downloads, verifies, unpacks beside the target
// and syncs before it changes the target, so that every earlier failure does no harm.
type attempt struct {
	*archive
	stage   model.Stage
	view    view
	effect  model.Effect
	sum     download.Checksum // of the archive that was fetched or read
	fetched bool
	names   []string // at the top of the tree that was unpacked
	stamps  string   // as in lastState

	isKeptUnchanged bool // a new url had the content of the file at path
}

// Run looks again and makes the changes that are due.
func (a *archive) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if a.timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, a.timeout, fmt.Errorf("%w after %s", model.ErrTimedOut, a.timeout))
		defer cancel()
		ctx = limited
	}
	t := &attempt{archive: a, stage: stage}
	err := t.run(ctx)
	switch {
	case err != nil || a.absent:
	case stage.RemembersState:
		last := t.remember()
		if t.effect.LastState = last.String(); t.view.unpack && len(a.creates) == 0 {
			t.effect.Finally = t.rememberEntries(last)
		}
	case t.view.unpack && len(a.creates) == 0:
		t.effect.Warn("nothing is remembered of this run, so the next one unpacks again: set creates")
	}
	return t.effect, t.describe(ctx, err)
}

func (t *attempt) run(ctx context.Context) error {
	var err error
	if t.view, err = t.look(ctx, t.stage.LastState, t.unfinished); err != nil {
		return err
	}
	if due := t.view.unpack; t.view.kept.Remains != "" || t.view.tree.Remains != "" {
		// before all that can fail: a killed exchange may have left nothing at the path
		if err := t.sweep(); err != nil {
			return err
		}
		if t.view, err = t.look(ctx, t.stage.LastState, t.unfinished); err != nil {
			return err
		}
		t.view.unpack = t.view.unpack || due
	}
	v := &t.view
	if v.unknown != nil {
		return v.unknown
	}
	if err := t.mayGive(v); err != nil {
		return err // before a long download
	}
	if v.remove {
		if err := t.backUpKept(true); err != nil {
			return err
		}
		done, err := t.Disk.Remove(t.path, false)
		t.effect.Began = t.effect.Began || done
		return err
	}
	switch {
	case v.compare:
		if err := t.compareSource(ctx); err != nil {
			return err
		}
	case v.refetch:
		v.reasons = append(v.reasons, reasonNewURL)
		t.renew(v)
	case t.hasNewSource:
		t.renew(v)
	case t.extract != "" && !v.due():
		v.unpack = true // an attempt before this one failed after it had begun
	}
	if t.path != "" {
		err = t.runKept(ctx)
	} else if v.unpack {
		err = t.unpackTo(ctx, t.fetchInto)
	}
	if err != nil {
		return err
	}
	if !t.effect.Began {
		t.effect.Unchanged = true
		if v.refetch {
			t.effect.Reason = download.SameContent
		}
	}
	return t.verify()
}

// compareSource downloads a new url to see whether it has the declared checksum.
func (t *attempt) compareSource(ctx context.Context) (err error) {
	request := t.request
	request.Progress = download.ShowProgress(t.stage.Output)
	t.effect.Again, err = t.Download.Compare(ctx, request)
	if t.fetched = err == nil; t.fetched && !t.view.due() {
		t.effect.Reason = download.SameContent
	}
	return err
}

// sweep removes the remains of a killed run beside the archive and the tree.
func (t *attempt) sweep() error {
	for path, remains := range map[string]string{t.path: t.view.kept.Remains, t.view.into: t.view.tree.Remains} {
		if remains == "" {
			continue
		}
		if err := t.Disk.Sweep(path); err != nil {
			return err
		}
	}
	return nil
}

// runKept brings the archive to path, and unpacks it from there.
func (t *attempt) runKept(ctx context.Context) error {
	v := &t.view
	if v.fetch || v.unpack && !t.hasVerified(ctx) {
		if err := t.fetchToPath(ctx); err != nil {
			return err
		}
		// the tree and the kept archive are one version, also when only the file was lost
		if t.extract != "" && (v.last == nil || v.last.unpacked != t.sum.String()) {
			v.unpack = true
		}
		v.unpack = v.unpack && !t.isUnpackedAlready()
		v.adjust = v.adjust && t.isKeptUnchanged
	}
	if v.adjust {
		if err := t.Disk.Adjust(t.path, nil, v.uid, v.gid); err != nil {
			return err
		}
		t.effect.Began = true
	}
	if v.unpack {
		if err := t.unpackTo(ctx, t.openKept); err != nil {
			return err
		}
	}
	if !t.cleanup {
		return nil
	}
	if t.sum.Hex == "" && !t.hasVerified(ctx) { // the file is not known to be the declared archive
		if err := t.backUpKept(true); err != nil {
			return err
		}
	}
	// The archive goes last: after a kill before this line, the next run unpacks it again.
	done, err := t.Disk.Remove(t.path, false)
	t.effect.Began = t.effect.Began || done
	return err
}

// hasVerified reports whether the archive at path has the declared checksum. An
// archive without one is fetched anew.
func (t *attempt) hasVerified(ctx context.Context) bool {
	declared := t.request.Checksum
	if t.view.kept.Kind != disk.Regular || declared.Hex == "" {
		return false
	}
	sum, err := t.archive.sum(ctx, t.path, declared) // the archive has to be read in any case
	if err != nil || sum != declared {
		return false
	}
	t.sum = sum
	return true
}

// fetchToPath downloads the archive beside its place and moves it there when it is
// complete and verified.
func (t *attempt) fetchToPath(ctx context.Context) error {
	mode := uint32(0o644)
	if t.isPrivate() {
		mode = 0o600
	}
	var failed error // of the transfer: worth another attempt
	done, _, err := t.Disk.Put(t.path, disk.NewFile{
		Kind: disk.Regular, Mode: &mode, UID: t.view.uid, GID: t.view.gid, Parents: true, Was: &t.view.kept,
		Labelling: disk.Labelling{ByPolicy: true},
		Content: func(w io.Writer) error {
			failed = t.get(ctx, w)
			if failed != nil {
				return failed
			}
			if t.isKeptUnchanged = t.isKeptAlready(ctx); t.isKeptUnchanged {
				return errSameContent
			}
			return t.backUpKept(false)
		},
	})
	t.effect.Began = t.effect.Began || done
	if failed != nil || t.isKeptUnchanged {
		return failed
	}
	return err
}

// get downloads the archive. A transfer that failed has changed nothing, so the engine
// has to be told that another attempt is worthwhile.
func (t *attempt) get(ctx context.Context, w io.Writer) error {
	request := t.request
	request.Progress = download.ShowProgress(t.stage.Output)
	guard := &pageGuard{to: w}
	if t.refusesPage() {
		w = guard
	}
	sum, err := t.Download.Get(ctx, request, w)
	if guard.isPage {
		err = fmt.Errorf("download %s: %w", request.Address(), errPage)
	}
	t.sum = sum
	t.fetched, t.effect.Again = err == nil, err != nil
	return err
}

// fetchInto downloads an archive that is not kept into the staging directory, which is
// removed with all that is in it.
func (t *attempt) fetchInto(ctx context.Context, root *os.Root) (*os.File, error) {
	f, err := root.OpenFile("archive", os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	if err := t.get(ctx, f); err != nil {
		_ = f.Close() // it goes with the staging directory
		return nil, err
	}
	return f, nil
}

// openKept opens the archive at path.
func (t *attempt) openKept(context.Context, *os.Root) (*os.File, error) {
	return t.openFile(t.path)
}

func (a *archive) openFile(path string) (*os.File, error) {
	r, err := a.Disk.Open(path)
	if err != nil {
		return nil, err
	}
	f, ok := r.(*os.File)
	if !ok {
		_ = r.Close() // nothing was read
		return nil, fmt.Errorf("open %s: it is no file", path)
	}
	return f, nil
}

// unpackTo unpacks the archive that open returns, beside the target, and moves the
// tree to its place.
func (t *attempt) unpackTo(ctx context.Context, open func(context.Context, *os.Root) (*os.File, error)) (err error) {
	staging, err := t.Stage(t.view.into, t.purge)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, staging.Close()) }()
	file, err := open(ctx, staging.Root)
	if err != nil {
		return err
	}
	defer file.Close() // it was read
	if t.isUnpackedAlready() {
		t.view.unpack = false
		return nil
	}
	tree, err := staging.Root.OpenRoot(Tree)
	if err != nil {
		return err
	}
	defer tree.Close() // a handle only
	done, err := unpack.Unpack(ctx, file, tree, t.unpacking(&t.view))
	if err == nil {
		err = t.checkStaged(tree)
	}
	if err == nil {
		t.names, err = listNames(tree.FS())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t.archiveName(), err)
	}
	purged := t.findPurged(done.Names)
	if err := t.refuseUnsavedPurge(purged); err != nil {
		return err
	}
	if err := t.backUpTree(tree, done.Names); err != nil {
		return err
	}
	uid, gid := t.findTreeOwner(&t.view)
	began, err := staging.Place(ctx, Placement{Purge: t.purge, UID: uid, GID: gid})
	t.effect.Began = t.effect.Began || began
	if err != nil {
		return err
	}
	t.effect.Began = true
	t.stamps = t.stampFiles(done.Names)
	t.reportPurged(purged)
	t.effect.Traces = t.takeOver(done.Names)
	t.effect.Warn(done.Warnings...)
	t.effect.Output += fmt.Sprintf("unpacked %d entries, %s, into %s\n", done.Entries, download.Size(done.Bytes), t.extract)
	return nil
}

func (a *archive) unpacking(v *view) unpack.Options {
	uid, gid := a.findTreeOwner(v)
	return unpack.Options{Format: a.format, Name: a.fileName(), Strip: a.strip, UID: uid, GID: gid, Destination: a.extract}
}

// findTreeOwner returns the ids for the unpacked entries: those of owner and group, or else those of
// recurse_owner above. The directory reports an account that is missing.
func (a *archive) findTreeOwner(v *view) (uid, gid *uint32) {
	find := func(own *uint32, name string, look func(string) (uint32, error)) *uint32 {
		if own == nil && name != "" {
			if id, err := look(name); err == nil {
				return &id
			}
		}
		return own
	}
	above := a.TreeOwners.Find(a.extract)
	return find(v.uid, above.Owner, accounts.UID), find(v.gid, above.Group, accounts.GID)
}

// checkStaged refuses an unpacked tree that would be merged into the state directory.
func (t *attempt) checkStaged(tree *os.Root) error {
	name, err := filepath.Rel(t.Disk.Real(t.view.into), t.Disk.Real(t.StateDir))
	if err == nil {
		_, err = tree.Lstat(name) // fails for a name outside of the tree
	}
	if err == nil {
		return fmt.Errorf("it would be unpacked in the state directory of settle, %s: choose another place", t.StateDir)
	}
	return nil
}

// archiveName returns the last element of the archive's path or URL. It redacts first,
// because the end of a secret with a slash is not recognised later.
func (t *attempt) archiveName() string {
	if t.path != "" {
		return path.Base(t.Redact.Redact(t.path))
	}
	return path.Base(download.Request{URL: t.Redact.Redact(t.request.URL)}.Address())
}

// verify checks that the paths of creates exist after unpacking. Otherwise each run would
// unpack again. Mostly a name in creates, or strip, does not fit the archive.
func (t *attempt) verify() error {
	if !t.view.unpack {
		return nil
	}
	missing, err := t.missing()
	if err == nil && missing != "" {
		err = fmt.Errorf("%s is unpacked, and creates %s is still missing: compare it with the names in the archive, and with strip", t.archiveName(), missing)
	}
	return err
}

// remember returns the state for the next Check. It is written after a success only: the
// engine drops the former text before an attempt.
func (t *attempt) remember() lastState {
	l := lastState{}
	if t.view.last != nil {
		l = *t.view.last
	}
	if t.fetched || t.request.Checksum.Hex != "" {
		l.source = t.source()
	}
	if t.view.unpack {
		l.unpacked = t.sum.String()
		l.place, l.entries, l.stamps = t.placeTag(), nil, t.stamps
	}
	if t.extract == "" {
		l.place, l.unpacked, l.entries, l.stamps = "", "", nil, ""
	}
	l.kept, l.version = "", ""
	if t.keeps() {
		// the version is read after the last change of the file, which would change it
		if s, err := t.Disk.Look(t.path); err == nil && s.Kind == disk.Regular {
			l.version = fileVersion(t.path, s)
			l.kept = t.sum.String()
			if t.sum.Hex == "" {
				l.kept = t.view.keptSum
			}
			if l.kept == "" && t.view.last != nil && t.request.Checksum.Hex == "" { // only the owner has changed
				l.kept = t.view.last.kept
			}
		}
	}
	return l
}

// describe returns an error without the address of a sensitive resource.
func (t *attempt) describe(ctx context.Context, err error) error {
	if !t.sensitive || ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) {
		return err
	}
	return t.request.HideURL(err)
}
