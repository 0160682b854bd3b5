package outside

import (
	"cmp"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
)

// NamedFile is one entry of a `vars_from` list.
type NamedFile struct {
	Path      model.Value
	IsAnsible bool

	Fallbacks  []model.Value // tried in order if Path does not exist
	IsOptional bool          // it is no error if none of the files exists
}

// IsChoice reports whether the entry is optional or has fallback files.
func (f NamedFile) IsChoice() bool { return len(f.Fallbacks) > 0 || f.IsOptional }

// ListNamedFiles parses `vars_from`: a path, a map with `file`, `ansible` and `optional`, or a list of these. It returns
// false after reporting an error.
func ListNamedFiles(r shape.Reader, n *yaml.Node) (files []NamedFile, all bool) {
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		items = n.Content
	}
	all = true
	for _, item := range items {
		file, ok := readNamedFile(r, parse.Target(item))
		if all = all && ok; ok {
			files = append(files, file)
		}
	}
	return files, all
}

func readNamedFile(r shape.Reader, n *yaml.Node) (file NamedFile, ok bool) {
	if n.Kind != yaml.MappingNode {
		file.Path, ok = r.ReadLine(n)
		return file, ok
	}
	ok = true
	for key, under := range parse.Pairs(n) {
		valid := false
		switch key.Value {
		case "file":
			var read model.Value
			read, valid = r.Read(&model.Property{Kind: model.Lines}, under)
			if paths := read.Each(); valid && len(paths) > 0 {
				file.Path, file.Fallbacks = paths[0], paths[1:]
			}
		case "ansible":
			var read model.Value
			read, valid = r.ReadBool(under)
			file.IsAnsible = read.Bool
		case "optional":
			var read model.Value
			read, valid = r.ReadBool(under)
			file.IsOptional = read.Bool
		default:
			r.Refuse(r.File.Pos(key), "unknown key "+parse.Quote(key.Value), cmp.Or(entry.DidYouMean(spelling.Suggest(key.Value, []string{"file", "ansible", "optional"})), "an entry has file, ansible and optional"))
		}
		ok = ok && valid
	}
	if ok && file.Path.Text == "" {
		r.Refuse(r.File.Pos(n), "an entry without file", "write {file: defaults/main.yml, ansible: true}")
		ok = false
	}
	return file, ok
}
