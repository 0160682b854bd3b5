package eval

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/manifests/internal/settings"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
)

// An output needs the properties from all declarations of its instance, and these may come after its
// reader. So a manifest that reads outputs is loaded in rounds. Each round reads the values that the one
// before has found, and an output without one is missed like an unread fact. The last round finds the
// values that it has read.

// maxRounds bounds the rounds. A chain of outputs takes one for each link.
const maxRounds = 50

// OutputKey names an output of an instance.
type OutputKey struct {
	Instance model.Ref
	Name     string
	Reader   string // the id of the instance whose type reads it, and may have a private instance of that name; "" for none
}

func (s *Scope) outputKey(typ, name, output string) OutputKey {
	key := OutputKey{Instance: model.Ref{Type: typ, Name: name}, Name: output}
	if s.IsClosed() {
		key.Reader = s.instance
	}
	return key
}

// String returns the path of the output.
func (k OutputKey) String() string {
	return strings.Join([]string{value.OutputRoot, k.Instance.Type, k.Instance.Name, k.Name}, ".")
}

// Output is the result of evaluating an output.
type Output struct {
	Value    any    // nil for none
	Absence  string // why there is none, if that is no mistake
	IsWrong  bool   // it waits for a fact, or its mistake is in Found or was reported
	Found    Found  // without Uses
	Settings []string

	isLocked bool
}

// Outputs is what the rounds of one load know of the outputs. The zero value is that of the first round.
type Outputs struct {
	IsPending bool // the load needs another round

	declared  map[string][]string // the names of the outputs of each type that the manifest uses
	isPartial bool                // a type could not be read
	known     map[OutputKey]Output
	wanted    []OutputKey // in the present round
	places    map[OutputKey]model.Pos
	missed    map[string]OutputKey // by the ids under which values wait for them
	settings  map[string][]string  // of the known outputs, by type
	secrets   []string
	rounds    int
}

// OpenOutputs begins a round, once the types are read. declared has the names of their outputs.
func (e *Env) OpenOutputs(o *Outputs, declared map[string][]string) {
	o.declared, o.isPartial, o.wanted, o.places = declared, e.sink.Count() > 0, nil, nil
	e.outputs = o
	for _, names := range declared {
		e.own.inTypes = e.own.inTypes || len(names) > 0 && e.edition >= 3
	}
	for _, text := range o.secrets { // a reader may compute further secrets from them
		e.secrets.Add(text)
	}
}

// CloseOutputs ends a round by evaluating the outputs that it has read. It returns false when the
// resources of the round are of no use: another one is needed, or a circle was reported.
func (e *Env) CloseOutputs(evaluate func(OutputKey) Output) bool {
	o := e.outputs
	if len(o.wanted) == 0 {
		return true
	}
	next, waits := map[OutputKey]Output{}, map[OutputKey]OutputKey{}
	for len(next)+len(waits) < len(o.wanted) { // an output may want further ones
		key := o.wanted[len(next)+len(waits)]
		out := evaluate(key)
		out.Found.Uses, out.isLocked = nil, out.IsWrong && e.locked
		if awaited, isWaiting := o.findAwaited(out.Found); isWaiting {
			waits[key] = awaited
		} else {
			next[key] = out
		}
	}
	moved := slices.IndexFunc(o.wanted, func(key OutputKey) bool {
		_, wasKnown := o.known[key]
		_, isKnown := next[key]
		return wasKnown != isKnown || !reflect.DeepEqual(o.known[key], next[key])
	})
	o.known, o.secrets, o.rounds = next, slices.Clone(e.secrets.Values()), o.rounds+1
	o.settings = map[string][]string{}
	for key, out := range next {
		o.settings[key.Instance.Type] = settings.Unite(o.settings[key.Instance.Type], out.Settings)
	}
	switch {
	case moved >= 0 && o.rounds >= maxRounds:
		e.refuseOutput(o.wanted[moved], fmt.Sprintf("%s has no final value after %d rounds", o.wanted[moved], maxRounds),
			"let no output decide its own instance, and keep chains of outputs short")
	case moved >= 0:
		o.IsPending = !e.sink.Budget.IsExhausted()
	case len(waits) > 0:
		e.refuseCircle(waits)
	}
	return moved < 0 && len(waits) == 0
}

// findAwaited returns an output that an evaluation has missed.
func (o *Outputs) findAwaited(found Found) (OutputKey, bool) {
	for _, id := range found.ListUnreadFacts() {
		if key, isOutput := o.missed[id]; isOutput {
			return key, true
		}
	}
	return OutputKey{}, false
}

// refuseCircle reports a circle among outputs of which each waits for another one.
func (e *Env) refuseCircle(waits map[OutputKey]OutputKey) {
	var chain []OutputKey
	key := e.outputs.wanted[slices.IndexFunc(e.outputs.wanted, func(key OutputKey) bool { return waits[key] != OutputKey{} })]
	for ; !slices.Contains(chain, key); key = waits[key] {
		chain = append(chain, key)
	}
	var b strings.Builder
	for _, link := range chain[slices.Index(chain, key):] {
		fmt.Fprintf(&b, "\n  %s: %s needs %s", entry.Line(e.outputs.places[waits[link]]), link, waits[link])
	}
	e.refuseOutput(key, "these outputs wait for each other:"+b.String(), "")
}

func (e *Env) refuseOutput(key OutputKey, message, suggestion string) {
	e.sink.Refuse(entry.Subject{ID: key.Instance.String()}.Problem(e.outputs.places[key], message, suggestion))
}

// NewWaitingOutput returns the output of an instance that waits for the ids of Found.ListUnreadFacts.
func NewWaitingOutput(ids []string) Output {
	return Output{IsWrong: true, Found: Found{Missing: ownfacts.Unread(ids...)}}
}

// Hide makes secrets of the strings and numbers in a value.
func (e *Env) Hide(v any) { e.hide(v) }

// checkOutput returns the mistake in reading an output, whatever the instances are. It returns nil for none.
func (e *Env) checkOutput(key OutputKey) *model.Advice {
	switch {
	case e.edition < 3:
		return &model.Advice{Message: "outputs are known from edition 3 on", Suggestion: "write edition: 3 in the manifest; $${output. is the text itself"}
	case e.outputs == nil:
		return &model.Advice{Message: "outputs are not known yet when includes and the keys of the manifest are read", Suggestion: "read the output in a resource"}
	}
	names, isUsed := e.outputs.declared[key.Instance.Type]
	switch {
	case !isUsed || slices.Contains(names, key.Name):
		return nil
	case len(names) == 0:
		return &model.Advice{Message: "the type " + key.Instance.Type + " has no outputs", Suggestion: "declare them under outputs in its type.yaml"}
	}
	suggestion := cmp.Or(entry.DidYouMean(e.suggest(key.Name, names)), "it has "+strings.Join(names, ", "))
	return &model.Advice{Message: fmt.Sprintf("the type %s has no output %q", key.Instance.Type, key.Name), Suggestion: suggestion}
}

// readOutput returns an output that checkOutput accepts, for a reader at a place.
func (e *Env) readOutput(key OutputKey, pos model.Pos, found *Found) Output {
	o := e.outputs
	if _, isUsed := o.declared[key.Instance.Type]; !isUsed {
		return Output{Absence: "the manifest uses no type " + key.Instance.Type + " with outputs", IsWrong: o.isPartial}
	}
	if _, isWanted := o.places[key]; !isWanted {
		o.wanted, o.places = append(o.wanted, key), entry.Put(o.places, key, pos)
	}
	out, isKnown := o.known[key]
	if !isKnown {
		id := fmt.Sprintf("%q", []string{key.Reader, key.Instance.String(), key.Name})
		out, o.missed = NewWaitingOutput([]string{id}), entry.Put(o.missed, id, key)
	}
	e.locked = e.locked || out.isLocked
	found.Add(Found{Missing: slices.Clip(out.Found.Missing), After: out.Found.After})
	return out
}

// followOutput is follow for the root output.
func (e *Env) followOutput(f Frame, n *yaml.Node, x *value.Expr, found *Found) (any, bool) {
	if len(x.Path) < 3 {
		e.refuse(f, n, x.Text+" names no output", "write ${output.TYPE.NAME.OUTPUT}, or $${output. for the text itself")
		return nil, false
	}
	key := f.Scope.outputKey(x.Path[0], x.Path[1], x.Path[2])
	if mistake := e.checkOutput(key); mistake != nil {
		e.refuse(f, n, x.Text+": "+mistake.Message, mistake.Suggestion)
		return nil, false
	}
	out := e.readOutput(key, f.File.Pos(n), found)
	return e.walk(out.Value, x.Path[3:]), !out.IsWrong
}

// describeMissingOutput is describeMissing for the root output.
func (e *Env) describeMissingOutput(f Frame, x *value.Expr, usual string) (message, suggestion string) {
	key := f.Scope.outputKey(x.Path[0], x.Path[1], x.Path[2])
	out := e.readOutput(key, model.Pos{}, &Found{})
	if out.Value == nil {
		return x.Text + ": " + out.Absence, usual
	}
	inner := &value.Expr{Text: x.Text, Root: strings.TrimSuffix(key.String(), "."+key.Name), Path: x.Path[2:]}
	return expressions.DescribeMissing(inner, out.Value, "", usual, e.suggest)
}

// outputInCode is condition.Names.Output.
func (e *Env) outputInCode(f Frame, pos model.Pos, key OutputKey, found *Found) (any, *condition.Error) {
	if mistake := e.checkOutput(key); mistake != nil {
		return nil, &condition.Error{Advice: *mistake}
	}
	out := e.readOutput(key, pos, found)
	switch {
	case out.IsWrong:
		return nil, &condition.Error{}
	case out.Value == nil:
		return nil, &condition.Error{Advice: model.Advice{Message: out.Absence, Suggestion: "write ?? and a default after it"}, NoValue: true}
	}
	return e.toNative(f, out.Value), nil
}

// listSettings returns the settings of the known outputs of a type. A text does not always tell the instance.
func (o *Outputs) listSettings(typ string) []string {
	if o == nil {
		return nil
	}
	return o.settings[typ]
}

// addAfter adds the references that are new. It writes to no list, because variables keep theirs.
func (f *Found) addAfter(refs []model.Value) {
	for i := range refs {
		if !slices.ContainsFunc(f.After, func(v model.Value) bool { return v.Text == refs[i].Text }) {
			f.After = append(slices.Clip(f.After), refs[i])
		}
	}
}
