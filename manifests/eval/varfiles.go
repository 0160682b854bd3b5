package eval

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// IsLocked reports whether an encrypted file was not opened. The values that it may hold are
// unknown then, and what depends on them is left out without a problem.
func (e *Env) IsLocked() bool { return e.locked }

// giveVarsFrom gives the values of the files that the files of a manifest name under vars_from.
// It returns false when one of them cannot be read.
func (e *Env) giveVarsFrom(files []Source, in outside.Inputs) bool {
	all := true
	for s, path := range e.listVarsFrom(files, false) {
		file, abs, ok := e.readVarsFrom(newFrame(s.File, "vars_from"), s.Dir, path)
		all = ok && e.giveFile(file, abs, true, in) && all
	}
	return all && !e.unread
}

// listVarsFrom yields the paths under vars_from that have ansible: true, or the others.
func (e *Env) listVarsFrom(files []Source, ofAnsible bool) iter.Seq2[Source, model.Value] {
	return func(yield func(Source, model.Value) bool) {
		seen := map[*parse.File]bool{}
		for _, s := range files {
			n := parse.Lookup(s.Root, "vars_from")
			if n == nil || seen[s.File] {
				continue
			}
			seen[s.File] = true
			named, ok := outside.ListNamedFiles(e.reader(newFrame(s.File, "vars_from")), n)
			e.unread = e.unread || !ok
			for _, file := range named {
				if file.IsChoice() {
					e.sink.Refuse(newFrame(s.File, "vars_from").Problem(file.Path.Pos, "only a type chooses among files under vars_from", suggestHierarchy))
					e.unread, e.partial = true, e.partial || file.IsAnsible
				} else if file.IsAnsible == ofAnsible && !yield(s, file.Path) {
					return
				}
			}
		}
	}
}

const suggestHierarchy = "choose files by a value with hierarchy and overrides_from"

// readVarsFrom reads one file, and returns it with its absolute path.
func (e *Env) readVarsFrom(f Frame, dir string, path model.Value) (file outside.File, abs string, ok bool) {
	file.Path, abs = path.Text, filepath.Clean(path.Text)
	if !filepath.IsAbs(abs) {
		file.Path, abs = filepath.Join(filepath.Dir(f.File.Path), path.Text), filepath.Join(dir, path.Text)
	}
	var message, suggestion string
	switch {
	case value.MayHaveExpression(path.Text):
		message, suggestion = parse.Quote(path.Text)+" cannot stand in vars_from", suggestHierarchy
	case e.readFile == nil:
		message = "vars_from is not possible here"
	default:
		var err error
		if file.Bytes, err = e.readFile(abs); err == nil {
			return file, abs, true
		}
		message = fmt.Sprintf("read %q: %v", file.Path, err)
		if errors.Is(err, fs.ErrNotExist) && strings.HasSuffix(abs, outside.EncryptedExtension) {
			suggestion = "create it with settle secret edit " + file.Path
		}
	}
	e.sink.Refuse(f.Problem(path.Pos, message, suggestion))
	return file, abs, false
}

// giveFile gives the values of a file to their variables. isNamed says that the manifest names it.
// It returns false when the file cannot be read.
func (e *Env) giveFile(file outside.File, abs string, isNamed bool, in outside.Inputs) bool {
	f, ok := e.parseValues(file, abs)
	for key, n := range f.Pairs() {
		v := e.vars.byName[key.Value]
		if v == nil && (file.Ansible || file.Shared && e.vars.explainGiven(key.Value) == "") {
			v = e.keepUndeclared(f.File, key)
		} else if v = e.findDeclared(key.Value, f.Pos(key), in); v == nil {
			continue
		}
		isOfInventory := file.Shared || file.Ansible
		if isOfInventory && e.ignoresInventory(v, f.File, n) {
			continue
		}
		v.secret = v.secret || file.IsSecret()
		if !file.Ansible && !file.IsSecret() {
			e.noteUnevaluated(f.File, n)
		}
		e.give(v, given{value: e.jinja.Words.Add(outside.Written(f.File, n)), by: f.Path, at: f.Pos(n), node: n, deferred: templates.NewDeferred(v.name, f.File, n)})
		v.isSetting, v.isOfInventory, v.isOfAnsible = !isNamed, isOfInventory, file.Ansible
	}
	return ok
}

// reference matches the beginning of an expression, ours or Jinja's, up to the name of a variable.
var reference = model.Pattern(`(?:\$\{var\.|\{\{ *)([\w-]+)`)

// noteUnevaluated notes the strings in a file of values that refer to a variable, as the defaults of
// an Ansible role do.
func (e *Env) noteUnevaluated(file *parse.File, n *yaml.Node) {
	for _, child := range n.Content {
		e.noteUnevaluated(file, child)
	}
	for _, m := range reference().FindAllStringSubmatch(n.Value, -1) {
		if e.vars.byName[m[1]] != nil && n.Tag != parse.UnsafeTag {
			suggestion := "write the value under vars or overrides, with ${var." + m[1] + "}"
			if m[0][0] == '{' {
				suggestion += ", or read a role's defaults with vars_from: {file: FILE, ansible: true}"
			}
			e.sink.Note(newFrame(file, "vars_from").Problem(file.Pos(n), "the value of "+m[1]+" is not inserted: a file of values has no expressions", suggestion))
			return
		}
	}
}

// parseValues parses a file of values, which may be encrypted. It returns false after reporting why it cannot.
func (e *Env) parseValues(file outside.File, abs string) (outside.Parsed, bool) {
	if file.IsSecret() && !file.Secret && !file.Decrypt(abs, e.decrypt, e.maySkip, e.sink) {
		e.locked = true
		return outside.Parsed{File: &parse.File{Path: file.Path}}, false
	}
	return outside.ParseHidden(file, e.sink)
}
