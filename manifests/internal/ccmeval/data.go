package ccmeval

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// native returns the value of a node of data, with the values of its expressions.
// What is missing is empty there.
func (e *Evaluator) native(f Place, n *yaml.Node) any {
	switch n = parse.Target(n); {
	case !e.Sink.Spend(f.File.Pos(n), budget.Properties, 1):
		return map[string]any{} // callers accept a map at every place
	case n.Kind == yaml.SequenceNode:
		list := make([]any, 0, len(n.Content))
		for _, child := range n.Content {
			list = append(list, e.native(f, child))
		}
		return list
	case n.Kind == yaml.MappingNode:
		m := map[string]any{}
		for key, under := range parse.Pairs(n) {
			m[key.Value] = e.native(f, under)
		}
		return m
	case parse.IsNull(n):
		return nil
	case ccm.Has(n.Value):
		v, _ := e.nativeText(f, n)
		return v
	case n.Style == 0:
		return nativeScalar(n)
	}
	return n.Value
}

// nativeText returns the value of a text with expressions, and whether any of them
// led to something.
func (e *Evaluator) nativeText(f Place, n *yaml.Node) (v any, matched bool) {
	if !e.Loader.AdmitText(f.File.Pos(n), n.Value) {
		return "", false
	}
	parts, problems := Split(n.Value)
	for _, p := range problems {
		e.refuse(f, n, p.Message, p.Suggestion)
	}
	var b strings.Builder
	for _, p := range parts {
		if p.Expr == nil {
			b.WriteString(p.Text)
			continue
		}
		var v any
		ok := false
		if p.Expr.Root == Root {
			v, ok = e.evaluate(f, n, p.Expr.Path[0], true, func(m model.Advice) { e.refuse(f, n, p.Text+": "+m.Message, m.Suggestion) })
		} else {
			v, ok = e.Loader.Lookup(f, n, p.Expr)
			v = value.ToNative(v)
		}
		if !ok {
			return "", false
		}
		matched = matched || v != nil && v != ""
		if strings.TrimSpace(n.Value) == p.Text {
			return v, matched
		}
		b.WriteString(textOf(v))
	}
	return b.String(), matched
}

// ReadData reads the data of a CCM manifest: its base, the overrides of the levels
// that hold on this machine, and the values from outside.
func (e *Evaluator) ReadData(file *parse.File, in outside.Inputs) {
	n := parse.Lookup(file.Root, "data")
	e.world.NoData = n == nil || parse.IsNull(n)
	e.world.Data = e.give(in, e.resolveData(file))
	e.checkData(file, e.world.Data)
}

// checkData checks the data of a file by the comments above its keys.
func (e *Evaluator) checkData(file *parse.File, data map[string]any) {
	if n := parse.Lookup(file.Root, "data"); n != nil && n.Kind == yaml.MappingNode {
		e.checkAnnotations(newPlace(file, "data"), n, data)
	}
}

// Inherit returns the data of a scope, or of the manifest for nil.
func (e *Evaluator) Inherit(s *Scope) map[string]any {
	if s == nil {
		return e.world.Data
	}
	return s.data
}

// WithGiven returns data with the values from outside merged into it.
func (e *Evaluator) WithGiven(data map[string]any) map[string]any { return ccm.Merge(data, e.given) }

// Apply gives a scope the data of an applied file, with other data merged into it.
func (e *Evaluator) Apply(file *parse.File, over map[string]any, to *Scope) {
	to.data = ccm.Merge(e.resolveData(file), over)
	e.checkData(file, to.data)
}

// resolveData returns the key data of a file with the overrides of its levels that
// hold on this machine.
func (e *Evaluator) resolveData(file *parse.File) map[string]any {
	data := map[string]any{}
	if n := parse.Lookup(file.Root, "data"); n != nil {
		data = e.nativeMap(newPlace(file, "data"), n)
	}
	return e.override(file, data)
}

// nativeMap returns the value of a node that has to be a map.
func (e *Evaluator) nativeMap(f Place, n *yaml.Node) map[string]any {
	switch {
	case parse.IsNull(n):
		return map[string]any{}
	case n.Kind != yaml.MappingNode:
		_, _ = e.reader(f).RefuseForm(n, "a map", "")
		return map[string]any{}
	}
	m, _ := e.native(f, n).(map[string]any)
	return m
}

// override returns data with the overrides of the levels that hold: of the first
// one, or of all of them with merge: deep.
func (e *Evaluator) override(file *parse.File, data map[string]any) map[string]any {
	h := &Hierarchy{Order: []*yaml.Node{{Kind: yaml.ScalarNode, Tag: "!!str", Value: "default"}}}
	if parse.Lookup(file.Root, "hierarchy") != nil {
		if h = e.Loader.ReadHierarchy(file); h == nil {
			return data
		}
	}
	under := parse.Lookup(file.Root, "overrides")
	f := newPlace(file, "overrides")
	if under != nil && under.Kind != yaml.MappingNode && !parse.IsNull(under) {
		_, _ = e.reader(f).RefuseForm(under, "a map of levels", "write LEVEL: {NAME: VALUE}")
		return data
	}
	for _, n := range h.Order {
		name, matched := n.Value, n.Value != ""
		if ccm.Has(n.Value) {
			var v any
			v, matched = e.nativeText(newPlace(file, "hierarchy"), n)
			name = textOf(v)
		}
		level := parse.Lookup(under, name)
		if !matched || level == nil || !e.Loader.CheckLevelName(newPlace(file, "hierarchy"), n, name) {
			continue
		}
		values := e.nativeMap(f, level)
		if !h.IsDeep {
			maps.Copy(data, values)
			return data
		}
		data = ccm.Merge(data, values)
	}
	return data
}

// give returns data with the values that are given from outside: SETTLE_VAR_NAME
// of a name that data has, files, and --var. A file may add names, and may be one of
// CCM's own data files: with data, hierarchy and overrides.
func (e *Evaluator) give(in outside.Inputs, data map[string]any) map[string]any {
	names := slices.Sorted(maps.Keys(data))
	put := func(name, text string, pos model.Pos) {
		v, err := readAs(text, data[name])
		if err != nil {
			e.Sink.Refuse(model.Problem{Pos: pos, Property: "data", Advice: model.Advice{Message: name + ": " + err.Error()}})
			return
		}
		data[name] = v
		e.given = entry.Put(e.given, name, v)
	}
	for _, pair := range in.Environ {
		key, text, _ := strings.Cut(pair, "=")
		if name, ours := strings.CutPrefix(key, "SETTLE_VAR_"); ours && slices.Contains(names, name) {
			put(name, text, model.Pos{File: key})
		}
	}
	for _, given := range in.VarFiles {
		data = e.giveFile(given, data)
	}
	for _, g := range in.Vars {
		pos := model.Pos{File: "--var"}
		if _, ok := data[g.Key]; !ok && !e.world.NoData && (in.Elsewhere == nil || !in.Elsewhere(g.Key)) {
			suggestion := cmp.Or(entry.DidYouMean(spelling.Suggest(g.Key, names)), "add it under data")
			e.Sink.Refuse(model.Problem{Pos: pos, Property: "data", Advice: model.Advice{Message: fmt.Sprintf("the data of the manifest has no %q", g.Key), Suggestion: suggestion}})
			continue
		}
		put(g.Key, g.Text, pos)
	}
	e.world.NoData = e.world.NoData && len(data) == 0
	return data
}

// giveFile returns data with the values of a file merged into it.
func (e *Evaluator) giveFile(given outside.File, data map[string]any) map[string]any {
	file, _ := outside.Parse(given, e.Sink)
	if file.Root == nil {
		return data
	}
	e.world.NoData = false
	var more map[string]any
	if under := parse.Lookup(file.Root, "data"); under != nil && under.Kind == yaml.MappingNode {
		more = e.resolveData(file.File)
	} else {
		more = e.nativeMap(newPlace(file.File, "data"), file.Root)
	}
	e.given = ccm.Merge(e.given, more)
	return ccm.Merge(data, more)
}

// readAs returns a text from outside as a value of the same type as another one.
func readAs(text string, like any) (any, error) {
	if like == nil {
		return text, nil
	}
	if _, isFloat := like.(float64); isFloat {
		return text, nil
	}
	v, err := outside.ReadTyped(text, value.TypeOf(value.FromNative(like)))
	return value.ToNative(v), err
}

// nativeScalar returns the value of an unquoted scalar: a number, a bool or a text. To
// CCM a number with a fraction has a dot: 12e45 is a text, such as the id of a commit.
func nativeScalar(n *yaml.Node) any {
	tag := n.ShortTag()
	if tag == "!!int" || tag == "!!bool" || tag == "!!float" && strings.Contains(n.Value, ".") {
		var v any
		if n.Decode(&v) == nil {
			return ccm.Normalize(v)
		}
	}
	return n.Value
}

// textOf returns the text of a value, "" for nil.
func textOf(v any) string {
	if v == nil {
		return ""
	}
	return fmt.Sprint(v)
}
