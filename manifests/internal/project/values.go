package project

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/model/value"
)

var varsFrom = entry.Subject{Property: "vars_from"}

// SuggestHierarchy is the suggestion for a manifest that tries to select a `vars_from` file dynamically.
const SuggestHierarchy = "choose files by a value with hierarchy and overrides_from"

// ReadValues reads a `vars_from` file, whose path is relative to dir, and also returns its absolute path.
func (p *Files) ReadValues(by *parse.File, dir string, path model.Value) (file outside.File, abs string, ok bool) {
	file.Path, abs = path.Text, filepath.Clean(path.Text)
	if !filepath.IsAbs(abs) {
		file.Path, abs = by.Show(path.Text), filepath.Join(dir, path.Text)
	}
	var message, suggestion string
	switch {
	case value.HasExpression(path.Text):
		message, suggestion = parse.Quote(path.Text)+" cannot stand in vars_from", SuggestHierarchy
	case p.Read == nil:
		message = "vars_from is not possible here"
	default:
		var err error
		file.Bytes, err = p.Read(abs)
		if err == nil && outside.IsOfOtherTool(file.Bytes) {
			if data, err := p.Read(abs + outside.EncryptedExtension); err == nil {
				return outside.File{Path: file.Path + outside.EncryptedExtension, Bytes: data}, abs + outside.EncryptedExtension, true
			}
		}
		if err == nil {
			return file, abs, true
		}
		message = fmt.Sprintf("read %q: %v", file.Path, err)
		if errors.Is(err, fs.ErrNotExist) && strings.HasSuffix(abs, outside.EncryptedExtension) {
			suggestion = "create it with settle secret edit " + shelltext.Quote(file.Path)
		}
	}
	p.Sink.Refuse(varsFrom.Problem(path.Pos, message, suggestion))
	return file, abs, false
}

// reference matches ${var.NAME or {{ NAME, and captures the name.
var reference = model.Pattern(`(?:\$\{var\.|\{\{ *)([\w-]+)`)

// NoteUnevaluated adds a note for each string in a variable file that refers to a variable, as is common in Ansible role
// defaults. Such references are not evaluated.
func (p *Files) NoteUnevaluated(file *parse.File, n *yaml.Node, isDeclared func(variable string) bool) {
	for _, child := range n.Content {
		p.NoteUnevaluated(file, child, isDeclared)
	}
	for _, m := range reference().FindAllStringSubmatch(n.Value, -1) {
		if isDeclared(m[1]) && n.Tag != parse.UnsafeTag {
			suggestion := "write the value under vars or overrides, with ${var." + m[1] + "}"
			if m[0][0] == '{' {
				suggestion += ", or read a role's defaults with vars_from: {file: FILE, ansible: true}"
			}
			p.Sink.Note(varsFrom.Problem(file.Pos(n), "the value of "+m[1]+" is not inserted: a file of values has no expressions", suggestion))
			return
		}
	}
}
