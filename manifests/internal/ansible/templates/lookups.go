package templates

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/lookups"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// Project gives templates access to the project's files. All paths are absolute.
type Project interface {
	// Search returns the file search path outside of roles, and the folders of the types that enclose the resource,
	// innermost first.
	Search() (s lookups.Search, roles []string)
	DirOf(f *parse.File) string
	Show(path string) string // returns the path for messages
	Hide(text string)        // marks the plaintext of a decrypted file for redaction
	// Decrypt returns a file's plaintext. If ok is false and err is nil, the key is missing and loading continues.
	Decrypt(f lookups.File) (text string, ok bool, err error)
	// RenderEntry calls render for the string at path, which is as in outside.Entry. If the entry is withheld from this
	// host, it returns false instead.
	RenderEntry(path []string, render func()) bool
}

// lookupState is the part of a rendering that its lookups need.
type lookupState struct {
	valueFile *parse.File // file of the Deferred being rendered
	hasPaths  bool        // the template may have obtained a project path
	isTrial   bool        // a rerun with dummy secrets, which reports nothing
	nesting   int         // depth of nested lookup('template', …) calls
}

// query implements Jinja's lookup() and query().
func (r *rendering) query(function string, a py.Args) py.Value {
	return r.newLookups(len(a.List)).Call(function, a)
}

// newLookups sets up Ansible's lookups for the current template or value, and charges the work budget for the given number
// of arguments.
func (r *rendering) newLookups(terms int) lookups.Lookups {
	search, _ := r.findSearch()
	const steps = 200 // per argument, since each is searched in several directories
	if !r.Sink.Budget.Spend(budget.Steps, steps*terms) {
		panic(py.Errorf("the template takes too long"))
	}
	return lookups.Lookups{Search: search, Rules: r.set.Rules, Open: r.openAsValue, Render: r.renderFound, Variable: r.lookupByName, Note: r.noteLookup, Doubt: r.doubtLookup}
}

func (r *rendering) noteLookup(message, suggestion string) {
	if !r.isTrial {
		r.Sink.Note(r.Problem(r.Path.Pos, message, suggestion))
	}
}

// doubtLookup reports a lookup result that may be empty by accident. Under `vars`, `for_each` and `when` it is a warning
// instead of a note, because a warning keeps pruning from removing what a loop created earlier.
func (r *rendering) doubtLookup(message, suggestion string) {
	if r.isTrial || !slices.Contains([]string{"vars", "for_each", "when"}, r.Property) {
		r.noteLookup(message, suggestion)
		return
	}
	r.Sink.Warn(r.Problem(r.Path.Pos, message, suggestion))
}

// lookupByName implements lookup('vars', name). It records the name, which may be computed and so appear in no file.
func (r *rendering) lookupByName(name string) py.Value {
	r.set.AskedNames = entry.Put(r.set.AskedNames, name, true)
	return r.lookup(name)
}

// findSearch returns Ansible's file search path for the current template or value, and the role's folder, or "".
func (r *rendering) findSearch() (s lookups.Search, role string) {
	if r.reads != nil { // the search path varies by resource, so prevent caching
		r.reads["self"] = true
	}
	r.hasPaths = true
	s, roles := r.Project.Search()
	if len(roles) == 0 {
		roles = slices.DeleteFunc(r.findRoleByLayout(), func(dir string) bool { return !s.MayBeRole(dir) })
	}
	if len(roles) > 0 {
		role = roles[0]
		s.Dirs = slices.Concat(roles, []string{filepath.Join(role, "tasks")}, s.Dirs)
	}
	if r.Path.Text != "" {
		abs, _ := Locate(r.File, r.Dir, r.Path.Text)
		s.Dirs = append(s.Dirs, filepath.Dir(abs))
	}
	s.Alias = r.readPlaybookDir
	return s, role
}

// findRoleByLayout infers the role's folder from the directory layout, for a manifest that uses a role's template or
// variable file directly.
func (r *rendering) findRoleByLayout() []string {
	if dirs := listRoleDirs(filepath.Dir(r.Path.Text)); dirs != nil && dirs[1] != "." {
		abs, _ := Locate(r.File, r.Dir, dirs[1])
		return []string{abs}
	}
	if r.valueFile == nil {
		return nil
	}
	if dir := r.Project.DirOf(r.valueFile); filepath.Base(dir) == "defaults" || filepath.Base(dir) == "vars" {
		return []string{filepath.Dir(dir)}
	}
	return nil
}

// readPlaybookDir returns the manifest's directory on the controller, or "" without an inventory file.
func (r *rendering) readPlaybookDir() string {
	inv := r.Values.Inventory(false)
	if inv == nil {
		return ""
	}
	dir, _ := inventory.Jinja{Inventory: inv}.Lookup("playbook_dir").(py.Str)
	return string(dir)
}

// lookupDir resolves Ansible's role_path and playbook_dir. It returns nil for any other name.
func (r *rendering) lookupDir(name string) py.Value {
	if name != "role_path" && name != "playbook_dir" || r.Values.Declares(name) {
		return nil
	}
	search, dir := r.findSearch()
	if name == "playbook_dir" {
		if alias := r.readPlaybookDir(); alias != "" {
			return py.Str(alias)
		}
		dir = search.Root
	}
	if dir == "" {
		return nil
	}
	return py.Str(dir)
}

// notePaths adds a note if the output contains a path in the host's copy of the project, where Ansible would write the
// controller's path.
func (r *rendering) notePaths(output string) {
	if !r.hasPaths || r.unknown {
		return
	}
	if s, _ := r.Project.Search(); strings.Contains(output, s.Root) && r.Values.Inventory(false) != nil {
		r.Sink.Note(r.Problem(r.Path.Pos, "the template writes a path in this host's copy of the project, and Ansible would write the path on your machine",
			"use role_path and the results of fileglob only in a lookup, or with basename"))
	}
}

// openFound returns the content of a file that a lookup found, decrypted if needed.
func (r *rendering) openFound(f lookups.File) (text string, isSecret bool) {
	if !r.Sink.Budget.Spend(budget.TextBytes, len(f.Data)) {
		panic(py.Errorf("the template reads too much"))
	}
	if !outside.IsVault(f.Data) && !strings.HasSuffix(f.Path, outside.EncryptedExtension) {
		return string(f.Data), false
	}
	text, err := r.decrypt(f)
	if err != nil {
		advice := model.AdviceOf(err)
		panic(py.Errorf("decrypt %q: %s", r.Project.Show(f.Path), advice.Message).Suggest(advice.Suggestion))
	}
	return text, true
}

func (r *rendering) openAsValue(f lookups.File) string {
	text, isSecret := r.openFound(f)
	if isSecret {
		r.hide(py.Str(text))
	}
	return text
}

// hide marks all scalars in v as secrets.
func (r *rendering) hide(v py.Value) {
	for _, text := range py.Scalars(v) {
		r.Project.Hide(text)
		r.tracker.Add(text)
	}
}

// renderFound implements lookup('template', …).
func (r *rendering) renderFound(f lookups.File, vars *py.Dict, asData bool) py.Value {
	const deepest = 50
	if r.nesting >= deepest {
		panic(py.Errorf("templates look each other up more than %d deep", deepest))
	}
	outer := r.with
	defer func() { r.with, r.nesting = outer, r.nesting-1 }()
	r.with, r.nesting = maps.Clone(outer), r.nesting+1
	for i, key := range vars.Keys {
		r.with = entry.Put(r.with, py.String(key), func() py.Value { return py.Copy(vars.Values[i]) })
	}
	text, isSecret := r.openFound(f)
	v, native, failure := r.renderText(f.Path, text, asData)
	if failure != nil {
		r.tracker.Short = r.tracker.Short || isSecret // the message may quote the template
		panic(failure)
	}
	if isSecret {
		r.hide(v)
	}
	return r.set.Rules.Offer(v, native)
}

// renderText renders a template for lookup('template', …). Like Ansible, it bypasses Jinja for plain text and for a lone
// {{ name }} whose value is a number or null.
func (r *rendering) renderText(path, text string, asData bool) (v, native py.Value, failure *jinja.Error) {
	if !jinja.IsTemplate(text) && !strings.HasPrefix(text, "#jinja2:") {
		v = py.Str(text)
	} else {
		v = r.findPassedOn(text)
	}
	switch {
	case v == nil:
	case asData || r.set.Rules.IsNative:
		return v, nil, nil
	default:
		return &py.Tagged{Str: py.Str(py.Text(v)), Tag: py.Kept}, v, nil
	}
	open := func(name string) (*jinja.File, error) { return r.openBeside(path, name) }
	return r.parseFound(path, text, true).LookUp(jinja.Context{Rules: r.set.Rules, Lookup: r.lookup, Query: r.query, Open: open, Secrets: r.tracker, Budget: r.Sink.Budget}, asData)
}

// parseFound parses and caches a looked-up or decrypted template. It must not use Set.files, because every resource has to
// record its own use of an encrypted file.
func (r *rendering) parseFound(path, text string, isLookedUp bool) *jinja.File {
	if r.set.opened[path] == nil {
		r.set.opened = entry.Put(r.set.opened, path, r.parse(r.Project.Show(path), text, isLookedUp))
	}
	return r.set.opened[path]
}

// openBeside opens a template that is included by a looked-up template.
func (r *rendering) openBeside(template, name string) (*jinja.File, error) {
	if !filepath.IsLocal(name) {
		return nil, errors.New("the path leaves the directory")
	}
	search, _ := r.findSearch()
	paths := []string{filepath.Join(filepath.Dir(template), name)}
	for _, dir := range search.Dirs {
		paths = append(paths, filepath.Join(dir, "templates", name), filepath.Join(dir, name))
	}
	for _, path := range paths {
		switch data, err := search.Read(path); {
		case lookups.IsMissing(err):
		case err != nil:
			return nil, err
		case outside.IsVault(data):
			return nil, errEncrypted
		default:
			return r.parseFound(path, string(data), true), nil
		}
	}
	return nil, fs.ErrNotExist
}

// Find returns the absolute path of a file that an Ansible-style task refers to, or "" if Ansible would not find it in the
// project.
func (s *Set) Find(res Resource, subdir, path string, exists func(path string) bool) string {
	search, _ := s.start(res).findSearch()
	return search.Locate(subdir, path, exists)
}
