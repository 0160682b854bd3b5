package templates

import (
	"errors"
	"io/fs"
	"iter"
	"path/filepath"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/parse"
)

// search is the cache key for the path of an included template.
type search struct {
	dir, template, name string
}

// open opens an included template. It uses Ansible's search order.
func (r *rendering) open(name string) (*jinja.File, error) {
	if !filepath.IsLocal(name) {
		return nil, errors.New("the path leaves the directory")
	}
	key := search{r.Dir, r.Path.Text, name}
	if r.set.found[key] == "" {
		r.set.found = entry.Put(r.set.found, key, r.choose(name))
	}
	return r.read(r.set.found[key])
}

// choose returns the path of an included template. If none is found, the returned path does not exist.
func (r *rendering) choose(name string) (path string) {
	own := filepath.Dir(r.Path.Text)
	for _, dir := range append(listRoleDirs(own), "templates", ".", filepath.Join(own, "templates"), own) {
		path = filepath.Join(dir, name)
		abs, _ := Locate(r.File, r.Dir, path)
		if _, err := r.ReadFile(abs); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return path
}

// listRoleDirs returns the nearest "templates" directory at or above dir, and its parent, which is the role's folder.
func listRoleDirs(dir string) []string {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if filepath.Base(dir) == "templates" {
			return []string{dir, filepath.Dir(dir)}
		}
	}
	return nil
}

// NamedIn yields the key and the path of each `template` and `jinja` property below n.
func NamedIn(n *yaml.Node) iter.Seq2[string, string] {
	return func(yield func(property, path string) bool) {
		var visit func(n *yaml.Node) bool
		visit = func(n *yaml.Node) bool {
			n = parse.Target(n)
			for i, child := range n.Content {
				if n.Kind == yaml.MappingNode && i%2 == 1 && (n.Content[i-1].Value == "template" || n.Content[i-1].Value == "jinja") && parse.Target(child).Kind == yaml.ScalarNode && !yield(n.Content[i-1].Value, parse.Target(child).Value) {
					return false
				}
				if !visit(child) {
					return false
				}
			}
			return true
		}
		visit(n)
	}
}
