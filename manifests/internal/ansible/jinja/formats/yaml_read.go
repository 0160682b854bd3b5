package formats

import (
	"errors"
	"io"
	"strings"

	"gopkg.in/yaml.v3"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// ReadYAML parses a YAML document.
func ReadYAML(text string) py.Value {
	var document yaml.Node
	d := yaml.NewDecoder(strings.NewReader(text))
	switch err := d.Decode(&document); {
	case errors.Is(err, io.EOF):
		return py.None{}
	case err != nil:
		panic(py.Errorf("read %v", err))
	case !errors.Is(d.Decode(new(yaml.Node)), io.EOF):
		panic(py.Errorf("want one YAML document, got more"))
	}
	return readYAML(document.Content[0])
}

func readYAML(n *yaml.Node) py.Value {
	switch {
	case n.Kind == yaml.AliasNode || n.Style&yaml.TaggedStyle != 0:
		panic(py.Errorf("aliases and tags of YAML are not supported"))
	case n.Kind == yaml.SequenceNode:
		list := py.NewList()
		for _, child := range n.Content {
			list.Items = append(list.Items, readYAML(child))
		}
		return list
	case n.Kind == yaml.MappingNode:
		d := &py.Dict{}
		for i := 0; i < len(n.Content); i += 2 {
			d.Set(readYAML(n.Content[i]), readYAML(n.Content[i+1]))
		}
		return d
	}
	if n.Style != 0 {
		return py.Str(n.Value)
	}
	return supported(ReadWord(n.Value), n.Value)
}
