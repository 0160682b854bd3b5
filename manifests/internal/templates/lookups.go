package templates

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/inventory"
	"github.com/settle-cm/settle/manifests/internal/jinja"
	"github.com/settle-cm/settle/manifests/internal/jinja/lookups"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// Project gives a rendering the files of the project. All its paths are absolute.
type Project interface {
	// Search returns the search for files outside of roles, and the folders of the types around the resource, the innermost first.
	Search() (s lookups.Search, roles []string)
	DirOf(f *parse.File) string
	Show(path string) string // returns the path for messages
	Hide(text string)        // has the clear text of a file redacted
	// Decrypt returns the clear text of a file. Without the text and without an error, the key is missing and loading goes on.
	Decrypt(f lookups.File) (text string, ok bool, err error)
}

// lookupState is the part of a rendering that its lookups need.
type lookupState struct {
	valueFile *parse.File // of the deferred value that is being rendered
	hasPaths  bool        // it may have got a path in the project
	isTrial   bool        // see condition.JinjaCall
	nesting   int         // of templates that lookups render
}

// query is jinja.Context.Query.
func (r *rendering) query(function string, a py.Args) py.Value {
	return r.newLookups(len(a.List)).Call(function, a)
}

// newLookups returns the lookups of the present place, and spends the budget for a number of terms.
func (r *rendering) newLookups(terms int) lookups.Lookups {
	search, _ := r.findSearch()
	const steps = 200 // for each term: it is tried in several directories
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

// doubtLookup gives a warning for a variable that the manifest reads, because pruning then keeps what a loop over it has made.
func (r *rendering) doubtLookup(message, suggestion string) {
	if r.isTrial || !slices.Contains([]string{"vars", "for_each", "when"}, r.Property) {
		r.noteLookup(message, suggestion)
		return
	}
	r.Sink.Warn(r.Problem(r.Path.Pos, message, suggestion))
}

// lookupByName is lookup for the lookup vars, whose name may stand in no file.
func (r *rendering) lookupByName(name string) py.Value {
	r.set.AskedNames = entry.Put(r.set.AskedNames, name, true)
	return r.lookup(name)
}

// findSearch returns Ansible's search for the present place, and the folder of the role, "" for none.
func (r *rendering) findSearch() (s lookups.Search, role string) {
	if r.reads != nil { // another resource may search elsewhere, so it cannot share the value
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

// findRoleByLayout returns the role whose template or file of values a manifest uses without a type.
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

// readPlaybookDir returns the manifest's directory on the operator's machine, "" without a file of hosts.
func (r *rendering) readPlaybookDir() string {
	inv := r.Values.Inventory(false)
	if inv == nil {
		return ""
	}
	dir, _ := inventory.Jinja{Inventory: inv}.Lookup("playbook_dir").(py.Str)
	return string(dir)
}

// lookupDir returns role_path, and playbook_dir where no inventory has it. It returns nil for any other name.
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

// notePaths notes an output with a path in a host's copy of the project, where Ansible has a path of the operator.
func (r *rendering) notePaths(output string) {
	if !r.hasPaths || r.unknown {
		return
	}
	if s, _ := r.Project.Search(); strings.Contains(output, s.Root) && r.Values.Inventory(false) != nil {
		r.Sink.Note(r.Problem(r.Path.Pos, "the template writes a path in this host's copy of the project, and Ansible would write the path on your machine",
			"use role_path and the results of fileglob only in a lookup, or with basename"))
	}
}

// openFound returns the clear text of a file that a lookup has found.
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

// hide makes secrets of all texts in a value.
func (r *rendering) hide(v py.Value) {
	for _, text := range py.Scalars(v) {
		r.Project.Hide(text)
		r.tracker.Add(text)
	}
}

// renderFound is the lookup template.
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

// renderText is jinja.File.LookUp with the two kinds of text that Ansible does not give to Jinja.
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

// parseFound returns a template that a lookup has found, or that was encrypted. Set.files must not have
// it, because each resource has to report its use of an encrypted file.
func (r *rendering) parseFound(path, text string, isLookedUp bool) *jinja.File {
	if r.set.opened[path] == nil {
		r.set.opened = entry.Put(r.set.opened, path, r.parse(r.Project.Show(path), text, isLookedUp))
	}
	return r.set.opened[path]
}

// openBeside returns a template that the template of a lookup includes.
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

// Find returns the absolute path of a file that a task names, "" if Ansible would not find it in the project.
func (s *Set) Find(res Resource, subdir, path string, exists func(path string) bool) string {
	search, _ := s.start(res).findSearch()
	return search.Locate(subdir, path, exists)
}
