package hosts

import (
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// FromNames returns the hosts that a flag lists. Every error is a *NameError or model.Problems.
func FromNames(flag string, names []string) (*Inventory, error) {
	b := newBuilder()
	for _, name := range names {
		if _, err := b.addHosts(model.Pos{File: flag}, strings.TrimSpace(name), nil); err != nil {
			return nil, err
		}
	}
	return b.finish()
}

// Read returns the hosts in a file of any format. Every error is a *NameError or model.Problems.
func Read(path string, data []byte) (*Inventory, error) {
	b := newBuilder()
	sink := entry.NewSink(path)
	f := parse.Parse(path, parse.FromJSON(data), sink) // it decodes the text of the other formats too
	var err error
	switch {
	case f.Text.All != "" && !isYAML(f):
		err = b.readINI(path, f.Text.All)
	case sink.Count() > 0:
		err = sink.Problems()
	case f.Root != nil:
		err = b.readYAML(f, sink)
	}
	if err == nil && len(b.hosts) == 0 {
		err = refuse(model.Pos{File: path}, "the file names no host", "write one on each line")
	}
	if err != nil {
		return nil, err
	}
	return b.finish()
}

// ListVariables returns the variables in a file of Ansible's group_vars or host_vars, and
// none for a file that is damaged or encrypted.
func ListVariables(path string, data []byte) (found []Variable) {
	f := parse.Parse(path, parse.FromJSON(data), entry.NewSink(path))
	if f.Root == nil || f.Root.Kind != yaml.MappingNode {
		return nil
	}
	for key := range slices.Chunk(f.Root.Content, 2) {
		found = append(found, Variable{key[0].Value, f.Pos(key[0])})
	}
	return found
}

var yamlStart = model.Pattern(`^(---|\{|- |[\w.-]+:(\s|$))`)

// isYAML goes by the name of a file, and else by its first line.
func isYAML(f *parse.File) bool {
	if slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(f.Path)) {
		return f.Root == nil || f.Root.Kind != yaml.ScalarNode // names on lines of their own are one scalar
	}
	for line := range strings.Lines(f.Text.All) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			return yamlStart().MatchString(line)
		}
	}
	return false
}

func (b *builder) readYAML(f *parse.File, sink *entry.Sink) error {
	_, isSafe := f.Check(parse.Counts{}, sink)
	r := yamlReader{b, f}
	b.isAnsible = isSafe && isAnsible(f.Root)
	switch {
	case b.isAnsible: // its variables may have tags, such as !vault
		return r.readAnsibleGroups(f.Root, nil)
	case sink.Count() > 0:
		return sink.Problems()
	case f.Root.Kind == yaml.SequenceNode:
		return r.readHosts(f.Root, nil)
	}
	return r.readOwn(f.Root)
}

// isAnsible reports whether the keys at the top are groups. Those of settle's file are fixed.
func isAnsible(root *yaml.Node) bool {
	if parse.Lookup(root, "hosts") != nil || parse.Lookup(root, "groups") != nil {
		return false
	}
	for key, group := range parse.Pairs(root) {
		if key.Value == "plugin" || parse.Lookup(group, "hosts") != nil || parse.Lookup(group, "children") != nil {
			return true
		}
	}
	return false
}
