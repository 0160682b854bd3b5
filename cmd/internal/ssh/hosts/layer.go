package hosts

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Variable is a variable in a file of hosts, or in a file of values that belongs to one.
type Variable struct {
	Name string
	Pos  model.Pos
	key  *yaml.Node
	node *yaml.Node
}

// Layer is the variables that one place gives to a host or a group. Hosts share their layers.
type Layer struct {
	Path      string
	IsAnsible bool // its values may hold {{ … }}
	IsFile    bool // it is all of the file Path

	once      sync.Once
	variables []Variable
	byName    map[string]*Variable
	text      []byte // of a file
	err       error  // why a file cannot be read
}

// IsEncrypted reports whether the layer is a file that settle decrypts.
func (l *Layer) IsEncrypted() bool { return l.IsFile && strings.HasSuffix(l.Path, ".age") }

// IsVault reports whether the layer is a file that ansible-vault has encrypted.
func (l *Layer) IsVault() bool { return bytes.HasPrefix(l.load().text, []byte("$ANSIBLE_VAULT;")) }

// Variables returns the variables of a layer. An encrypted or damaged file has none.
func (l *Layer) Variables() []Variable { return l.load().variables }

// Has reports whether a layer sets a variable.
func (l *Layer) Has(name string) bool { return l.find(name) != nil }

func (l *Layer) find(name string) *Variable { return l.load().byName[name] }

// load reads a file when a host first needs it.
func (l *Layer) load() *Layer {
	l.once.Do(func() {
		if l.IsFile && l.err == nil {
			l.read()
		}
		l.byName = make(map[string]*Variable, len(l.variables))
		for i := range l.variables {
			l.byName[l.variables[i].Name] = &l.variables[i]
		}
	})
	return l
}

func (l *Layer) read() {
	info, err := os.Stat(l.Path)
	if err == nil && info.Mode().IsRegular() { // a pipe can be read once, and that is for the host itself
		l.text, err = os.ReadFile(l.Path)
	}
	switch {
	case err != nil:
		l.err = refuse(model.Pos{File: l.Path}, model.WithoutPath(err).Error(), "")
	case !l.IsEncrypted() && !bytes.HasPrefix(l.text, []byte("$ANSIBLE_VAULT;")):
		l.variables, l.err = ListVariables(l.Path, l.text)
	}
}

// ListVariables returns the variables in a file of values. As in Ansible, it may have tags and repeat a key.
func ListVariables(path string, data []byte) (found []Variable, err error) {
	sink := entry.NewSink(path)
	f := parse.Values(path, parse.FromJSON(data), sink)
	if sink.Count() > 0 {
		return nil, sink.Problems()
	}
	if f.Root == nil {
		return nil, nil
	}
	if _, isSafe := f.Check(parse.Counts{}, sink); !isSafe {
		return nil, sink.Problems()
	}
	if f.Root.Kind != yaml.MappingNode {
		return nil, refuse(f.Pos(f.Root), "a file of values is a map", "write NAME: VALUE")
	}
	return listPairs(f, f.Root), nil
}

func listPairs(f *parse.File, n *yaml.Node) (found []Variable) {
	for key, under := range parse.Pairs(n) {
		found = append(found, Variable{key.Value, f.Pos(key), key, under})
	}
	return found
}

// set takes a variable of an Ansible inventory.
func (n *node) set(v Variable) error {
	if n.isGroup && v.Name == "ansible_group_priority" {
		var err error
		if n.priority, err = strconv.Atoi(v.node.Value); err != nil {
			return refuse(v.Pos, "ansible_group_priority is not a number", "write one such as 10")
		}
		return nil
	}
	if n.vars == nil {
		n.vars = &Layer{Path: v.Pos.File, IsAnsible: true}
	}
	n.vars.variables = append(n.vars.variables, v)
	return nil
}

// namedLayer returns the user and the port in the name of a host as variables of that host, which
// they are for Ansible.
func (n *node) namedLayer(isAnsible bool) []*Layer {
	if !isAnsible || n.named.User+n.named.Port == "" {
		return nil
	}
	l := &Layer{Path: n.pos.File, IsAnsible: true}
	if n.named.User != "" {
		l.variables = append(l.variables, newVariable(n.pos, "ansible_user", quoted(n.named.User)))
	}
	if n.named.Port != "" {
		l.variables = append(l.variables, newVariable(n.pos, "ansible_port", word(n.named.Port)))
	}
	return []*Layer{l}
}

// varsDir is the group_vars and the host_vars of one directory.
type varsDir struct{ groups, hosts *varsFiles }

// varsFiles is one of these directories.
type varsFiles struct {
	dir    string
	names  map[string]bool     // of its entries
	layers map[string][]*Layer // by the name of a host or a group
}

// openVarsDirs returns the directories of values in the order of their precedence: those of the
// inventories, and then that of the manifest, as of a playbook.
func (b *builder) openVarsDirs() (dirs []varsDir) {
	if !b.found.IsAnsible {
		return nil
	}
	for _, dir := range b.found.options.VarsDirs {
		dirs = append(dirs, varsDir{openVarsFiles(filepath.Join(dir, "group_vars")), openVarsFiles(filepath.Join(dir, "host_vars"))})
	}
	return dirs
}

func openVarsFiles(dir string) *varsFiles {
	v := &varsFiles{dir: dir, names: map[string]bool{}, layers: map[string][]*Layer{}}
	entries, err := os.ReadDir(dir)
	if os.IsPermission(err) {
		v.layers[""] = []*Layer{unreadable(dir, err)}
	}
	for _, e := range entries {
		v.names[e.Name()] = true
	}
	return v
}

func unreadable(dir string, err error) *Layer {
	return &Layer{Path: dir, IsAnsible: true, IsFile: true, err: refuse(model.Pos{File: dir}, fmt.Sprint(model.WithoutPath(err)), "")}
}

var varsExtensions = []string{"", ".yml", ".yaml", ".json"}

// find returns the files of a host or a group: the first that Ansible finds, and one that settle decrypts.
func (v *varsFiles) find(name string) []*Layer {
	if len(v.names) == 0 {
		return v.layers[""]
	}
	if known, ok := v.layers[name]; ok {
		return known
	}
	var found []*Layer
	for _, suffix := range []string{"", ".age"} {
		if at := slices.IndexFunc(varsExtensions, func(ext string) bool { return v.names[name+ext+suffix] }); at >= 0 {
			found = append(found, listLayers(filepath.Join(v.dir, name+varsExtensions[at]+suffix))...)
		}
	}
	v.layers[name] = found
	return found
}

// listLayers returns a file, or the files below a directory that Ansible reads.
func listLayers(path string) (found []*Layer) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []*Layer{{Path: path, IsAnsible: true, IsFile: true}}
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return []*Layer{unreadable(path, err)}
	}
	for _, e := range entries {
		name := e.Name()
		info, err := os.Stat(filepath.Join(path, name))
		ext := filepath.Ext(strings.TrimSuffix(name, ".age"))
		if err == nil && name[0] != '.' && !strings.HasSuffix(name, "~") && (ext == "" || !info.IsDir() && slices.Contains(varsExtensions, ext)) {
			found = append(found, listLayers(filepath.Join(path, name))...)
		}
	}
	return found
}
