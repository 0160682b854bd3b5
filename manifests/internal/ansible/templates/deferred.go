package templates

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/secrets"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Deferred is a value in an Ansible file that is rendered lazily, when it is used.
type Deferred struct {
	Name string
	File *parse.File
	Node *yaml.Node

	IsOfTask bool // it is a property of a task, not a variable

	parsed map[*yaml.Node]*jinja.File
}

// NewDeferred returns a Deferred for n, or nil if n is plain data. Encrypted values and values with an unsupported YAML tag
// are deferred too, so that they fail only when used.
func NewDeferred(name string, file *parse.File, n *yaml.Node) *Deferred {
	if !file.IsAnsible || !needsRendering(n) {
		return nil
	}
	return &Deferred{Name: name, File: file, Node: n}
}

func needsRendering(n *yaml.Node) bool {
	n = parse.Target(n)
	return n.Tag != parse.UnsafeTag && (jinja.IsTemplate(n.Value) || hasForeignTag(n) || outside.IsCiphertext(n) || slices.ContainsFunc(n.Content, needsRendering))
}

func hasForeignTag(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Style&yaml.TaggedStyle != 0 && n.Tag != "!!str" && n.Tag != "!!null"
}

var (
	identifier = model.Pattern(`[A-Za-z_]\w*`)
	// singleName matches a value that is just {{ name }}. In that case ansible-core 2.14 preserves a number or null.
	singleName = model.Pattern(`^\{\{\s*(\w+)\s*\}\}\n?$`)
)

// Names returns the identifiers in the value that may be variable names. d may be nil.
func (d *Deferred) Names() (names []string) {
	if d != nil {
		outside.WrittenWith(d.File, d.Node, func(n *yaml.Node) (any, bool) {
			if jinja.IsTemplate(n.Value) {
				names = append(names, identifier().FindAllString(n.Value, -1)...)
			}
			return nil, true
		})
	}
	return names
}

// result is a rendered Deferred.
type result struct {
	forJinja py.Value
	native   py.Value        // value under ansible-core 2.19; nil if equal or not compared
	value    any             // value for ${…} expressions; nil if undefined
	reads    map[string]bool // names that it depends on, directly or indirectly
	isShort  bool            // it derived a secret that is too short to redact
}

// usage is the cache key for a rendered Deferred. scope is Resource.Scope.
type usage struct {
	*Deferred
	scope any
}

// Evaluate renders d for use in a ${…} expression. If the result is undefined, v is nil and undefined gives the reason.
// res.Path and res.With are ignored.
func (s *Set) Evaluate(res Resource, d *Deferred) (v any, undefined string, out Output) {
	r := s.start(res)
	var got *result
	failure := jinja.Catch(func() { got = r.resolve(d) })
	if out = r.finish(failure); !out.OK {
		return nil, "", out
	}
	out.Difference = describeDifference(d, got)
	exported := py.Export(got.forJinja)
	if u, ok := py.Find(exported, py.Is[*py.Undefined]).(*py.Undefined); ok {
		return nil, cmp.Or(u.Hint, d.Name+" has a part that is undefined"), out
	}
	if exported != got.forJinja {
		return toValue(exported), "", out
	}
	return got.value, "", out
}

// resolve renders d. The result is cached unless it depends on the current resource.
func (r *rendering) resolve(d *Deferred) *result {
	key := usage{d, r.Scope}
	got := r.set.results[key]
	if got == nil || r.variesByResource(got) {
		if got = r.render(d); !r.unknown && !r.variesByResource(got) {
			r.set.results = entry.Put(r.set.results, key, got)
		}
	}
	if r.tracker.Short = r.tracker.Short || got.isShort; r.reads != nil {
		maps.Copy(r.reads, got.reads)
	}
	return got
}

func (r *rendering) variesByResource(got *result) bool {
	for name := range r.with {
		if got.reads[name] {
			return true
		}
	}
	return got.reads["each"] || got.reads["self"]
}

// render renders each string in d. It panics with a *jinja.Error on any error other than an undefined name.
func (r *rendering) render(d *Deferred) *result {
	fail := func(n *yaml.Node, advice model.Advice) { panic(&jinja.Error{Pos: d.File.Pos(n), Advice: advice}) }
	if r.rendering[d] {
		fail(d.Node, r.set.DescribeCircle(d.Name))
	}
	if len(r.set.Chain) > entry.MaxChain {
		fail(d.Node, model.Advice{Message: "more than 1,000 variables depend on each other in a row"})
	}
	got := &result{reads: map[string]bool{}}
	defer r.enter(d, got)()
	var all leaves
	parts := outside.WrittenAt(d.File, d.Name, d.Node, func(n *yaml.Node, path []string) (any, bool) {
		if outside.IsCiphertext(n) {
			text, mistake, ok := r.Values.Open(d.Name, d.File, n)
			if mistake != nil {
				fail(n, *mistake)
			}
			r.unknown = r.unknown || !ok
			all.add(n, py.Str(text), nil)
			return rendered{py.Str(text)}, true
		}
		if hasForeignTag(n) {
			// Do not quote the tag, which may be a password that starts with "!".
			fail(n, model.Advice{Message: d.Name + ": the ! before the value makes a tag, which is not supported", Suggestion: "put the value in quotes, or write it without the tag"})
		}
		if got.forJinja != nil || !jinja.IsTemplate(n.Value) {
			return nil, false
		}
		v, native, failure := r.renderEntry(d, n, path)
		if failure != nil {
			v = r.undefinedBy(d, n, failure)
			if !r.set.Rules.IsNative || n == parse.Target(d.Node) { // in ansible-core 2.19, the other elements of a list or map remain usable
				got.forJinja = v
			}
		}
		all.add(n, v, native)
		return rendered{v}, true
	})
	if got.forJinja == nil {
		got.forJinja, got.value = converter{sink: r.Sink}.convert(parts), unwrap(parts)
	}
	got.native = r.assemble(d, got.forJinja, all)
	return got
}

// enter marks d as being rendered, and returns a function that restores the previous state.
func (r *rendering) enter(d *Deferred, got *result) (leave func()) {
	reads, wasShort, file := r.reads, r.tracker.Short, r.valueFile
	r.valueFile = d.File
	r.reads, r.tracker.Short = got.reads, false
	r.rendering, r.set.Chain = entry.Put(r.rendering, d, true), append(r.set.Chain, d.Name)
	return func() {
		got.isShort, r.valueFile = r.tracker.Short, file
		r.reads, r.tracker.Short = reads, wasShort || got.isShort
		r.rendering[d], r.set.Chain = false, r.set.Chain[:len(r.set.Chain)-1]
	}
}

// findPassedOn returns the variable's value if text is just {{ name }} and that value is a number or null. Otherwise it
// returns nil.
func (r *rendering) findPassedOn(text string) py.Value {
	m := singleName().FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	v := r.peek(m[1])
	if _, isNumber := py.Number(v); (isNumber || py.Is[py.None](v)) && !r.wasDeferred {
		return v
	}
	return nil
}

// renderEntry is like renderString, but returns outside.Withheld if the map entry at path is withheld.
func (r *rendering) renderEntry(d *Deferred, n *yaml.Node, path []string) (v, native py.Value, failure *jinja.Error) {
	if d.IsOfTask {
		return r.renderString(d, n)
	}
	if !r.Project.RenderEntry(path, func() { v, native, failure = r.renderString(d, n) }) {
		return py.Str(outside.Withheld), nil, nil
	}
	return v, native, failure
}

func (r *rendering) renderString(d *Deferred, n *yaml.Node) (v, native py.Value, failure *jinja.Error) {
	if v := r.findPassedOn(n.Value); v != nil {
		return v, nil, nil
	}
	if d.parsed[n] == nil {
		d.parsed = entry.Put(d.parsed, n, jinja.NewFile("", n.Value))
	}
	noFile := func(string) (*jinja.File, error) { return nil, errors.New("a value cannot read a file") }
	return d.parsed[n].EvaluateBoth(jinja.Context{Rules: r.set.Rules, Lookup: r.lookup, Query: r.query, Open: noFile, Secrets: r.tracker, Budget: r.Sink.Budget})
}

// peek is like lookup, but ignores errors. Rendering the template reports them later, with a position.
func (r *rendering) peek(name string) py.Value {
	defer func() {
		switch p := recover().(type) {
		case nil, *py.Error:
		default:
			panic(p)
		}
	}()
	return r.lookup(name)
}

// undefinedBy handles a failure to render d. If d uses an undefined name, it returns an undefined value, as Ansible does.
// It panics on any other failure.
func (r *rendering) undefinedBy(d *Deferred, n *yaml.Node, failure *jinja.Error) py.Value {
	if failure.File != "" { // the error already has a position in another file or value
		panic(failure)
	}
	if !failure.IsMissing {
		placed := &jinja.Error{Pos: d.File.Pos(n), Advice: failure.Advice}
		if !d.IsOfTask {
			placed.Variable = d.Name
			placed.Message = d.Name + ": " + failure.Message
		}
		panic(placed)
	}
	hint := fmt.Sprintf("%s (%s) has no value: %s", d.Name, d.File.Pos(n), failure.Message)
	if d.IsOfTask {
		hint = failure.Message
	}
	if failure.Undefined != "" {
		failure.Suggestion = r.suggest(failure.Undefined)
		r.unknown = r.unknown || r.Values.MayBeEncrypted(failure.Undefined, true)
	}
	if failure.Suggestion != "" {
		hint += "; " + failure.Suggestion
	}
	return &py.Undefined{Name: py.Str(d.Name), Hint: hint}
}

// unwrap converts the rendered parts of v to manifest values, in place.
func unwrap(v any) any {
	switch v := v.(type) {
	case rendered:
		return toValue(v.Value)
	case []any:
		for i := range v {
			v[i] = unwrap(v[i])
		}
	case value.Map:
		for i := range v {
			v[i].Value = unwrap(v[i].Value)
		}
	}
	return v
}

// DescribeCircle formats the error for a cycle of variables, from name to the end of Chain.
func (s *Set) DescribeCircle(name string) model.Advice {
	from := len(s.Chain) - 1
	for from > 0 && s.Chain[from] != name {
		from--
	}
	if from == len(s.Chain)-1 {
		return model.Advice{Message: "the variable " + name + " uses itself", Suggestion: "give it a value of its own"}
	}
	return model.Advice{Message: "these variables wait for each other: " + strings.Join(s.Chain[from:], ", ") + ", " + name, Suggestion: "give one of them a value of its own"}
}

func (s *Set) start(res Resource) *rendering {
	tracker := &secrets.Tracker{Known: res.Secrets}
	return &rendering{Resource: res, set: s, tracker: tracker}
}
