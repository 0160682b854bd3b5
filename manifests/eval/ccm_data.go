package eval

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
func (e *Env) native(f Frame, n *yaml.Node) any {
	switch n = parse.Target(n); {
	case !e.sink.Spend(f.File.Pos(n), budget.Properties, 1):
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
func (e *Env) nativeText(f Frame, n *yaml.Node) (v any, matched bool) {
	if !e.admitText(f.File.Pos(n), n.Value) {
		return "", false
	}
	parts, problems := splitCCM(n.Value)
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
		if p.Expr.Root == ccmRoot {
			v, ok = e.evaluateCCM(f, n, p.Expr.Path[0], true, func(m model.Advice) { e.refuse(f, n, p.Text+": "+m.Message, m.Suggestion) })
		} else {
			var found Found
			v, ok = e.lookup(f, n, p.Expr, &found)
			v = value.ToNative(v)
			e.finish(Frame{}, found)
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

// readCCM reads the data of a CCM manifest: its base, the overrides of the levels
// that hold on this machine, and what is given from outside.
func (e *Env) readCCM(file *parse.File, in outside.Inputs) {
	n := parse.Lookup(file.Root, "data")
	e.world.NoData = n == nil || parse.IsNull(n)
	e.world.Data = e.giveCCM(in, e.resolveData(file))
	e.checkData(file, e.world.Data)
}

// checkData checks the data of a file by the comments above its keys.
func (e *Env) checkData(file *parse.File, data map[string]any) {
	if n := parse.Lookup(file.Root, "data"); n != nil && n.Kind == yaml.MappingNode {
		e.checkAnnotations(newFrame(file, "data"), n, data)
	}
}

// Apply gives the file of a scope its data: its own, with what a resource of type apply
// gives laid over it, else the data of the file that has the resource.
func (e *Env) Apply(f Frame, given *yaml.Node, file *parse.File, to *Scope) {
	over := e.world.Data
	if f.Scope != nil {
		over = f.Scope.data
	}
	if given != nil {
		v, _, _ := e.Evaluate(f, given)
		m, isMap := value.ToNative(v).(map[string]any)
		if !isMap && v != nil {
			e.refuse(f, given, "want a map, got "+value.Describe(v), "write NAME: VALUE")
		}
		over = ccm.Merge(m, e.outside)
	}
	if !e.sink.Spend(to.at, budget.Steps, 10*len(over)) { // each file keeps a copy
		return
	}
	to.data = ccm.Merge(e.resolveData(file), over)
	e.checkData(file, to.data)
}

// resolveData returns the key data of a file with the overrides of its levels that
// hold on this machine.
func (e *Env) resolveData(file *parse.File) map[string]any {
	data := map[string]any{}
	if n := parse.Lookup(file.Root, "data"); n != nil {
		data = e.nativeMap(newFrame(file, "data"), n)
	}
	return e.overrideCCM(file, data)
}

// nativeMap returns the value of a node that has to be a map.
func (e *Env) nativeMap(f Frame, n *yaml.Node) map[string]any {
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

// overrideCCM returns data with the overrides of the levels that hold: of the first
// one, or of all of them with merge: deep.
func (e *Env) overrideCCM(file *parse.File, data map[string]any) map[string]any {
	h := &hierarchy{file: file, order: []*yaml.Node{{Kind: yaml.ScalarNode, Tag: "!!str", Value: "default"}}}
	if parse.Lookup(file.Root, "hierarchy") != nil {
		if h = e.readHierarchy(file); h == nil {
			return data
		}
	}
	under := parse.Lookup(file.Root, "overrides")
	f := newFrame(file, "overrides")
	if under != nil && under.Kind != yaml.MappingNode && !parse.IsNull(under) {
		_, _ = e.reader(f).RefuseForm(under, "a map of levels", "write LEVEL: {NAME: VALUE}")
		return data
	}
	for _, n := range h.order {
		name, matched := n.Value, n.Value != ""
		if ccm.Has(n.Value) {
			var v any
			v, matched = e.nativeText(newFrame(file, "hierarchy"), n)
			name = textOf(v)
		}
		level := parse.Lookup(under, name)
		if !matched || level == nil || !e.checkLevelName(newFrame(file, "hierarchy"), n, name) {
			continue
		}
		values := e.nativeMap(f, level)
		if h.merge != mergeDeep {
			maps.Copy(data, values)
			return data
		}
		data = ccm.Merge(data, values)
	}
	return data
}

// giveCCM returns data with the values that are given from outside: SETTLE_VAR_NAME
// of a name that data has, files, and --var. A file may add names, and may be one of
// CCM's own data files: with data, hierarchy and overrides.
func (e *Env) giveCCM(in outside.Inputs, data map[string]any) map[string]any {
	names := slices.Sorted(maps.Keys(data))
	put := func(name, text string, pos model.Pos) {
		v, err := readAs(text, data[name])
		if err != nil {
			e.sink.Refuse(model.Problem{Pos: pos, Property: "data", Advice: model.Advice{Message: name + ": " + err.Error()}})
			return
		}
		data[name] = v
		e.outside = entry.Put(e.outside, name, v)
	}
	for _, pair := range in.Environ {
		key, text, _ := strings.Cut(pair, "=")
		if name, ours := strings.CutPrefix(key, "SETTLE_VAR_"); ours && slices.Contains(names, name) {
			put(name, text, model.Pos{File: key})
		}
	}
	for _, given := range in.VarFiles {
		file, _ := outside.Parse(given, e.sink)
		if file.Root == nil {
			continue
		}
		e.world.NoData = false
		var more map[string]any
		if under := parse.Lookup(file.Root, "data"); under != nil && under.Kind == yaml.MappingNode {
			more = e.resolveData(file.File)
		} else {
			more = e.nativeMap(newFrame(file.File, "data"), file.Root)
		}
		data, e.outside = ccm.Merge(data, more), ccm.Merge(e.outside, more)
	}
	for _, g := range in.Vars {
		pos := model.Pos{File: "--var"}
		if _, ok := data[g.Key]; !ok && !e.world.NoData && (in.Elsewhere == nil || !in.Elsewhere(g.Key)) {
			suggestion := cmp.Or(entry.DidYouMean(spelling.Suggest(g.Key, names)), "add it under data")
			e.sink.Refuse(model.Problem{Pos: pos, Property: "data", Advice: model.Advice{Message: fmt.Sprintf("the data of the manifest has no %q", g.Key), Suggestion: suggestion}})
			continue
		}
		put(g.Key, g.Text, pos)
	}
	e.world.NoData = e.world.NoData && len(data) == 0
	return data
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

// checkAnnotations checks the values of data by the comments above and behind their keys:
// @require, and @validate with a condition.
func (e *Env) checkAnnotations(f Frame, n *yaml.Node, data map[string]any) {
	above := "" // the parser gives a comment before an empty line to the previous key
	for key, under := range parse.Pairs(n) {
		v := data[key.Value]
		for line := range strings.Lines(strings.Join([]string{above, key.HeadComment, key.LineComment, under.LineComment}, "\n")) {
			e.checkAnnotation(f, key, strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line), "#")), v)
		}
		above = key.FootComment
		if under.Kind == yaml.MappingNode {
			below, _ := v.(map[string]any) // an override may have replaced the map
			e.checkAnnotations(f, under, below)
		}
	}
}

// checkAnnotation checks one value by one line of a comment.
func (e *Env) checkAnnotation(f Frame, key *yaml.Node, line string, v any) {
	word, condition, _ := strings.Cut(line, " ")
	switch {
	case !strings.HasPrefix(word, "@"):
	case line == "@require" || line == "@required":
		if v == nil || v == "" {
			e.refuse(f, key, key.Value+" is required and empty", fmt.Sprintf("give it with --var %s=…", key.Value))
		}
	case word != "@validate" || condition == "":
		e.sink.Warn(f.Problem(f.File.Pos(key), fmt.Sprintf("unknown directive %s above %s", line, key.Value), "write @require or @validate CONDITION"))
	default:
		switch v.(type) {
		case nil, []any, map[string]any:
			return
		}
		holds, err := ccm.Validate(strings.TrimSpace(condition), v, e.sink.Budget)
		if err != nil {
			e.refuse(f, key, fmt.Sprintf("@validate of %s: %v", key.Value, err), "write a condition such as isIPv4(value)")
		} else if !holds {
			e.refuse(f, key, fmt.Sprintf("%s is %s, which is not %s", key.Value, value.Describe(value.FromNative(v)), strings.TrimSpace(condition)), "")
		}
	}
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
