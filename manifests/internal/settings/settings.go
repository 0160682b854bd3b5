// Package settings finds the values from outside that a text depends on: see model.Manifest.Settings.
// It reads names and evaluates nothing, so it also finds those in a branch that is not taken.
package settings

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Scope is a part of a manifest in which a name has one meaning.
type Scope interface {
	comparable
	IsClosed() bool // it is that of a type or an instance
}

// Finder searches the texts of one manifest.
type Finder[S Scope] struct {
	Follow func(s S, root, name string) []string // returns the settings of a value, sorted
	Sink   *entry.Sink

	byText  map[scopedText[S]][]string
	matches map[string][][]string // of settingName, by the texts of types
}

type scopedText[S Scope] struct {
	scope S
	text  string
}

// settingName matches a variable, an environment variable or a fact in an expression or a condition.
var settingName = model.Pattern(`(?:^|[^.\w]|\braw\.)(var|env|host|inventory|output)(?:\??\.|\[["'])([\w-]+)`)

// AddNodes returns names with the settings of the expressions in nodes, which may be nil.
// It does not write to names.
func (f *Finder[S]) AddNodes(names []string, s S, nodes []*yaml.Node) []string {
	for _, n := range nodes {
		if n == nil || f.Sink.Count() > 0 {
			continue
		}
		n = parse.Target(n)
		if value.MayHaveExpression(n.Value) {
			names = f.AddText(names, s, n.Value)
		}
		names = f.AddNodes(names, s, n.Content)
	}
	return names
}

// AddText is AddNodes for the text of a condition.
func (f *Finder[S]) AddText(names []string, s S, text string) []string {
	if text == "" || f.Sink.Count() > 0 {
		return names
	}
	if s.IsClosed() { // each instance has the same texts, and meets them once
		matches, known := f.matches[text]
		if !known {
			matches = settingName().FindAllStringSubmatch(text, -1)
			f.matches = entry.Put(f.matches, text, matches)
		}
		for _, m := range matches {
			if m[1] != "var" || m[2] != "name" { // the instance has the settings of its name
				names = Unite(names, f.Follow(s, m[1], m[2]))
			}
		}
		return names
	}
	key := scopedText[S]{s, text}
	own, known := f.byText[key]
	if !known {
		for _, m := range settingName().FindAllStringSubmatch(text, -1) {
			own = Unite(own, f.Follow(s, m[1], m[2]))
		}
		f.byText = entry.Put(f.byText, key, own)
	}
	return Unite(names, own)
}

// Unite returns the union of two sorted lists, and writes to neither.
func Unite(a, b []string) []string {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
