package eval

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/lookups"
	"github.com/settle-cm/settle/manifests/internal/project"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// lookedUp is the state that all Jinja lookups and encrypted templates of one load share.
type lookedUp struct {
	dir, shownDir string                // the manifest's directory: absolute, and as shown in messages
	opened        map[string]openedFile // decryption results, by absolute path
	hasRead       bool                  // a lookup has read a file
}

type openedFile struct {
	data, text []byte
	err        error
}

// PlaceIn records the frame that declares the instance, so that the instance's lookups also search the caller's
// directories.
func (s *Scope) PlaceIn(caller *Frame) { s.caller = caller }

// projectFiles implements templates.Project for a frame.
type projectFiles struct {
	env   *Env
	frame *Frame
}

func (p projectFiles) Search() (s lookups.Search, roles []string) {
	f := p.frame
	for ; f != nil && f.Scope.IsClosed(); f = f.Scope.caller {
		folder := f.Scope
		if folder.outer != nil {
			folder = folder.outer
		}
		if folder.dir != "" && !isShipped(folder.dir) {
			roles = append(roles, folder.dir)
		}
	}
	s = lookups.Search{Root: p.env.lookedUp.dir, Read: p.read, Match: p.match}
	if f != nil && !f.File.IsAnsible && !f.File.HoldsValues {
		s.Dirs = append(s.Dirs, p.DirOf(f.File))
	}
	s.Dirs = slices.Compact(append(s.Dirs, s.Root))
	for _, dir := range slices.Concat(roles, s.Dirs) {
		p.hashAsRelative(dir)
	}
	return s, roles
}

// hashAsRelative makes the manifest's hash use a relative name for dir. A saved plan must not depend on the project's
// location, because a host plans and applies in different copies.
func (p projectFiles) hashAsRelative(dir string) {
	root := p.env.lookedUp.dir
	switch name, err := filepath.Rel(root, dir); {
	case err != nil || root == "":
	case filepath.IsLocal(name):
		p.env.valueHash.NameDir(root, ".")
	default:
		p.env.valueHash.NameDir(dir, name)
	}
}

func isShipped(dir string) bool { return strings.HasPrefix(dir, project.Shipped) }

func (p projectFiles) DirOf(f *parse.File) string {
	l := &p.env.lookedUp
	dir, err := filepath.Rel(l.shownDir, filepath.Dir(f.Path))
	if err != nil { // the manifest names the file by an absolute path
		return filepath.Dir(f.Path)
	}
	return filepath.Join(l.dir, dir)
}

func (p projectFiles) Show(path string) string { return p.env.lookedUp.show(path) }

func (l *lookedUp) show(path string) string {
	name, err := filepath.Rel(l.dir, path)
	if err != nil {
		return path
	}
	return filepath.Join(l.shownDir, name)
}

func (p projectFiles) Hide(text string) {
	p.env.hideLongLines(text)
	p.env.hideLines(text)
}

func (p projectFiles) read(path string) ([]byte, error) {
	if p.env.files.Read == nil {
		return nil, errors.New("reading a file is not possible here")
	}
	data, err := p.env.files.Read(path)
	if err == nil {
		p.env.lookedUp.hasRead = true
		p.env.noteRead(outside.WholeFile + path)
	}
	return data, err
}

func (p projectFiles) match(dir string, matches func(name string) bool) ([]string, error) {
	if isShipped(dir) {
		return nil, fs.ErrNotExist
	}
	p.hashAsRelative(dir)
	return p.env.matcher().MatchIn(dir, func(name string) bool { return matches(name) && p.isFile(filepath.Join(dir, name)) })
}

// isFile reports whether path is a file. It is false for a dangling symlink or a symlink to a directory.
func (p projectFiles) isFile(path string) bool {
	if peek := p.env.files.Peek; peek != nil && peek(path) != nil {
		return true
	}
	_, err := p.read(path)
	return err == nil || errors.Is(err, fs.ErrPermission)
}

func (p projectFiles) Decrypt(f lookups.File) (text string, ok bool, err error) {
	e := p.env
	opened, isKnown := e.lookedUp.opened[f.Path]
	if !isKnown {
		opened.data, opened.text, opened.err = e.files.Open(f.Path, f.Data)
		e.lookedUp.opened = entry.Put(e.lookedUp.opened, f.Path, opened)
	}
	e.noteRead(outside.WholeFile + f.Path)
	if opened.err != nil && e.MayLackKeys() && e.files.MaySkip(opened.err) {
		e.locked = true
		e.sink.Note(model.Problem{File: p.Show(f.Path), Message: "it is not checked, because " + opened.err.Error()})
		return "", false, nil
	}
	return string(opened.text), opened.err == nil, opened.err
}

// listEncrypted returns the files that were passed to Decrypt. uses is the result of findUses.
func (l *lookedUp) listEncrypted(uses map[string]outside.Use, off []string) (list []outside.Encrypted) {
	for _, path := range slices.Sorted(maps.Keys(l.opened)) {
		use := max(uses[outside.WholeFile+path], outside.Unread)
		list = append(list, outside.Encrypted{Name: outside.WholeFile, Path: l.show(path), Data: l.opened[path].data, Use: use, IsOff: slices.Contains(off, path)})
	}
	return list
}

// ListOffFiles returns the absolute paths of the files that lookups read, but that no enabled resource needs. If isComplete
// is false, files read by variables are left out, because a host may still evaluate any variable.
func (e *Env) ListOffFiles(isComplete bool) (paths []string) {
	if e.locked { // a resource may be disabled only because a value is unknown
		return nil
	}
	ofVariables := slices.Concat(slices.Collect(maps.Values(e.reads.by))...)
	for name, use := range e.findUses() {
		path, isFile := strings.CutPrefix(name, outside.WholeFile)
		if !isFile || use == outside.Read {
			continue
		}
		if isComplete || !slices.Contains(ofVariables, name) {
			paths = append(paths, path)
		}
	}
	return paths
}

// ListAskedNames returns the variable names requested through Jinja's lookup('vars', …).
func (e *Env) ListAskedNames() []string { return slices.Sorted(maps.Keys(e.jinja.AskedNames)) }
