package jinja

import (
	"io/fs"
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// Difference describes where a template renders differently under ansible-core 2.14 and 2.19.
type Difference struct {
	model.Pos       // position of the first difference
	Lines     []int // lines of further differences in the same file
	IsCertain bool  // the 2.19 rendering finished without an error

	Name           string // a variable used at Pos whose value differs between the versions, or ""
	Former, Native py.Value
}

// comparison records the inputs of a rendering and replays them under the other Ansible version. The replay therefore reads
// no file, fact or secret itself, and has no side effects on the manifest.
type comparison struct {
	Context           // context of the first rendering
	replay  *py.Rules // nil during the first rendering
	names   answers
	queries answers
	files   map[string]*File // the entry is nil if the file is missing

	isLost bool // the replay needed an input that was not recorded
}

// answer is a recorded input under ansible-core 2.14 (former) and 2.19 (native). native is nil if both are the same.
type answer struct{ former, native py.Value }

type answers map[string]answer

// record runs the first rendering and records its inputs. It returns nil if no replay is needed, or no budget is left for
// one.
func (f *File) record(c Context, render func(Context)) *comparison {
	if c.Rules == nil || !c.Rules.Compares {
		render(c)
		return nil
	}
	m := &comparison{Context: c, names: make(answers, f.names)}
	outer := c.Rules.MayDiffer
	c.Rules.MayDiffer = false
	c.Lookup, c.Open = m.lookup, m.open
	if c.Query != nil {
		c.Query = m.query
	}
	render(c)
	if !c.Rules.MayDiffer || c.Rules.Spare.IsExhausted() {
		m = nil
	}
	c.Rules.MayDiffer = outer
	return m
}

// again returns a Context that replays the recorded inputs.
func (m *comparison) again(isNative bool) Context {
	m.replay = &py.Rules{IsNative: isNative}
	return Context{Lookup: m.lookup, Query: m.query, byLookup: m.byLookup, Open: m.open, Rules: m.replay, Budget: &m.Rules.Spare}
}

func (m *comparison) lookup(name string) py.Value { return m.ask(&m.names, name, m.Lookup) }

func (m *comparison) query(function string, a py.Args) py.Value {
	key := strings.Join(py.Scalars(py.NewList(py.Str(function), py.NewList(a.List...), &a.Named)), "\x00")
	return m.ask(&m.queries, key, func(string) py.Value { return m.Query(function, a) })
}

func (m *comparison) ask(known *answers, key string, get func(string) py.Value) py.Value {
	if m.replay != nil {
		a, ok := (*known)[key]
		if !ok {
			m.lose()
		}
		v := a.former
		if m.replay.IsNative && a.native != nil {
			v = py.Known(a.native)
		}
		spendOnCopy(&m.Rules.Spare, v)
		return py.Copy(v)
	}
	m.Rules.TakeOffer(nil) // discard any stale 2.19 value left by an earlier lookup
	v := get(key)
	a := answer{m.watch(v), m.Rules.TakeOffer(v)}
	if a.native != nil {
		m.Rules.ChooseNative()
	}
	if *known == nil {
		*known = answers{}
	}
	(*known)[key] = a
	return a.former
}

func (m *comparison) lose() {
	m.isLost = true
	py.Known(py.NotCompared())
}

// watch wraps objects so that reads of their attributes are recorded too.
func (m *comparison) watch(v py.Value) py.Value {
	switch v := v.(type) {
	case *py.Object:
		watched, known := *v, new(answers)
		watched.Get = func(name string) py.Value { return m.ask(known, name, v.Get) }
		return &watched
	case *py.Dict:
		if slices.ContainsFunc(v.Values, py.Is[*py.Object]) { // such as hostvars
			watched := *v
			watched.Values = make([]py.Value, len(v.Values))
			for i, item := range v.Values {
				watched.Values[i] = m.watch(item)
			}
			return &watched
		}
	}
	return v
}

func (m *comparison) open(name string) (*File, error) {
	if m.replay == nil {
		if m.files == nil {
			m.files = map[string]*File{}
		}
		f, err := m.Open(name)
		m.files[name] = f
		return f, err
	}
	f, ok := m.files[name]
	if !ok {
		m.lose()
	}
	if f == nil {
		return nil, fs.ErrNotExist
	}
	return f, nil
}

// RenderBoth is like Render, but if Rules.Compares is set, it also reports how the output differs under ansible-core 2.19.
// d is nil if it does not.
func (f *File) RenderBoth(c Context) (text string, d *Difference, failure *Error) {
	m := f.record(c, func(c Context) { text, failure = f.Render(c) })
	if m == nil {
		return text, nil, failure
	}
	native, nativeFailure := f.Render(m.again(true))
	switch {
	case failure != nil:
		m.suggestNative(failure, nativeFailure)
	case nativeFailure != nil || native != text:
		d = m.locate(f)
	}
	return text, d, failure
}

// EvaluateBoth is like Evaluate, but if Rules.Compares is set, it also returns the value under ansible-core 2.19. native is
// nil if the value is the same.
func (f *File) EvaluateBoth(c Context) (v, native py.Value, failure *Error) {
	m := f.record(c, func(c Context) { v, failure = f.Evaluate(c) })
	if m == nil {
		return v, nil, failure
	}
	native, nativeFailure := f.Evaluate(m.again(true))
	if failure != nil {
		m.suggestNative(failure, nativeFailure)
	}
	switch {
	case nativeFailure == nil && py.Identical(v, native):
		native = nil
	case nativeFailure == nil:
	case !nativeFailure.IsMissing:
		native = py.NotCompared()
	case failure == nil:
		native = &py.Undefined{Name: py.Str(""), Hint: nativeFailure.Message}
	}
	return v, native, failure
}

// suggestNative extends the error former with the suggestion `ansible: "2.19"` if that version gets past the error. native
// is the 2.19 error, or nil.
func (m *comparison) suggestNative(former, native *Error) {
	if former.IsMissing || former.isOfValue {
		return
	}
	if native == nil || m.isLost {
		former.Suggestion = strings.TrimPrefix(former.Suggestion+`; or write ansible: "2.19" in the manifest, if this is written for that version or a later one`, "; or ")
	}
}

// step is a piece of output or the outcome of an if condition, with its source position.
type step struct {
	place
	text string
}

func (r *run) trace(text string) {
	if r.steps != nil {
		*r.steps = append(*r.steps, step{r.place, text})
	}
}

// listSteps replays a template and returns its steps, both in order and concatenated by source position.
func (m *comparison) listSteps(f *File, isNative bool) (steps []step, done map[place][]byte, failure *Error) {
	c := m.again(isNative)
	c.steps, done = &steps, map[place][]byte{}
	_, failure = f.Render(c)
	for _, s := range steps {
		done[s.place] = append(done[s.place], s.text...)
	}
	return steps, done, failure
}

// locate finds the source positions that both Ansible versions reach, but where they print or branch differently.
func (m *comparison) locate(f *File) *Difference {
	_, former, _ := m.listSteps(f, false)
	steps, native, failure := m.listSteps(f, true)
	d := &Difference{IsCertain: failure == nil}
	for _, s := range steps {
		before, isReached := former[s.place]
		delete(former, s.place)
		if failure != nil { // the 2.19 replay stopped early, so compare only that far
			before = before[:min(len(before), len(native[s.place]))]
		}
		if isReached && !slices.Equal(before, native[s.place]) {
			m.add(d, s.place)
		}
	}
	switch {
	case d.Line > 0:
	case failure != nil:
		d.Pos = failure.Pos
	default:
		d.Pos = f.position(0)
	}
	slices.Sort(d.Lines)
	d.Lines = slices.Compact(d.Lines)
	return d
}

var anyName = model.Pattern(`\w+`)

func (m *comparison) add(d *Difference, at place) {
	pos := at.file.position(at.at)
	if d.Line > 0 {
		if pos.File == d.File && pos.Line != d.Line {
			d.Lines = append(d.Lines, pos.Line)
		}
		return
	}
	d.Pos = pos
	tag, _, _ := strings.Cut(at.file.text[at.at:], "}")
	for _, name := range anyName().FindAllString(tag, -1) {
		if a := m.names[name]; a.native != nil {
			d.Name, d.Former, d.Native = name, a.former, a.native
			return
		}
	}
}
