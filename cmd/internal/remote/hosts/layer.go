package hosts

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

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
		l.text, err = os.ReadFile(l.Path)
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

// Withhold returns a decrypted file of values without its comments, and with the values of only some variables.
// The others keep their names, so that the host reports the same mistakes, and reading one of them is an error.
// The entries of maps whose keys are foreign get the text outside.Withheld.
func Withhold(text []byte, isKept map[string]bool, isForeign func(key string) bool) ([]byte, error) {
	variables, err := ListVariables("", text)
	if err != nil { // it may quote a secret
		return nil, errors.New("the decrypted text is not a valid map of values")
	}
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, v := range variables {
		n := v.node
		if !isKept[v.Name] && !parse.IsNull(n) {
			n = &yaml.Node{Kind: yaml.ScalarNode, Tag: parse.VaultTag, Style: yaml.TaggedStyle, Value: outside.Withheld}
		}
		m.Content = append(m.Content, v.key, withholdEntries(n, isForeign))
	}
	return cutOut(m), nil
}

// withholdEntries returns a copy, because aliases share their node.
func withholdEntries(n *yaml.Node, isForeign func(key string) bool) *yaml.Node {
	own := *parse.Target(n)
	own.Content = slices.Clone(own.Content)
	for i, child := range own.Content {
		if own.Kind == yaml.MappingNode && i%2 == 1 && isForeign(own.Content[i-1].Value) {
			child = &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Style: yaml.DoubleQuotedStyle, Value: outside.Withheld}
		}
		own.Content[i] = withholdEntries(child, isForeign)
	}
	return &own
}

func listPairs(f *parse.File, n *yaml.Node) (found []Variable) {
	for key, under := range parse.Pairs(n) {
		found = append(found, Variable{Name: key.Value, Pos: f.Pos(key), key: key, node: under})
	}
	return found
}
