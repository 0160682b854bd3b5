package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

// Joining holds the flags of `settle-fleet join`. Empty values leave the existing setting unchanged.
type Joining struct {
	Fleet, Machine, From string
	CA                   string // certificate authority file for From
	Releases             []string
	Labels               map[string]string
	NATS, Signers        bool // whether join writes nats.json and allowed_signers, respectively
}

// Joined is the result of Join.
type Joined struct {
	Text     []byte // the new file content; nil if unchanged
	Machine  string
	Warnings []string
}

// Join applies j to the configuration file at path, preserving other keys and comments. old is the file's current content,
// or nil.
func Join(path string, old []byte, j Joining) (*Joined, error) {
	if err := j.check(); err != nil {
		return nil, err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(old, &document); err != nil || len(document.Content) == 1 && document.Content[0].Kind != yaml.MappingNode {
		_, err := parse(path, old)
		return nil, err
	}
	if len(document.Content) == 0 {
		document = yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{{Kind: yaml.MappingNode}}}
	}
	j.apply(document.Content[0])
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(&document), encoder.Close()); err != nil {
		return nil, err
	}
	c, err := parse(path, text.Bytes())
	if err != nil {
		return nil, fmt.Errorf("join would write a configuration that the agent refuses:\n%w", err)
	}
	joined := &Joined{Text: text.Bytes(), Machine: c.Machine}
	before, err := parse(path, old)
	if err == nil && reflect.DeepEqual(before, c) {
		joined.Text = nil
	}
	joined.Warnings = j.warnings(cmp.Or(before, c), c)
	return joined, nil
}

func (j *Joining) check() error {
	var problems []error
	if j.Machine != "" {
		problems = append(problems, release.CheckMachine(j.Machine))
	}
	for _, name := range j.Releases {
		problems = append(problems, release.CheckName("--releases", name))
	}
	return errors.Join(problems...)
}

func (j *Joining) apply(root *yaml.Node) {
	first := len(root.Content) == 0
	set(root, "fleet", scalar(j.Fleet))
	if j.Machine != "" || first {
		set(root, "machine", scalar(cmp.Or(j.Machine, hostName())))
	}
	set(root, "releases", j.releases(find(root, "releases")))
	if j.From != "" {
		set(root, "from", scalar(j.From))
	}
	if j.CA != "" {
		set(root, "ca", scalar(j.CA))
	}
	if j.NATS && find(root, "nats") == nil && (first || j.From != "" || find(root, "from") == nil) {
		set(root, "nats", scalar("nats.json"))
	}
	if first || j.Signers {
		set(root, "allowed_signers", scalar("allowed_signers"))
	}
	if len(j.Labels) > 0 {
		labels := &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
		for _, key := range slices.Sorted(maps.Keys(j.Labels)) {
			set(labels, key, scalar(j.Labels[key]))
		}
		set(root, "labels", labels)
	}
}

// releases builds the `releases` list. A release that is already in old keeps its entry, including a custom source.
func (j *Joining) releases(old *yaml.Node) *yaml.Node {
	list := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	old = cmp.Or(old, &yaml.Node{})
	for _, name := range j.Releases {
		item := scalar(name)
		for _, known := range old.Content {
			if own := find(known, "name"); own != nil && own.Value == name {
				item = known
			}
		}
		list.Content = append(list.Content, item)
	}
	return list
}

// warnings returns warnings about flags that have no effect, and about the steps needed after the machine name or fleet
// changes.
func (j *Joining) warnings(before, c *Config) (all []string) {
	if written, _ := filepath.Abs(filepath.Join(filepath.Dir(c.Path), "nats.json")); j.NATS && c.NATS != written {
		all = append(all, fmt.Sprintf("%s does not use the server yet: set nats: nats.json there, and remove from:", c.Path))
	}
	if before.Machine != c.Machine {
		all = append(all, fmt.Sprintf("this machine was %s: use settle-fleet retire %[1]s, and remove that name from the server's permissions", before.Machine))
	}
	if before.Fleet != c.Fleet {
		all = append(all, fmt.Sprintf("this machine was in fleet %s, and refuses lower versions than it had there: stop the agent and remove %s", before.Fleet, c.State))
	}
	return all
}

func scalar(value string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value}
}

// find returns the value for key in a YAML mapping, or nil.
func find(mapping *yaml.Node, key string) *yaml.Node {
	for i := 0; mapping.Kind == yaml.MappingNode && i < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

func set(mapping *yaml.Node, key string, value *yaml.Node) {
	old := find(mapping, key)
	if old == nil {
		mapping.Content = append(mapping.Content, scalar(key), value)
		return
	}
	value.LineComment = old.LineComment
	*old = *value
}
