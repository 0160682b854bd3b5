// Package outputs holds the outputs of instances while a manifest is loaded.
//
// An output needs the properties from all declarations of its instance, and these may come after its
// reader. So a manifest that reads outputs is loaded in rounds. Each round reads the values that the one
// before has found, and an output without one is missed like an unread fact. The last round finds the
// values that it has read.
package outputs

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/manifests/internal/settings"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// maxRounds bounds the rounds. A chain of outputs takes one for each link.
const maxRounds = 50

// Key names an output of an instance.
type Key struct {
	Instance model.Ref
	Name     string
	Reader   string // the id of the instance whose type reads it, and may have a private instance of that name; "" for none
}

// String returns the path of the output.
func (k Key) String() string {
	return strings.Join([]string{value.OutputRoot, k.Instance.Type, k.Instance.Name, k.Name}, ".")
}

// Output is the result of evaluating an output.
type Output struct {
	Value    any    // nil for none
	Absence  string // why there is none, if that is no mistake
	IsWrong  bool   // it waits for a fact, or its mistake is in Missing or was reported
	Missing  model.Problems
	After    []model.Value // references to the resources that it requires
	Settings []string

	IsUndeclared bool   // the manifest lacks the instance
	Meant        string // the id of an instance with nearly that name

	IsLocked bool // it is wrong because a value of another machine, or an encrypted one, is not known
}

// Waiting returns the output of an instance that waits for unread facts, or for other outputs.
func Waiting(ids []string) Output {
	return Output{IsWrong: true, Missing: ownfacts.Unread(ids...)}
}

// Rounds is what the rounds of one load know of the outputs. The zero value is that of the first round.
type Rounds struct {
	IsPending bool     // the load needs another round
	Secrets   []string // that the last round has found

	declared  map[string][]string // the names of the outputs of each type that the manifest uses
	listTypes func() []string     // the names of all folders
	isPartial bool                // a type could not be read
	known     map[Key]Output
	wanted    []Key // in the present round
	places    map[Key]model.Pos
	missed    map[string]Key      // by the ids under which values wait for them
	settings  map[string][]string // of the known outputs, by type
	sink      *entry.Sink
	rounds    int
}

// Open begins a round, once the types are read. declared has the names of their outputs.
func (o *Rounds) Open(declared map[string][]string, listTypes func() []string, sink *entry.Sink) {
	o.listTypes = sync.OnceValue(listTypes)
	o.sink, o.declared, o.isPartial, o.wanted, o.places = sink, declared, sink.Count() > 0, nil, nil
}

// Close ends a round by evaluating the outputs that it has read. It returns false when the
// resources of the round are of no use: another one is needed, or a circle was reported.
func (o *Rounds) Close(evaluate func(Key) Output, secrets *entry.Secrets) bool {
	if len(o.wanted) == 0 {
		return true
	}
	next, waits := map[Key]Output{}, map[Key]Key{}
	for len(next)+len(waits) < len(o.wanted) { // an output may want further ones
		key := o.wanted[len(next)+len(waits)]
		out := evaluate(key)
		if awaited, isWaiting := o.findAwaited(out.Missing); isWaiting {
			waits[key] = awaited
		} else {
			next[key] = out
		}
	}
	moved := slices.IndexFunc(o.wanted, func(key Key) bool {
		_, wasKnown := o.known[key]
		_, isKnown := next[key]
		return wasKnown != isKnown || !reflect.DeepEqual(o.known[key], next[key])
	})
	o.known, o.Secrets, o.rounds = next, slices.Clone(secrets.Values()), o.rounds+1
	o.settings = map[string][]string{}
	for key, out := range next {
		o.settings[key.Instance.Type] = settings.Unite(o.settings[key.Instance.Type], out.Settings)
	}
	switch {
	case moved >= 0 && o.rounds >= maxRounds:
		o.refuse(o.wanted[moved], fmt.Sprintf("%s has no final value after %d rounds", o.wanted[moved], maxRounds),
			"let no output decide its own instance, and keep chains of outputs short")
	case moved >= 0:
		o.IsPending = !o.sink.Budget.IsExhausted()
	case len(waits) > 0:
		o.refuseCircle(waits)
	default:
		o.reportUndeclared()
	}
	return moved < 0 && len(waits) == 0
}

// reportUndeclared keeps a reader's default from hiding a misspelled instance: an empty for_each prunes.
func (o *Rounds) reportUndeclared() {
	const advice = "declare it with when: false if it is meant to be absent"
	for _, key := range o.wanted {
		message := "the manifest has no instance " + key.Instance.String()
		if out := o.known[key]; out.Meant != "" {
			o.refuse(key, message+", but has "+out.Meant, "correct the name, or "+advice)
		} else if out.IsUndeclared {
			o.sink.Note(entry.Subject{}.Problem(o.places[key], message+", so "+key.String()+" has no value", advice))
		}
	}
}

// findAwaited returns an output that an evaluation has missed.
func (o *Rounds) findAwaited(missing model.Problems) (Key, bool) {
	for _, id := range ownfacts.ListUnread(missing) {
		if key, isOutput := o.missed[id]; isOutput {
			return key, true
		}
	}
	return Key{}, false
}

// refuseCircle reports a circle among outputs of which each waits for another one.
func (o *Rounds) refuseCircle(waits map[Key]Key) {
	var chain []Key
	key := o.wanted[slices.IndexFunc(o.wanted, func(key Key) bool { return waits[key] != Key{} })]
	for ; !slices.Contains(chain, key); key = waits[key] {
		chain = append(chain, key)
	}
	var b strings.Builder
	for _, link := range chain[slices.Index(chain, key):] {
		fmt.Fprintf(&b, "\n  %s: %s needs %s", entry.Line(o.places[waits[link]]), link, waits[link])
	}
	o.refuse(key, "these outputs wait for each other:"+b.String(), "")
}

func (o *Rounds) refuse(key Key, message, suggestion string) {
	o.sink.Refuse(entry.Subject{ID: key.Instance.String()}.Problem(o.places[key], message, suggestion))
}

// Check returns the mistake in reading an output, whatever the instances are. It returns nil for none.
func (o *Rounds) Check(key Key, suggest func(word string, known []string) string) *model.Advice {
	names, isUsed := o.declared[key.Instance.Type]
	switch {
	case !isUsed && !o.isPartial && !slices.Contains(o.listTypes(), key.Instance.Type):
		suggestion := cmp.Or(entry.DidYouMean(suggest(key.Instance.Type, o.listTypes())), "write ${output.TYPE.NAME.OUTPUT} with the name of a folder in types")
		return &model.Advice{Message: fmt.Sprintf("there is no type %q with outputs", key.Instance.Type), Suggestion: suggestion}
	case !isUsed || slices.Contains(names, key.Name):
		return nil
	case len(names) == 0:
		return &model.Advice{Message: "the type " + key.Instance.Type + " has no outputs", Suggestion: "declare them under outputs in its type.yaml"}
	}
	suggestion := cmp.Or(entry.DidYouMean(suggest(key.Name, names)), "it has "+strings.Join(names, ", ")+", and a name with a dot stands in brackets: ['example.com']")
	return &model.Advice{Message: fmt.Sprintf("the type %s has no output %q", key.Instance.Type, key.Name), Suggestion: suggestion}
}

// Read returns an output that Check accepts, for a reader at a place.
func (o *Rounds) Read(key Key, pos model.Pos) Output {
	if _, isUsed := o.declared[key.Instance.Type]; !isUsed {
		return Output{Absence: "the manifest uses no type " + key.Instance.Type + " with outputs", IsWrong: o.isPartial}
	}
	if _, isWanted := o.places[key]; !isWanted {
		o.wanted, o.places = append(o.wanted, key), entry.Put(o.places, key, pos)
	}
	out, isKnown := o.known[key]
	if !isKnown {
		id := fmt.Sprintf("%q", []string{key.Reader, key.Instance.String(), key.Name})
		out, o.missed = Waiting([]string{id}), entry.Put(o.missed, id, key)
	}
	return out
}

// ListSettings returns the settings of the known outputs of a type. A text does not always tell the instance.
func (o *Rounds) ListSettings(typ string) []string {
	if o == nil {
		return nil
	}
	return o.settings[typ]
}
