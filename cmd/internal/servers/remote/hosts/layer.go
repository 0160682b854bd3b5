package hosts

import (
	"os"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/encrypted/vault"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// Variable is a variable defined in an inventory or in one of its variable files.
type Variable struct {
	Name string
	Pos  model.Pos
	key  *yaml.Node
	node *yaml.Node

	isSecret bool // defined in a vault file
}

// Layer is one source of variables for a host or group, such as a group_vars file. Hosts may share a Layer.
type Layer struct {
	Path      string
	IsAnsible bool // values may contain Jinja templates
	IsFile    bool // the layer is the whole file at Path

	once      sync.Once
	variables []Variable
	byName    map[string]*Variable
	text      []byte // file content, if IsFile
	err       error  // error from reading or parsing the file

	vault   *vault.Passwords // may be nil
	isVault bool
	locked  error // why the vault could not be decrypted
}

// IsEncrypted reports whether the layer is an age-encrypted file.
func (l *Layer) IsEncrypted() bool { return l.IsFile && strings.HasSuffix(l.Path, ".age") }

// Variables returns the layer's variables. It returns none for an invalid file, an .age file, or a vault that could not be
// decrypted.
func (l *Layer) Variables() []Variable { return l.load().variables }

// Has reports whether a layer sets a variable.
func (l *Layer) Has(name string) bool { return l.find(name) != nil }

func (l *Layer) find(name string) *Variable { return l.load().byName[name] }

// load reads the layer's file on first use.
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
	if err == nil && info.Mode().IsRegular() { // a pipe can be read only once, so leave it for the host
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
		for i := 0; l.IsAnsible && i < len(l.variables); i++ { // JSON files encode !vault and !unsafe as maps
			restoreTags(l.variables[i].node)
		}
	}
}

// isReplaced reports whether FILE.age exists next to the layer's file.
func (l *Layer) isReplaced() bool {
	_, err := os.Stat(l.Path + outside.EncryptedExtension)
	return err == nil
}

// PreferAge returns path+".age" if that file exists and path is encrypted with ansible-vault or sops. Otherwise it returns
// path.
func PreferAge(path string) string {
	l := &Layer{Path: path, IsFile: true}
	if l.isReplaced() && outside.IsOfOtherTool(l.load().text) {
		return path + outside.EncryptedExtension
	}
	return path
}

// ListVariables parses a variable file. As in Ansible, YAML tags and duplicate keys are allowed.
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
