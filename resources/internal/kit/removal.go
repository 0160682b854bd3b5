package kit

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

// secretMark is appended to the fingerprint of a file that contains a secret, because a later run may no longer have the
// secret to detect it.
const secretMark = " secret"

// ProveFile returns the fingerprint that RemovePath uses to verify that a regular file is unmodified. digest is the hex
// SHA-256 of the content.
func (e *Env) ProveFile(path, digest string, hasSecret bool) string {
	proof := e.Sum("file", path, digest)
	if proof != "" && hasSecret {
		proof += secretMark
	}
	return proof
}

// ProvesSecret reports whether a fingerprint from ProveFile is that of a file with a secret.
func ProvesSecret(proof string) bool { return strings.HasSuffix(proof, secretMark) }

// ProveLink is like ProveFile, for a symlink.
func (e *Env) ProveLink(path, target string) string { return e.Sum("link", path, target) }

type digestBuffer [32 << 10]byte

// digestBuffers saves three buffer allocations per small file in an undo record.
var digestBuffers = sync.Pool{New: func() any { return new(digestBuffer) }}

// Digest returns the hex SHA-256 of r's content. r must be at its start. A large file is read once for each version.
func Digest(r io.Reader) (string, error) { return files.DigestOnce(r, computeDigest) }

func computeDigest(r io.Reader) (string, error) {
	h := sha256.New()
	buffer, _ := digestBuffers.Get().(*digestBuffer)
	defer digestBuffers.Put(buffer)
	_, err := io.CopyBuffer(h, struct{ io.Reader }{r}, buffer[:]) // hide File.WriteTo, which allocates its own buffer
	return hex.EncodeToString(h.Sum(nil)), err
}

// RemovePath implements model.Type.Remove: it prunes a file, symlink or empty directory. The path must still match a
// fingerprint from ProveFile or ProveLink, or model.ProofOfDirectory.
func (e *Env) RemovePath(l model.Leftover) model.Spec { return &removal{e, l} }

type removal struct {
	env *Env
	model.Leftover
}

// finding is the current state of a path to be pruned. If it must not be removed, keep is the reason.
type finding struct {
	disk.State
	keep      string
	text      string // file content, up to the size limit for diffs
	hasSecret bool
}

func (*removal) About() model.About { return model.About{Independent: true} }

// Check decides to remove the path if it still matches a recorded fingerprint.
func (r *removal) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	v, err := r.judge(ask.Planned.State)
	if err != nil || v.keep != "" || v.Kind == disk.Missing && v.Remains == "" {
		return model.Decision{Keep: v.keep}, err
	}
	d := model.Decision{
		Act: true, Action: model.ActionRemove,
		Leaves: []model.Outcome{{Object: r.Object, Absent: true}},
	}
	if ask.NeedsReversal {
		s := PathSubject(r.Name)
		s.HasSecret, d.Reversal = v.hasSecret, &model.Reversal{}
		r.env.AddLoss(d.Reversal, s, disk.State{Size: v.Size}) // omit Kind: a directory will be empty by then
		MarkRemoved(d.Reversal)
	}
	d.LacksBackup = v.hasSecret && !r.Backup
	if v.Remains != "" {
		d.Leaves = append(d.Leaves, model.Outcome{Object: model.PathObject(filepath.Join(filepath.Dir(r.Name), filepath.Base(v.Remains))), Absent: true})
	}
	if v.Kind == disk.Regular {
		d.Diff = r.env.DiffRemoval(File{Path: r.Name, Exists: true, Text: v.text}, v.hasSecret)
		if IsPrivate(v.Mode) {
			d.ShownDiff = HideReadLines(d.Diff, false)
		}
	}
	if err := r.env.Disk.Obstacle(r.Name); err != nil {
		d.Obstacles = []error{err}
	}
	return d, nil
}

// Run verifies the path again, and removes it.
func (r *removal) Run(context.Context, model.Stage) (effect model.Effect, err error) {
	v, err := r.judge(nil)
	if err != nil || v.keep != "" {
		return model.Effect{Unchanged: true, Reason: "not removed: " + v.keep}, err
	}
	if v.Remains != "" {
		err = r.env.Disk.Sweep(r.Name)
	}
	was := r.remember(&v)
	effect.Undo = func(context.Context) error { return r.putBack(was) }
	if err == nil && v.Kind != disk.Missing {
		var isMoved bool
		isMoved, err = r.backUp(&v, &effect)
		if isMoved {
			return effect, err
		}
	}
	if err == nil && !r.isAsJudged(&v) {
		err = fmt.Errorf("remove %s: %w", r.Name, disk.ErrChangedMeanwhile)
	}
	if err == nil && v.Kind != disk.Missing {
		effect.Began, err = r.unlink(v.Kind == disk.Directory)
	}
	return effect, err
}

func (r *removal) isAsJudged(v *finding) bool {
	now, _ := r.env.Disk.Look(r.Name)
	return now.Inode == v.Inode && now.Changed == v.Changed
}

// remember returns what putBack needs to restore the path. Small files are kept in memory, so that secrets need no backup.
// Large files are read from the backup.
func (r *removal) remember(v *finding) disk.Former {
	was := r.env.Disk.Remember(r.Name, v.State)
	was.Content = func(w io.Writer) error {
		if int64(len(v.text)) == v.Size {
			_, err := io.WriteString(w, v.text)
			return err
		}
		saved, err := r.env.Disk.Open(filepath.Join(r.env.BackupDir, r.Name))
		if err != nil {
			return err
		}
		defer saved.Close()
		_, err = io.Copy(w, saved)
		return err
	}
	return was
}

// putBack recreates the removed path, unless something else exists there now.
func (r *removal) putBack(was disk.Former) error {
	now, err := r.env.Disk.Look(r.Name)
	switch {
	case err != nil || was.Kind == disk.Missing:
		return err
	case now.Kind != disk.Missing:
		return errors.New("something else has its path")
	}
	_, _, err = r.env.Disk.PutBack(r.Name, was, now) // ignore lost attributes, which only root may set
	return err
}

func (r *removal) judge(ahead *model.PlannedState) (v finding, err error) {
	outcome, _ := ahead.Of(r.Object)
	if v.State, err = r.env.Disk.Look(r.Name); err != nil || outcome.Absent {
		return finding{}, err
	}
	switch {
	case v.Kind == disk.Missing:
	case r.env.Disk.CheckOutsideState(r.Name, r.env.StateDir, true) != nil:
		v.keep = "it is a part of the state of settle"
	case v.LinkOwner != 0 && v.LinkOwner != v.UID:
		v.keep = fmt.Sprintf("a link of user %d is on the way", v.LinkOwner)
	case len(r.Proofs) == 0:
		v.keep = "settle has no digest of it"
	case v.Kind == disk.Regular:
		err = r.judgeFile(&v, outcome.Content)
	case v.Kind == disk.Directory && slices.Contains(r.Proofs, model.ProofOfDirectory):
		v.keep, err = r.findEntries(ahead)
	case v.Kind != disk.Link || !slices.Contains(r.Proofs, r.env.ProveLink(r.Name, v.Target)):
		v.keep = wasChanged
	}
	if v.keep == wasChanged && r.Own { // with `own: true`, settle may never have written the file
		v.keep = "it differs from what its resource declared"
	}
	return v, err
}

const wasChanged = "it was changed since settle wrote it"

// judgeFile sets v.keep if the file matches no recorded fingerprint. If foreseen is not nil, it supplies the content
// planned after earlier removals.
func (r *removal) judgeFile(v *finding, foreseen func() (string, error)) (err error) {
	var digest string
	if foreseen != nil {
		v.text, err = foreseen()
		digest = fmt.Sprintf("%x", sha256.Sum256([]byte(v.text)))
	} else {
		digest, v.text, err = r.read()
	}
	v.hasSecret = slices.Contains(r.Proofs, r.env.ProveFile(r.Name, digest, true))
	if !v.hasSecret && !slices.Contains(r.Proofs, r.env.ProveFile(r.Name, digest, false)) {
		v.keep = wasChanged
	}
	v.hasSecret = v.hasSecret || r.env.Redact.Redact(v.text) != v.text
	return err
}

// read returns the file's digest, and its content up to the size limit for diffs.
func (r *removal) read() (digest, text string, err error) {
	file, err := r.env.Disk.Open(r.Name)
	if err != nil {
		return "", "", err
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, maxCompared+1))
	if err == nil {
		digest, err = Digest(io.MultiReader(bytes.NewReader(head), file))
	}
	return digest, string(head), err
}

// findEntries returns why the directory cannot be removed, or "": it will not be empty after earlier removals, or it is in
// use.
func (r *removal) findEntries(ahead *model.PlannedState) (keep string, err error) {
	if strings.TrimPrefix(r.Name, "/var") == "/run/sshd" {
		return "sshd takes no login without it", nil
	}
	if obstacle := r.env.Disk.Obstacle(r.Name); errors.Is(obstacle, disk.ErrMountPoint) {
		return "it is a mount point, or has one in it", nil
	}
	entries, err := os.ReadDir(r.Name)
	var others []string
	for _, entry := range entries {
		if outcome, _ := ahead.Of(model.PathObject(filepath.Join(r.Name, entry.Name()))); !outcome.Absent {
			others = append(others, entry.Name())
		}
	}
	if len(others) > 0 {
		keep = "it has other entries: " + model.ListPaths(others)
	}
	if os.IsPermission(err) {
		err = model.NotPermitted(err)
	}
	return keep, err
}

// backUp backs up the path. A file with a secret is backed up only with `backup: true`. isMoved reports that the file was
// moved, and so is already removed.
func (r *removal) backUp(v *finding, effect *model.Effect) (isMoved bool, err error) {
	if v.hasSecret && !r.Backup {
		return false, nil
	}
	if r.Backup && !r.Own {
		r.env = r.env.ForDeclaredBackup(r.Name, v.hasSecret) // putBack reads the copy from there too
	}
	if r.isAsJudged(v) {
		isMoved, err = r.env.MoveToBackup(r.Name, effect)
	}
	if isMoved || err != nil {
		return isMoved, err
	}
	return false, r.env.BackUp(r.Name, effect)
}

// unlink removes the path, and reports whether it did. A directory must be empty.
func (r *removal) unlink(isDirectory bool) (bool, error) {
	if !isDirectory {
		return r.env.Disk.Remove(r.Name, false)
	}
	err := os.Remove(r.Name)
	if os.IsPermission(err) {
		return false, model.NotPermitted(err)
	}
	return err == nil, err
}
