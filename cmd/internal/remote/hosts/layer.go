package hosts

import (
	"os"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Variable is a variable in a file of hosts, or in a file of values that belongs to one.
type Variable struct {
	Name string
	Pos  model.Pos
	key  *yaml.Node
	node *yaml.Node

	isSecret bool // it stands in a vault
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

	vault   *vault.Passwords // may be nil
	isVault bool
	locked  error // why the vault stays closed
}

// IsEncrypted reports whether the layer is a file that settle decrypts.
func (l *Layer) IsEncrypted() bool { return l.IsFile && strings.HasSuffix(l.Path, ".age") }

// Variables returns the variables of a layer. A damaged file, an .age file and a vault that stays closed have none.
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
		l.text, err = bounded.ReadFile(l.Path, bounded.Text)
	}
	switch {
	case err != nil:
		l.err = refuse(model.Pos{File: l.Path}, model.WithoutPath(err).Error(), "")
	case l.IsAnsible && outside.IsOfOtherTool(l.text) && l.isReplaced():
	case l.IsEncrypted():
	case vault.Is(l.text):
		l.openVault()
	default:
		l.variables, l.err = ListVariables(l.Path, l.text)
		for i := 0; l.IsAnsible && i < len(l.variables); i++ { // JSON has no tags
			restoreTags(l.variables[i].node)
		}
	}
}

// isReplaced reports whether the file has an .age file beside it.
func (l *Layer) isReplaced() bool {
	_, err := os.Stat(l.Path + outside.EncryptedExtension)
	return err == nil
}

// PreferAge returns FILE.age if it lies beside a file of values that another tool has encrypted, and otherwise that file.
func PreferAge(path string) string {
	l := &Layer{Path: path, IsFile: true}
	if l.isReplaced() && outside.IsOfOtherTool(l.load().text) {
		return path + outside.EncryptedExtension
	}
	return path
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
		found = append(found, Variable{Name: key.Value, Pos: f.Pos(key), key: key, node: under})
	}
	return found
}
