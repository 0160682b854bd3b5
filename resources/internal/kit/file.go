package kit

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// MaxEdit is the size in bytes of the largest file that ReadFile reads.
const MaxEdit = 64 << 20

// maxCompared is the size in bytes of the largest edited file that gets a diff.
const maxCompared = 16 * DiffBytes

// File is a regular file with its content, or a path that does not exist.
type File struct {
	Path   string // as declared
	Exists bool
	Text   string
	State  disk.State // current state on disk, following a symlink at Path
	target string     // resolved target if Path is a symlink, otherwise ""

	Private bool // as in model.Outcome
}

// IsPrivate reports whether a mode keeps other users from reading a file.
func IsPrivate(mode uint32) bool { return mode&0o004 == 0 }

// place returns the path to read and write: the symlink's target, or else Path.
func (f File) place() string {
	if f.target != "" {
		return f.target
	}
	return f.Path
}

// otherName returns Path with symlinks resolved, or "" if it contains none.
func (f File) otherName() string { return cmp.Or(f.State.Path, f.target) }

// Leave returns the planned state after text is written to the file, under both its declared and its resolved path.
func (f File) Leave(text string) []model.Outcome {
	content := func() (string, error) { return text, nil }
	outcomes := []model.Outcome{{Object: model.PathObject(f.Path), Content: content, Private: f.Private}}
	if other := f.otherName(); other != "" {
		outcomes = append(outcomes, model.Outcome{Object: model.PathObject(other), Content: content, Private: f.Private})
	}
	return outcomes
}

// foresee returns the file's planned state after earlier resources, under its declared or resolved path.
func (f File) foresee(ahead *model.PlannedState) (model.Outcome, bool) {
	outcome, foreseen := ahead.Of(model.PathObject(f.Path))
	if other := f.otherName(); other != "" && !outcome.Absent && !outcome.Directory {
		if behind, ok := ahead.Of(model.PathObject(other)); ok && (!foreseen || behind.Content != nil) {
			return behind, true
		}
	}
	return outcome, foreseen
}

// Unchanged returns the decision for a file whose content is already correct. It still requests a change if a killed run
// left a temporary file, which Writer.Edit removes.
func (f File) Unchanged(reason string) model.Decision {
	if f.State.Remains == "" || !f.Exists {
		return model.Decision{Reason: reason}
	}
	return model.Decision{
		Act: true, Action: model.ActionChange, Reason: "a killed run left " + f.State.Remains,
		Causes:   []model.Cause{{Kind: model.CauseUnfinished, Object: model.PathObject(f.Path)}},
		Reversal: &model.Reversal{}, Leaves: f.Leave(f.Text),
	}
}

// ReadFile returns the file at path as it will be after the earlier resources of a plan, or as it is now if ahead is nil.
// It follows symlinks, unless another user owns them.
func (e *Env) ReadFile(ahead *model.PlannedState, path string) (File, error) {
	f, err := e.look(path)
	outcome, foreseen := f.foresee(ahead)
	f.Private = outcome.Private || f.State.Kind == disk.Regular && IsPrivate(f.State.Mode)
	switch {
	case foreseen && outcome.Absent:
		return File{Path: path}, nil
	case foreseen && outcome.Directory:
		return f, fmt.Errorf("read %s: it will be a directory", path)
	case foreseen && outcome.Content != nil:
		f.Exists, f.State.Remains = true, ""
		f.Text, err = outcome.Content()
		return f, err
	case err != nil:
		return f, err
	case f.State.Kind == disk.Missing:
		f.Exists = foreseen
		return f, nil
	case f.State.Kind != disk.Regular:
		return f, fmt.Errorf("read %s: it is %s", f.place(), f.State.Kind)
	}
	r, err := e.Disk.Open(f.place())
	if err != nil {
		return f, err
	}
	defer r.Close()
	f.Exists = true
	f.Text, err = ReadText(r, path, f.State.Size)
	return f, err
}

// LacksDirectory reports whether the parent directory of path will be missing after the earlier resources of a plan.
func (e *Env) LacksDirectory(ahead *model.PlannedState, path string) bool {
	dir := filepath.Dir(path)
	if outcome, foreseen := ahead.Of(model.PathObject(dir)); foreseen {
		return outcome.Absent
	}
	found, err := e.Disk.Look(dir)
	return err == nil && found.Kind == disk.Missing && !ahead.ChangesBelow(dir)
}

// Every edit reads the whole file, so buffers are reused, and so is the last string if the content is unchanged.
var (
	readBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}
	lastText    atomic.Pointer[string] // the content last read or written
)

// ReadText reads all of r, and fails beyond MaxEdit bytes. size is a hint for the buffer.
func ReadText(r io.Reader, path string, size int64) (string, error) {
	b := readBuffers.Get().(*bytes.Buffer)
	defer readBuffers.Put(b)
	b.Reset()
	b.Grow(int(min(size, MaxEdit)) + bytes.MinRead)
	if _, err := b.ReadFrom(io.LimitReader(r, MaxEdit+1)); err != nil {
		return "", fmt.Errorf("read %s: %w", path, model.WithoutPath(err))
	}
	if b.Len() > MaxEdit {
		return "", fmt.Errorf("read %s: it is larger than %d MiB", path, MaxEdit>>20)
	}
	if last := lastText.Load(); last != nil && *last == string(b.Bytes()) { //nolint:staticcheck // b.String would copy the text
		return *last, nil
	}
	text := b.String()
	lastText.Store(&text)
	return text, nil
}

// look returns a file without its content.
func (e *Env) look(path string) (f File, err error) {
	f.Path = path
	if f.State, err = e.Disk.Look(path); err != nil {
		return f, err
	}
	linkOwner := f.State.LinkOwner
	if linkOwner == 0 && f.State.Kind == disk.Link {
		if f.target, linkOwner, err = e.Disk.Follow(path); err != nil {
			return f, err
		}
		if f.State, err = e.Disk.Look(f.target); err != nil {
			return f, err
		}
	}
	if linkOwner != 0 {
		return f, fmt.Errorf("refusing to follow %s: a link on the way belongs to user %d; name the path without the link", path, linkOwner)
	}
	return f, nil
}

// Diff returns a unified diff from f's content to after, with secrets redacted.
func (e *Env) Diff(f File, after string, sensitive bool) string {
	from := f.Path
	if !f.Exists {
		from = "/dev/null"
	}
	return e.diff(from, f.Path, f.Text, after, sensitive)
}

// DiffRemoval returns the removal of a file as a diff.
func (e *Env) DiffRemoval(f File, sensitive bool) string {
	return e.diff(f.Path, "/dev/null", f.Text, "", sensitive)
}

func (e *Env) diff(from, to, before, after string, sensitive bool) string {
	if sensitive {
		return Hidden
	}
	if before != after && max(len(before), len(after)) > maxCompared {
		return fmt.Sprintf("--- %s\n+++ %s\ntoo large to be shown line by line\n", from, to)
	}
	d := Differ{Redact: e.Redact}
	if e.Redact.Redact(after) == after { // with a secret, redacting removed lines needs the whole content
		d.skipped, before, after = trimCommon(before, after)
	}
	return d.Unified(from, to, before, after)
}
