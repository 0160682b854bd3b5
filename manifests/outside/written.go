package outside

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Written is PlainWithNull for a value that keeps its spelling.
func Written(f *parse.File, n *yaml.Node) any {
	return WrittenWith(f, n, func(*yaml.Node) (any, bool) { return nil, false })
}

// WrittenWith is Written in which replace may give the value of a scalar.
func WrittenWith(f *parse.File, n *yaml.Node, replace func(*yaml.Node) (v any, ok bool)) any {
	return writer{f, replace}.read(n, false)
}

type writer struct {
	file    *parse.File
	replace func(*yaml.Node) (any, bool)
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
		return WrittenMap(w.file, n, func(_, under *yaml.Node) any { return w.read(under, isUnsafe) })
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

// WrittenMap returns a map whose keys keep their spelling. read returns the value of a key.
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

// ReadSetting returns a string from the command line or the environment with a spelling. For a list, the items
// in brackets have theirs. Else isWord says that the string counts as written without quotes.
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
		n.Tag = "!!str" // null is text on the command line
	}
	for _, child := range n.Content {
		forgetPlaces(child)
	}
}
