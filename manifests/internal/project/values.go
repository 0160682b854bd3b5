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
	"github.com/settle-cm/settle/model/value"
)

var varsFrom = entry.Subject{Property: "vars_from"}

// SuggestHierarchy is the advice for a manifest that chooses a file under vars_from.
const SuggestHierarchy = "choose files by a value with hierarchy and overrides_from"

// ReadValues reads a file under the vars_from of a file in dir, and returns it with its absolute path.
func (p *Files) ReadValues(by *parse.File, dir string, path model.Value) (file outside.File, abs string, ok bool) {
	file.Path, abs = path.Text, filepath.Clean(path.Text)
	if !filepath.IsAbs(abs) {
		file.Path, abs = by.Show(path.Text), filepath.Join(dir, path.Text)
	}
	var message, suggestion string
	switch {
	case value.MayHaveExpression(path.Text):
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
			suggestion = "create it with settle secret edit " + file.Path
		}
	}
	p.Sink.Refuse(varsFrom.Problem(path.Pos, message, suggestion))
	return file, abs, false
}

// reference matches the beginning of an expression, ours or Jinja's, up to the name of a variable.
var reference = model.Pattern(`(?:\$\{var\.|\{\{ *)([\w-]+)`)

// NoteUnevaluated notes the strings in a file of values that refer to a variable, as the defaults of
// an Ansible role do.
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
