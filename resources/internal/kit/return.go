package kit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// pathReturn is the undo step that restores one path from its snapshot.
type pathReturn struct {
	env *Env
	model.Return
	pruning removal // for the read helpers shared with pruning
	was     entry   // the snapshot; Kind is Missing if the path did not exist
	content []byte
	damage  error
}

// present is the current state of a path that undo restores.
type present struct {
	disk.State
	digest   string // set for a regular file whose content is restored
	text     string // content, up to the size limit for diffs
	replaces bool   // more than the owner and mode must change
	keep     string
}

func (e *Env) returnPath(ret model.Return) model.Spec {
	r := &pathReturn{env: e, Return: ret, pruning: removal{e, model.Leftover{Object: ret.Object}}}
	if !ret.Former.IsAbsent {
		line, content, _ := bytes.Cut(ret.Former.State, []byte("\n"))
		r.content, r.damage = content, json.Unmarshal(line, &r.was)
	}
	return r
}

// FormerContent returns the content stored in the undo snapshot of a small file.
func FormerContent(d model.Snapshot) []byte {
	_, content, _ := bytes.Cut(d.State, []byte("\n"))
	return content
}

// DescribeContent returns a snapshot without metadata, usable only with FormerContent.
func DescribeContent(content string) model.Snapshot {
	return model.Snapshot{State: []byte("\n" + content)}
}

func (*pathReturn) About() model.About { return model.About{Independent: true} }

// look compares the snapshot with the path as it will be after earlier undo steps.
func (r *pathReturn) look(ahead *model.PlannedState) (p present, err error) {
	if r.damage != nil {
		return p, fmt.Errorf("read the record of %s: %w", r.Name, r.damage)
	}
	if outcome, _ := ahead.Of(r.Object); !outcome.Absent {
		p.State, err = r.env.lookAt(r.UndoTarget)
	}
	isWhole := r.Part == model.Whole
	if err == nil && p.Kind == disk.Regular && isWhole {
		p.digest, p.text, err = r.pruning.read()
	}
	p.replaces = p.Kind != r.was.Kind || p.digest != r.was.Digest || p.Target != string(r.was.Target)
	p.replaces = p.replaces && (isWhole || p.Kind != disk.Missing) // a missing file has no owner or mode to restore
	if err == nil && p.replaces {
		p.keep, err = r.findObstacle(p, ahead)
	}
	return p, err
}

// findObstacle returns why the path must not be replaced, or "".
func (r *pathReturn) findObstacle(p present, ahead *model.PlannedState) (keep string, err error) {
	dir := filepath.Dir(r.Name)
	parent, _ := ahead.Of(model.PathObject(dir))
	switch {
	case r.Part != model.Whole || p.Kind == disk.Special:
		return "it is now " + p.Kind.String(), nil
	case p.Kind == disk.Missing && !parent.Directory && r.env.Disk.Real(dir) != dir:
		return "a link is now on the way to it", nil
	case p.Kind == disk.Directory:
		return r.pruning.findEntries(ahead)
	case r.Detail == HoldsData && !r.IsForeign && r.isUnproven(p):
		return "it may hold data that settle has not written", nil
	}
	return "", nil
}

// isUnproven reports whether undo would delete a non-empty file whose content settle may not have written.
func (r *pathReturn) isUnproven(p present) bool {
	return r.Former.IsAbsent && p.Kind == disk.Regular && p.Size > 0 &&
		!slices.Contains(r.Proofs, r.env.ProveFile(r.Name, p.digest, false)) && !slices.Contains(r.Proofs, r.env.ProveFile(r.Name, p.digest, true))
}

// Check compares the path with its snapshot.
func (r *pathReturn) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	p, err := r.look(ask.Planned.State)
	if err != nil || p.keep != "" {
		return model.Decision{Keep: p.keep}, err
	}
	c := r.compare(p)
	switch {
	case c.Action == model.NoAction && p.Remains == "":
		return model.Decision{Reason: "as it was"}, nil
	case c.Action == model.NoAction:
		c.Action, c.Reason = model.ActionChange, "a killed run left "+p.Remains
	}
	c.Act, c.Diff = true, r.diff(p)
	c.Warn(r.warnOfGrants(p.State)...)
	c.Reentries = r.listReentries(p.State, ask.Planned.State)
	if r.IsMixed && p.Kind == disk.Regular {
		c.Note("something else has changed it too, so its present content goes into the backup")
	}
	c.Leaves = []model.Outcome{{Object: r.Object, Absent: r.Former.IsAbsent, Directory: r.was.Kind == disk.Directory}}
	if _, isSettled := r.was.resolve(p.State, false); !isSettled && !r.Former.IsAbsent {
		c.Note("its owner or group has lost its id; unless this undo brings that back, " + r.Name +
			" goes to the account of that name, or else to root")
	}
	return c.Decision, nil
}

func (r *pathReturn) compare(have present) Change {
	c := Change{Object: r.Object}
	switch {
	case !have.replaces:
	case r.Former.IsAbsent:
		c.Remove()
		c.Causes[0].From = have.Kind.Noun()
	case have.Kind == disk.Missing:
		c.Create()
	case have.Kind != r.was.Kind:
		c.Differs("kind", have.Kind.Noun(), r.was.Kind.Noun())
	case have.Kind == disk.Link:
		c.Differs("target", have.Target, string(r.was.Target))
	default:
		c.Differs("content", "", "")
	}
	if have.Kind != r.was.Kind || have.Kind == disk.Missing {
		return c
	}
	want, _ := r.was.resolve(have.State, false)
	if have.UID != want.UID {
		c.Differs("owner", accounts.UserName(have.UID), accounts.UserName(want.UID))
	}
	if have.GID != want.GID {
		c.Differs("group", accounts.GroupName(have.GID), accounts.GroupName(want.GID))
	}
	if have.Mode != want.Mode && have.Kind != disk.Link {
		c.Differs("mode", fmt.Sprintf("%04o", have.Mode), fmt.Sprintf("%04o", want.Mode))
	}
	if r.isRelabelled(have.State) {
		c.Differs("label", disk.TypeOf(have.Label), disk.TypeOf(r.was.Label))
	}
	return c
}

// isRelabelled reports whether the path's SELinux type differs from the snapshot.
func (r *pathReturn) isRelabelled(have disk.State) bool {
	return have.Label != "" && r.was.Label != "" && disk.TypeOf(have.Label) != disk.TypeOf(r.was.Label)
}

// isPrivate reports whether the file is unreadable for other users, now or in the snapshot. Ancestors of the state
// directory are ignored, because the state is often in a private home directory.
func (r *pathReturn) isPrivate(p present) bool {
	const othersEnter = 0o001
	isPrivate := p.Kind == disk.Regular && IsPrivate(p.Mode) || r.was.Kind == disk.Regular && IsPrivate(r.was.Mode)
	for i, dir := 0, filepath.Dir(r.Name); dir != filepath.Dir(dir) && !disk.IsWithin(r.env.StateDir, dir); i, dir = i+1, filepath.Dir(dir) {
		now, _ := r.env.Disk.Look(dir) // if it is missing, only its mode in the snapshot counts
		isPrivate = isPrivate || now.Kind == disk.Directory && now.Mode&othersEnter == 0 || i < len(r.was.Above) && r.was.Above[i].Mode&othersEnter == 0
	}
	return isPrivate
}

// diff shows content only if it is world-readable, because undo has no manifest that identifies the secrets.
func (r *pathReturn) diff(p present) string {
	f := File{Path: r.Name, Exists: p.Kind == disk.Regular, Text: p.text}
	switch {
	case p.digest == r.was.Digest:
		return ""
	case r.HasSecret || r.isPrivate(p):
		return Hidden
	case r.was.Copy != "":
		return fmt.Sprintf("--- %s\n+++ %[1]s\ntoo large to be shown line by line\n", r.Name)
	case r.was.Kind != disk.Regular:
		return r.env.DiffRemoval(f, false)
	}
	return r.env.Diff(f, string(r.content), false)
}

// Run compares the path again, and restores it. It skips the `validate` command, because the previous content was already
// in use.
func (r *pathReturn) Run(context.Context, model.Stage) (effect model.Effect, err error) {
	p, err := r.look(nil)
	if err == nil && p.Remains != "" {
		err = r.env.Disk.Sweep(r.Name)
	}
	switch {
	case err != nil:
		return effect, err
	case p.keep != "":
		return model.Effect{Unchanged: true, Reason: "not undone: " + p.keep}, nil
	case !p.replaces && p.Kind == disk.Missing:
		return model.Effect{Unchanged: p.Remains == ""}, nil
	case !p.replaces:
		want := r.give(r.Name, r.was.rights, p.State, &effect)
		err = r.env.Disk.Adjust(r.Name, &want.Mode, &want.UID, &want.GID)
		effect.Began = err == nil
		if err == nil && r.isRelabelled(p.State) {
			err = r.env.Disk.Relabel(r.Name, disk.Labelling{Former: r.was.Label})
		}
		return effect, err
	}
	err = r.replace(p, &effect)
	return effect, err
}

// replace restores the snapshot, or removes the path if it did not exist before.
func (r *pathReturn) replace(p present, effect *model.Effect) (err error) {
	switch {
	case p.Kind == disk.Directory:
		err = os.Remove(r.Name) // fails unless the directory is empty
		effect.Began, p.State = err == nil, disk.State{}
	case p.Kind != disk.Missing && (r.IsForeign || r.IsMixed || !r.HasSecret && r.isUnproven(p)):
		err = r.env.BackUp(r.Name, effect)
	}
	switch {
	case err != nil:
	case !r.Former.IsAbsent:
		err = r.put(p.State, effect)
	case p.Kind != disk.Missing:
		effect.Began, err = r.env.Disk.Remove(r.Name, false)
	}
	return err
}

func (r *pathReturn) put(have disk.State, effect *model.Effect) error {
	if have.Kind == disk.Missing {
		if err := r.putDirectory(filepath.Dir(r.Name), r.was.Above, effect); err != nil {
			return err
		}
	}
	want := r.give(r.Name, r.was.rights, have, effect)
	if r.was.IsOriginal && have.Kind == disk.Missing {
		done, err := r.linkBack(want)
		effect.Began = effect.Began || done
		if done || err != nil {
			return err
		}
	}
	return r.write(want, have, effect)
}

// write recreates the path from its snapshot.
func (r *pathReturn) write(want rights, have disk.State, effect *model.Effect) error {
	was := want.describe(r.was.Kind)
	was.Target = string(r.was.Target)
	was.Content = r.writeContent
	was.Attributes = r.was.Attributes
	was.InPlace = was.Kind == disk.Regular && r.Detail == WrittenInPlace
	if was.InPlace { // detect a damaged copy before overwriting anything
		if err := r.writeContent(io.Discard); err != nil {
			return err
		}
	}
	done, lost, err := r.env.Disk.PutBack(r.Name, was, have)
	areFiles := was.Kind == disk.Regular && have.Kind == disk.Regular
	if !done && areFiles && errors.Is(err, disk.ErrMountPoint) {
		was.InPlace = true
		done, lost, err = r.env.Disk.PutBack(r.Name, was, have)
	}
	effect.Began = effect.Began || done
	for _, attribute := range lost {
		effect.Warn(fmt.Sprintf("%s lost an attribute: %s", r.Name, attribute))
	}
	return err
}

// putDirectory recreates dir and its missing parents with their previous owners and modes.
func (r *pathReturn) putDirectory(dir string, above []rights, effect *model.Effect) error {
	have, err := r.env.Disk.Look(dir)
	if err != nil || have.Kind != disk.Missing || len(above) == 0 {
		return err
	}
	if err := r.putDirectory(filepath.Dir(dir), above[1:], effect); err != nil {
		return err
	}
	want := r.give(dir, above[0], have, effect)
	_, _, err = r.env.Disk.PutBack(dir, want.describe(disk.Directory), have)
	return err
}

func (r *pathReturn) writeContent(to io.Writer) error {
	var from io.Reader = bytes.NewReader(r.content)
	if r.was.Copy != "" {
		file, err := os.Open(filepath.Join(r.Dir, r.was.Copy))
		if err != nil {
			return err
		}
		defer file.Close()
		from = file
	}
	digest, err := Digest(io.TeeReader(from, to))
	// Skip the digest check for a hard link to the original: a program may have appended to the file before it was removed.
	if err == nil && digest != r.was.Digest && !r.was.IsOriginal {
		return errors.New("the copy of its previous content is damaged")
	}
	return err
}

// give returns the owner, group and mode to set on path now. If an account is missing, a later undo step may restore it, so
// effect.Finally resolves the ids again after all steps.
func (r *pathReturn) give(path string, was rights, have disk.State, effect *model.Effect) rights {
	now, isSettled := was.resolve(have, false)
	if isSettled {
		return now
	}
	earlier := effect.Finally
	effect.Finally = func() string {
		last, _ := was.resolve(have, true)
		if found, err := r.env.lookAt(model.UndoTarget{Object: model.PathObject(path)}); err == nil &&
			found.IsOwnedBy(&now.UID, &now.GID) {
			_ = r.env.Disk.Adjust(path, &last.Mode, &last.UID, &last.GID) // the step just set owner and mode, so this is permitted
		}
		if earlier != nil {
			return earlier()
		}
		return ""
	}
	return now
}

func (r rights) describe(kind disk.Kind) disk.Former {
	return disk.Former{Kind: kind, Mode: &r.Mode, UID: &r.UID, GID: &r.GID, Label: r.Label}
}

// resolve maps the recorded ids to the current accounts. isSettled reports that both ids still belong to the same accounts.
// A reassigned id is replaced. If isLast is set, no account will be restored later, so an unused id is replaced too: the
// next new account would get it.
func (r rights) resolve(have disk.State, isLast bool) (now rights, isSettled bool) {
	pick := func(id uint32, account model.Object, nameOf func(uint32) string, isPresent bool) (uint32, bool) {
		number := fmt.Sprint(id)
		if id == 0 || nameOf(id) == account.Name || account.Name == number && isPresent {
			return id, true
		}
		if nameOf(id) == number && !isLast {
			return id, false
		}
		if account.Name == number { // the id had no account name in the snapshot
			return 0, false
		}
		moved, _ := accounts.ID(account) // 0 (root) if the account no longer exists
		return moved, false
	}
	var hasOwner, hasGroup bool
	now = r
	now.UID, hasOwner = pick(r.UID, model.UserObject(r.Owner), accounts.UserName, have.UID == r.UID)
	now.GID, hasGroup = pick(r.GID, model.GroupObject(r.Group), accounts.GroupName, have.GID == r.GID)
	if now.UID != r.UID || now.GID != r.GID {
		now.Mode &^= 0o6000 // setuid and setgid
	}
	return now, hasOwner && hasGroup
}
