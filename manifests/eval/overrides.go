package eval

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/internal/levels"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// overriding finds the overrides that hold on this machine.
type overriding struct {
	*Env
	hierarchy *levels.Hierarchy           // nil for none
	fixed     map[*variable]*yaml.Node    // variables that the hierarchy depends on
	levels    map[string][]overridesBlock // under overrides, by level
	dirs      []*levels.Dir
	unchecked []override // with expressions, which can be checked once all overrides are known
}

// overridesBlock is a map of variables under one level.
type overridesBlock struct {
	file  *parse.File
	key   *yaml.Node // the level
	vars  *yaml.Node
	scope *Scope // of the file

	secret bool // the file is encrypted
}

// overrideAll gives the variables the overrides of the levels that hold on this
// machine. It checks the overrides of all levels under the key overrides.
func (e *Env) overrideAll(sources []Source) {
	main := sources[len(sources)-1].File
	o := overriding{Env: e, hierarchy: levels.Read(main, false, e.sink), levels: map[string][]overridesBlock{}}
	if o.hierarchy != nil {
		e.hasLevels, e.settings.levels = true, o.hierarchy.Order
		o.fixed = e.variablesOf(o.hierarchy)
		o.hierarchy.LimitToEnums(e.listEnum)
	}
	seen := map[*parse.File]bool{}
	for _, s := range sources {
		if !seen[s.File] {
			o.collect(s)
		}
		seen[s.File] = true
	}
	if o.hierarchy == nil {
		return
	}
	for _, l := range e.listLevels(o.hierarchy) {
		blocks := slices.Concat(o.levels[l.name], o.readLevel(l))
		for _, b := range blocks {
			o.override(l.name, b)
		}
		if len(blocks) > 0 && o.hierarchy.Merge == levels.First {
			break
		}
	}
	own := len(e.reads.encrypted)
	for _, d := range o.dirs {
		d.Check(func(file outside.File, abs, level string) { o.parseLevel(file, abs, level) })
	}
	e.reads.encrypted = e.reads.encrypted[:own] // the other levels are for other machines
	for _, u := range o.unchecked {
		f := newFrame(u.file, "overrides")
		f.Scope = u.scope
		o.followNode(f, u.node, nil)
	}
}

// override gives the variables the values of one block of a level that holds.
func (o *overriding) override(level string, b overridesBlock) {
	for key, under := range parse.Pairs(b.vars) {
		v := o.findSettable(key.Value)
		if v == nil || o.fixed[v] != nil || v.overridden(level, under) || o.hierarchy.Merge == levels.Variable && len(v.overrides) > 0 {
			continue
		}
		v.overrides = append(v.overrides, override{level: level, file: b.file, node: under, secret: b.secret})
		v.deep = o.hierarchy.Merge == levels.Deep
		o.reportIgnoredLevel(v, level, o.hierarchy.IsFixed(level), b, under)
	}
}

// collect checks the overrides of a file and keeps them by level.
func (o *overriding) collect(s Source) {
	under := parse.Lookup(s.File.Root, "overrides")
	dir := parse.Lookup(s.File.Root, "overrides_from")
	f := newFrame(s.File, "overrides")
	for _, n := range []*yaml.Node{under, dir} {
		if n != nil && o.hierarchy == nil && !o.partial {
			o.refuse(f, n, "overrides without a hierarchy never hold", `add hierarchy: ["family:${host.family}"], for example`)
			return
		}
	}
	switch {
	case under == nil || parse.IsNull(under):
	case under.Kind != yaml.MappingNode:
		_, _ = o.reader(f).RefuseForm(under, "a map of levels", "write LEVEL: {NAME: VALUE}")
	default:
		for key, vars := range parse.Pairs(under) {
			b := overridesBlock{file: s.File, key: key, vars: vars, scope: s.Scope}
			if o.checkLevelName(f, key, key.Value) && o.checkBlock(b) {
				o.levels[key.Value] = append(o.levels[key.Value], b)
				o.hierarchy.CheckLevel(o.reader(f), key)
			}
		}
	}
	if dir != nil {
		o.addDir(s, dir)
	}
}

// checkBlock reports mistakes in the overrides of one level. It returns false when
// they are not a map.
func (o *overriding) checkBlock(b overridesBlock) bool {
	f := newFrame(b.file, "overrides")
	f.Scope = b.scope
	switch {
	case parse.IsNull(b.vars):
		return true
	case b.vars.Kind != yaml.MappingNode:
		_, _ = o.reader(f).RefuseForm(b.vars, "a map of variables", "write NAME: VALUE")
		return false
	}
	for key, under := range parse.Pairs(b.vars) {
		if b.secret {
			o.hideDefault(outside.PlainWithNull(under))
		}
		v := o.findSettable(key.Value)
		switch {
		case v == nil && !o.partial:
			o.refuseUndeclared(f, key)
		case v == nil:
		case o.fixed[v] != nil:
			o.refuse(f, key, fmt.Sprintf("%s decides the level at %s, so no level can override it", key.Value, entry.Line(o.hierarchy.File.Pos(o.fixed[v]))),
				"give it by --var, or use another variable in the hierarchy")
		default:
			o.checkOverride(f, v, under)
		}
		for _, other := range o.levels[b.key.Value] {
			if other.file != b.file && parse.Lookup(other.vars, key.Value) != nil {
				o.refuse(f, key, fmt.Sprintf("the level %s overrides %s already at %s", parse.Quote(b.key.Value), key.Value, entry.Line(other.file.Pos(other.key))), "drop one of them")
			}
		}
	}
	return true
}

// checkOverride reports a value that the variable cannot have. The type of a value
// with expressions is checked when it is used.
func (o *overriding) checkOverride(f Frame, v *variable, n *yaml.Node) {
	o.hideWritten(v, n)
	if expressions.AreIn(n) || f.File.HoldsValues && outside.ListCiphertexts(n) != nil {
		o.unchecked = append(o.unchecked, override{file: f.File, node: n, scope: f.Scope})
		return
	}
	var found Found
	if raw, ok := o.evaluateNode(f, n, &found); ok {
		_, _ = o.convert(f, v, raw, f.File.Pos(n), false, nil)
	}
}

func (o *overriding) refuseUndeclared(f Frame, key *yaml.Node) {
	if reason := o.vars.explainGiven(key.Value); reason != "" {
		o.refuse(f, key, reason+", which no level overrides", "")
		return
	}
	suggestion := o.suggestSettable(key.Value)
	o.refuse(f, key, fmt.Sprintf("an override of %s, which no file declares", parse.Quote(key.Value)), suggestion)
}

// addDir adds the directory that overrides_from names.
func (o *overriding) addDir(s Source, n *yaml.Node) {
	d := &levels.Dir{Reader: o.reader(newFrame(s.File, "overrides_from")), Hierarchy: o.hierarchy, ReadFile: o.files.Read, List: o.files.List, VarsFrom: o.varsFromAt}
	if d.Open(n, s.Dir) {
		o.dirs = append(o.dirs, d)
	}
}

// readLevel reads the file of a level in each directory of overrides_from.
func (o *overriding) readLevel(l level) []overridesBlock {
	var blocks []overridesBlock
	for _, d := range o.dirs {
		known := o.levels[l.name]
		for file, abs := range d.ReadLevel(l.name, l.node) {
			if b, ok := o.parseLevel(file, abs, l.name); ok {
				blocks = append(blocks, b)
				o.levels[l.name] = append(o.levels[l.name], b) // the encrypted file must not repeat the variables of the plain one
			}
		}
		o.levels[l.name] = known
	}
	return blocks
}

// parseLevel parses the file of a level. It returns false after reporting that the
// file cannot be read.
func (o *overriding) parseLevel(in outside.File, abs, level string) (overridesBlock, bool) {
	file, ok := o.parseValues(in, abs)
	secret := in.IsSecret()
	if !secret { // problems show the lines of these files
		o.dataFiles = append(o.dataFiles, file.File)
	}
	if !ok && !secret { // a level whose encrypted file is not opened exists all the same
		return overridesBlock{}, false
	}
	b := overridesBlock{file: file.File, key: &yaml.Node{Value: level, Line: 1, Column: 1}, vars: file.Root, secret: secret}
	if b.vars == nil { // an empty file is a level without values
		b.vars = &yaml.Node{Kind: yaml.MappingNode}
	}
	return b, o.checkBlock(b)
}

// Origin says where the value of a variable comes from.
type Origin struct {
	Name string
	From string    // a level, an option, an environment variable, "default", or "nothing"
	Pos  model.Pos // of a value in a file; the zero value for others
}

// Origins returns the origin of each variable of a manifest with a hierarchy, in
// order, and nil for other manifests.
func (e *Env) Origins() []Origin {
	if !e.hasLevels {
		return nil
	}
	var all []Origin
	for _, v := range e.vars.list {
		o := Origin{Name: v.name, From: v.origin()}
		if n := len(v.overrides); n > 0 && v.given.value == nil {
			o.Pos = v.overrides[n-1].file.Pos(v.overrides[n-1].node)
		}
		all = append(all, o)
	}
	return all
}
