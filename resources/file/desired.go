package file

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// desired is the declaration of one path. A resource declares one path, or with
// recurse one for every entry of its source.
type desired struct {
	path        string
	kind        disk.Kind
	content     *string           // of a file; nil: not declared here
	source      string            // of a file: the file to copy; "": not declared here
	download    *download.Request // of a file: the file to download; nil: not declared here
	target      string            // of a link
	mode        *uint32
	symbolic    *symbolicMode // the comparison makes mode of it
	defaultMode *uint32       // mode of a new entry when mode is nil
	keepKind    bool          // only attributes are declared: an entry keeps its kind, and a link is followed
	mustExist   bool          // only a missing entry differs: another resource declares the rest
	bits        uint32        // permissions of the source, for a new entry without both; 0: none

	ahead *model.PlannedState // as in model.Ask

	hasPrivateSource bool // other users cannot read the file to copy

	sourceContent *string // see preloadSource; nil: open reads the source
	isNewCopy     bool    // Run has just written sourceContent; see copiedTree.markWritten
}

// hasContent reports whether the content of the file is declared.
func (p *desired) hasContent() bool { return p.content != nil || p.source != "" || p.download != nil }

// visit calls fn for every path that the resource declares, a directory before
// its contents. It stops at the first error.
func (f *file) visit(ahead *model.PlannedState, fn func(desired) error) error {
	if f.recurse {
		return f.visitTree(func(p desired) error {
			p.ahead = ahead
			ahead.Distrust(model.PathObject(p.path))
			return fn(p)
		})
	}
	p := f.desired()
	p.ahead = ahead
	if err := f.foreseeSource(&p); err != nil {
		return err
	}
	if f.kind == disk.Regular {
		p.defaultMode = f.chooseSecretMode()
	}
	if p.source != "" {
		info, err := os.Stat(f.source)
		switch {
		case err != nil:
			return f.sourceError(f.source, err)
		case info.IsDir():
			return fmt.Errorf("source %s is a directory: set recurse: true", f.source)
		case !info.Mode().IsRegular():
			return fmt.Errorf("source %s is no regular file", f.source)
		}
		f.setModeOfCopy(&p, info)
	}
	return fn(p)
}

// desired returns the declaration of the resource's own path.
func (f *file) desired() desired {
	p := desired{path: f.path, kind: f.kind, content: f.content, target: f.target, mode: f.mode, symbolic: f.symbolic}
	if f.setsTreeMode && f.mode != nil {
		p.mode = new(enterable(*f.mode))
	}
	if f.kind == disk.Regular {
		p.source, p.download = f.source, f.download
		p.keepKind = !p.hasContent()
	}
	return p
}

// setModeOfCopy sets the mode of a new copy when none is declared: that of its
// source under the umask. A sensitive copy is private to its owner.
func (f *file) setModeOfCopy(p *desired, info fs.FileInfo) {
	p.bits = uint32(info.Mode().Perm())
	p.hasPrivateSource = !info.IsDir() && kit.IsPrivate(p.bits)
	if f.sensitive && !info.IsDir() {
		p.defaultMode = new(p.bits & 0o700)
	}
}

// visitTree calls fn for every entry of the source directory.
func (f *file) visitTree(fn func(desired) error) error {
	if info, err := os.Stat(f.source); err == nil && !info.IsDir() {
		return fmt.Errorf("source %s is no directory: recurse is for directories", f.source)
	}
	dir, err := f.w.Disk.OpenSource(f.source) // WalkDir would follow any link to it
	if err != nil {
		return f.sourceError(f.source, err)
	}
	_ = dir.Close()                               // nothing was read
	root := f.source + string(filepath.Separator) // the separator makes WalkDir follow a link here
	var inner []*file                             // trees of other resources inside of this one
	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return f.sourceError(path, err)
		}
		p := desired{path: filepath.Join(f.path, strings.TrimPrefix(path, root)), source: path}
		skip, err := f.leaveToOthers(&p, d, &inner)
		if skip || err != nil {
			return err
		}
		if err := f.describeEntry(&p, d); err != nil {
			return err
		}
		return fn(p)
	})
}

// leaveToOthers reports whether another resource declares the entry of a tree.
// That resource wins, unless it has only attributes: see leaveAttributes.
// Inner collects trees that other resources declare inside.
func (f *file) leaveToOthers(p *desired, d fs.DirEntry, inner *[]*file) (skip bool, err error) {
	if slices.ContainsFunc(*inner, func(other *file) bool { return other.copies(p.path) }) {
		return true, nil
	}
	other := f.w.declaredAt(p.path)
	switch {
	case other == nil || other == f || other.hasOnlyAttributes():
		return false, nil
	case d.IsDir() && other.kind != disk.Directory:
		return true, fs.SkipDir
	case !d.IsDir():
		return true, nil
	}
	if other.recurse {
		*inner = append(*inner, other)
	}
	p.mustExist = true // the contents need the directory, and the other resource runs later
	return false, nil
}

// describeEntry completes the declaration of one entry of a tree.
func (f *file) describeEntry(p *desired, d fs.DirEntry) error {
	info, err := d.Info()
	if err != nil {
		return f.sourceError(p.source, err)
	}
	source := p.source
	switch {
	case d.IsDir():
		p.kind, p.source, p.symbolic = disk.Directory, "", f.symbolic
		f.setModeOfCopy(p, info)
		p.bits |= 0o700 // else its contents could not be copied
		if f.mode != nil {
			p.mode = new(enterable(*f.mode))
		}
	case d.Type()&fs.ModeSymlink != 0:
		p.kind, p.source = disk.Link, ""
		if p.target, err = os.Readlink(source); err != nil {
			return f.sourceError(source, err)
		}
	case d.Type().IsRegular():
		p.kind, p.mode, p.symbolic = disk.Regular, f.mode, f.symbolic
		f.setModeOfCopy(p, info)
	default:
		return fmt.Errorf("source %s is a special file, which is not copied", source)
	}
	return nil
}

// sourceError describes why a source cannot be read.
func (f *file) sourceError(path string, err error) error {
	err = model.WithoutPath(err)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("source %s does not exist", path)
	}
	failed := fmt.Errorf("read source %s: %w", path, err)
	if errors.Is(err, fs.ErrPermission) {
		return model.NotPermitted(failed)
	}
	return failed
}

// open returns the declared content of the file and its size.
func (p *desired) open(from *disk.Functions) (r io.ReadCloser, size int64, err error) {
	if p.source == "" || p.sourceContent != nil {
		content := ""
		if text := cmp.Or(p.sourceContent, p.content); text != nil {
			content = *text
		}
		return textReader{strings.NewReader(content)}, int64(len(content)), nil
	}
	source, err := from.OpenSource(p.source)
	if err != nil {
		return nil, 0, err
	}
	info, err := source.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("source %s is no regular file", p.source)
	}
	if err != nil {
		_ = source.Close() // nothing was read
		return nil, 0, err
	}
	return source, info.Size(), nil
}

// preloadSource reads a small source of a tree into memory, because a file that differs is read several times.
func (f *file) preloadSource(c *comparison) {
	if f.recurse && c.showsContent {
		c.preload(&f.w.Disk)
	}
}

// preload sets sourceContent, if the source is small and has not been read yet.
func (p *desired) preload(from *disk.Functions) {
	if p.source == "" || p.sourceContent != nil {
		return
	}
	r, size, err := p.open(from)
	if err != nil {
		return // the next reader reports the error
	}
	defer r.Close()
	if size >= blockSize {
		return
	}
	var text strings.Builder
	if n, err := copyAtMost(&text, r, blockSize); err == nil && n == size {
		p.sourceContent = new(text.String())
	}
}

// foreseeSource puts the future content of a source in its place, when an earlier resource of
// the plan writes it.
func (f *file) foreseeSource(p *desired) error {
	if p.ahead == nil || p.source == "" {
		return nil
	}
	outcome, ok := p.ahead.Of(model.PathObject(p.source))
	if !ok || outcome.Content == nil {
		p.ahead.Distrust(model.PathObject(p.source))
		p.ahead.Distrust(model.PathObject(f.w.Disk.Real(p.source)))
		return nil
	}
	text, err := outcome.Content()
	p.content, p.source, p.hasPrivateSource = &text, "", outcome.Private
	return err
}
