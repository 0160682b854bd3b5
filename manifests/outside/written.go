package outside

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Written converts a YAML node to a value like PlainWithNull, but records how each string was written (see value.Spelled),
// which decides its type in Jinja.
func Written(f *parse.File, n *yaml.Node) any {
	return WrittenWith(f, n, func(*yaml.Node) (any, bool) { return nil, false })
}

// WrittenWith is like Written, but uses the result of replace for each scalar for which replace returns true.
func WrittenWith(f *parse.File, n *yaml.Node, replace func(*yaml.Node) (v any, ok bool)) any {
	return writer{file: f, replace: replace}.read(n, false)
}

// WrittenAt is like WrittenWith for the value of the named variable. replace also gets the scalar's path, as in Entry,
// which is valid only during the call.
func WrittenAt(f *parse.File, name string, n *yaml.Node, replace func(n *yaml.Node, path []string) (any, bool)) any {
	path := []string{name}
	return writer{f, func(n *yaml.Node) (any, bool) { return replace(n, path) }, &path}.read(n, false)
}

type writer struct {
	file    *parse.File
	replace func(*yaml.Node) (any, bool)
	path    *[]string // of the node being read; nil except in WrittenAt
}

func (w writer) read(n *yaml.Node, isUnsafe bool) any {
	n = parse.Target(n)
	isUnsafe = isUnsafe || n.Tag == parse.UnsafeTag
	switch {
	case n.Kind == yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, child := range n.Content {
			list[i] = w.read(child, isUnsafe)
		}
		return list
	case n.Kind == yaml.MappingNode:
		return WrittenMap(w.file, n, func(key, under *yaml.Node) any { return w.readUnder(key, under, isUnsafe) })
	case parse.IsNull(n):
		return value.Null{}
	case (isUnsafe || w.file.IsAnsible) && strings.Contains(n.Value, "{"):
		if v, ok := w.replaceUnless(isUnsafe, n); ok {
			return v
		}
		return value.Spelled{Text: n.Value, How: value.Unsafe}
	}
	if v, ok := w.replaceUnless(isUnsafe, n); ok {
		return v
	}
	return readScalar(w.file, n)
}

func (w writer) readUnder(key, n *yaml.Node, isUnsafe bool) any {
	if w.path != nil {
		outer := len(*w.path)
		*w.path = append(*w.path, key.Value)
		defer func() { *w.path = (*w.path)[:outer] }()
	}
	return w.read(n, isUnsafe)
}

func (w writer) replaceUnless(isUnsafe bool, n *yaml.Node) (any, bool) {
	if isUnsafe {
		return nil, false
	}
	return w.replace(n)
}

func readScalar(f *parse.File, n *yaml.Node) any {
	if n.Style != 0 {
		return n.Value
	}
	v := value.ParseWord(n.Value)
	if _, isString := v.(string); isString && value.MayBeTyped(n.Value) {
		return spell(f, n)
	}
	return v
}

func spell(f *parse.File, n *yaml.Node) value.Spelled {
	if f.IsAnsible {
		return value.Spelled{Text: n.Value, How: value.Ansible, Pos: f.Pos(n)}
	}
	return value.Spelled{Text: n.Value, Pos: f.Pos(n)}
}

// WrittenMap converts a YAML map, and records how its keys were written. It calls read to convert each value.
func WrittenMap(f *parse.File, n *yaml.Node, read func(key, under *yaml.Node) any) value.Map {
	m, ranks := make(value.Map, 0, len(n.Content)/2), parse.RankMerged(n)
	for key, under := range parse.Pairs(n) {
		e := value.Entry{Key: key.Value, Value: read(key, under)}
		if rank := ranks[key.Value]; key.Style == 0 && value.MayBeTyped(key.Value) {
			e.Written = &value.Key{Word: new(spell(f, key)), Rank: rank}
		} else if rank != 0 {
			e.Written = &value.Key{Rank: rank}
		}
		m = append(m, e)
	}
	return m
}

// ReadSetting converts a string from the command line or the environment to a value. If isList is set, "[a, b]" is parsed
// as a YAML list. If isWord is set, the string is treated as unquoted YAML, so Jinja may read it as a boolean or a number.
func ReadSetting(text string, at model.Pos, isList, isWord bool) any {
	if isList && strings.HasPrefix(strings.TrimSpace(text), "[") {
		if list, ok := parse.ParseList(text); ok {
			forgetPlaces(list)
			return Written(&parse.File{Path: at.File}, list)
		}
	}
	if isWord && value.MayBeTyped(text) {
		return value.Spelled{Text: text, Pos: at}
	}
	return text
}

func forgetPlaces(n *yaml.Node) {
	if n.Line, n.Column = 0, 0; parse.IsNull(n) {
		n.Tag = "!!str" // on the command line, null is a plain string
	}
	for _, child := range n.Content {
		forgetPlaces(child)
	}
}
