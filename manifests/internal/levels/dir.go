package levels

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Dir is an `overrides_from` directory, which has one variable file per hierarchy level.
type Dir struct {
	shape.Reader // reports errors under `overrides_from`
	Hierarchy    *Hierarchy
	ReadFile     func(path string) ([]byte, error)  // may be nil
	List         func(dir string) ([]string, error) // may be nil
	VarsFrom     map[string]model.Pos               // the files that `vars_from` reads, by their paths as shown in messages

	at   model.Pos
	path string          // absolute
	show string          // the path as shown in messages
	read map[string]bool // the files that were read
}

// Open reads the directory's path from n, and resolves it against base. It returns false after reporting an error.
func (d *Dir) Open(n *yaml.Node, base string) bool {
	v, ok := d.ReadLine(n)
	if d.at = d.File.Pos(n); ok && value.HasExpression(v.Text) {
		d.Refuse(d.at, parse.Quote(v.Text)+" cannot stand in overrides_from", "put the expression into the hierarchy: its levels are the names of the files")
		return false
	}
	d.path, d.show, d.read = v.Text, v.Text, map[string]bool{}
	if !filepath.IsAbs(v.Text) {
		d.path, d.show = filepath.Join(base, v.Text), filepath.Join(filepath.Dir(d.File.Path), v.Text)
	}
	return ok
}

// ReadLevel yields a level's files, LEVEL.yaml and LEVEL.yaml.age, with their absolute paths. n is the level's entry in
// `hierarchy`.
func (d *Dir) ReadLevel(level string, n *yaml.Node) iter.Seq2[outside.File, string] {
	return func(yield func(outside.File, string) bool) {
		plain := filepath.FromSlash(level) + ".yaml"
		switch {
		case d.ReadFile == nil:
			d.Refuse(d.at, "overrides_from is not possible here", "")
			return
		case !filepath.IsLocal(plain) || strings.Contains(level, ".."):
			message := fmt.Sprintf("the level %s names no file below %s", parse.Quote(level), d.show)
			d.Sink.Refuse(entry.Subject{Property: "hierarchy"}.Problem(d.Hierarchy.File.Pos(n), message, "a level is the name of a file in that directory"))
			return
		}
		for _, name := range []string{plain, plain + outside.EncryptedExtension} {
			file, ok := d.readFile(name)
			if ok && name == plain && outside.IsOfOtherTool(file.Bytes) {
				_, isReplaced := d.readFile(plain + outside.EncryptedExtension)
				ok = !isReplaced
			}
			if ok && !yield(file, filepath.Join(d.path, name)) {
				return
			}
		}
	}
}

// readFile reads a file in the directory. It returns false if the file is missing or unreadable, and reports only the
// latter.
func (d *Dir) readFile(name string) (outside.File, bool) {
	data, err := d.ReadFile(filepath.Join(d.path, name))
	if d.read[name] = !errors.Is(err, fs.ErrNotExist); d.read[name] && err != nil {
		d.Refuse(d.at, fmt.Sprintf("read %q: %v", filepath.Join(d.show, name), err), "")
	}
	return outside.File{Path: filepath.Join(d.show, name), Bytes: data}, err == nil
}

// Check calls check for the files of the levels that this host does not use, so that errors show up before another host
// needs the file. It also rejects a missing directory, since a misspelled path would silently provide no overrides.
func (d *Dir) Check(check func(file outside.File, abs, level string)) {
	if d.ReadFile == nil {
		return
	}
	if _, err := d.ReadFile(d.path); errors.Is(err, fs.ErrNotExist) {
		d.Refuse(d.at, "there is no directory "+parse.Quote(d.show), "name a directory with a file for each level")
		return
	}
	if d.List == nil {
		return
	}
	names, err := d.List(d.path)
	if err != nil {
		d.Refuse(d.at, fmt.Sprintf("read %q: %v", d.show, model.WithoutPath(err)), "name a directory with a file for each level")
	}
	for _, name := range names {
		d.noteOtherFormat(name, names)
		if !d.read[name] && !strings.HasPrefix(filepath.Base(name), ".") { // editors create hidden symlinks as lock files
			d.checkFile(name, check)
		}
	}
}

// checkFile checks one file that is not among this host's levels.
func (d *Dir) checkFile(name string, check func(file outside.File, abs, level string)) {
	shown := parse.Quote(filepath.Join(d.show, name))
	plain, isEncrypted := strings.CutSuffix(name, outside.EncryptedExtension)
	ext, exists := filepath.Ext(plain), true
	if isEncrypted && ext != ".yaml" && ext != ".yml" { // the name lacks .yaml before .age
		ext = ""
	}
	switch level := strings.TrimSuffix(plain, ext); {
	case d.Hierarchy.hasDirectory(name), isEncrypted && ext == ".yaml" && d.Hierarchy.mayHold(level): // a symlinked directory or another host's secrets: must only exist
		_, err := d.ReadFile(filepath.Join(d.path, name))
		exists = !errors.Is(err, fs.ErrNotExist)
	case ext == ".yaml" && d.Hierarchy.mayHold(level):
		if file, ok := d.readFile(name); ok && !file.IsSecret() {
			check(file, filepath.Join(d.path, name), level)
		}
		exists = d.read[name]
	case ext == ".yaml" || ext == ".yml" || isEncrypted:
		d.checkName(filepath.Join(d.show, name), level, name[len(plain):])
	}
	if !exists {
		d.Refuse(d.at, shown+" is a link to nothing", "repair or remove it")
	}
}

// noteOtherFormat adds a note for LEVEL.env, LEVEL.json and .env.LEVEL. --var-file reads these formats, but a level does
// not. If LEVEL.yaml exists too, the file probably has another purpose.
func (d *Dir) noteOtherFormat(name string, all []string) {
	folder, base := filepath.Split(name)
	level, isDotenv := strings.CutPrefix(base, ".env.")
	if ext := filepath.Ext(base); ext == ".env" || ext == ".json" {
		level = strings.TrimSuffix(base, ext)
	} else if !isDotenv {
		return
	}
	level, path := folder+level, filepath.Join(d.show, name)
	if _, isRead := d.VarsFrom[path]; isRead || level == folder || slices.Contains(all, level+".yaml") {
		return
	}
	if d.Hierarchy.mayHold(level) && !d.Hierarchy.isOutsideEnums(level) {
		d.Sink.Note(d.Problem(d.at, parse.Quote(path)+" is not read", "write its values as YAML in "+filepath.Join(d.show, level)+".yaml, or move it to another directory"))
	}
}

// checkName refuses a file that has the name of a level, but is ignored because of its extension. If the name only resembles a
// level, it adds a warning. A file that `vars_from` reads needs no level.
func (d *Dir) checkName(path, level, suffix string) {
	if _, isRead := d.VarsFrom[path]; isRead {
		return
	}
	message := parse.Quote(path) + " is not read"
	if d.Hierarchy.mayHold(level) {
		d.Refuse(d.at, message, "name it "+level+".yaml"+suffix+", or move it to another directory")
	} else if meant := d.Hierarchy.suggestLevel(level); meant != "" {
		d.Sink.Warn(d.Problem(d.at, message, "name it "+meant+".yaml"+suffix))
	}
}
