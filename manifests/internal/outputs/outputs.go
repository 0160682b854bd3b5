// Package outputs resolves ${output.…} while a manifest is loaded. An output is a value that an instance (one use of a
// role) exports, like a Terraform module output. Packages manifests, eval and lower call it. Start at Rounds.Read and
// Rounds.Close.
//
// An output depends on all declarations of its instance, which may come after the expression that reads it. So the manifest
// is loaded repeatedly, in rounds, until the outputs stop changing. Each round uses the values from the previous round, and
// treats an output without a value like a fact that has not been read yet.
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

// maxRounds limits the number of rounds. Each output that depends on another output adds a round.
const maxRounds = 50

// Key names an output of an instance.
type Key struct {
	Instance model.Ref
	Name     string
	Reader   string // id of the reading instance, which may have a private instance of that name; or ""
}

// String returns the output's path as written in expressions.
func (k Key) String() string {
	return strings.Join([]string{value.OutputRoot, k.Instance.Type, k.Instance.Name, k.Name}, ".")
}

// Output is the result of evaluating an output.
type Output struct {
	Value    any    // nil if there is no value
	Absence  string // why Value is nil, if that is not an error
	IsWrong  bool   // it depends on an unread fact, or has an error (reported, or in Missing)
	Missing  model.Problems
	After    []model.Value // the resources that a reader of the output must run after
	Settings []string
	Facts    []string // see eval.Found

	IsUndeclared bool   // the manifest has no such instance
	Meant        string // id of an instance with a similar name

	IsLocked bool // IsWrong is caused by an unknown encrypted value or value of another host
}

// Waiting returns a placeholder for an output that depends on the given unread facts or unresolved outputs.
func Waiting(ids []string) Output {
	return Output{IsWrong: true, Missing: ownfacts.Unread(ids...)}
}

// Rounds holds the outputs across the repeated passes (rounds) of one load. The zero value is ready for the first round.
type Rounds struct {
	IsPending bool     // the load needs another round
	Secrets   []string // secrets found by the previous round

	declared  map[string][]string // output names of each type that the manifest uses
	listTypes func() []string     // returns the names of all types that are defined in folders
	isPartial bool                // a problem was reported, so a type may be missing
	known     map[Key]Output
	wanted    []Key // outputs read in the current round
	places    map[Key]model.Pos
	missed    map[string]Key      // unresolved outputs, by their placeholder id
	settings  map[string][]string // external inputs that the known outputs depend on, by type
	sink      *entry.Sink
	rounds    int
}

// Open starts a round, after the types are read. declared maps each type to its output names.
func (o *Rounds) Open(declared map[string][]string, listTypes func() []string, sink *entry.Sink) {
	o.listTypes = sync.OnceValue(listTypes)
	o.sink, o.declared, o.isPartial, o.wanted, o.places = sink, declared, sink.Count() > 0, nil, nil
}

// Close ends a round by evaluating the outputs that were read in it. It returns false if the round's resources must be
// discarded, because another round is needed or a cycle was reported.
func (o *Rounds) Close(evaluate func(Key) Output, secrets *entry.Secrets) bool {
	if len(o.wanted) == 0 {
		return true
	}
	next, waits := map[Key]Output{}, map[Key]Key{}
	for len(next)+len(waits) < len(o.wanted) { // evaluating an output may append to o.wanted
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

// reportUndeclared reports outputs of instances that do not exist. Otherwise a default could mask a misspelled name, and an
// empty `for_each` would prune resources.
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

// findAwaited returns the first unresolved output among the missing values.
func (o *Rounds) findAwaited(missing model.Problems) (Key, bool) {
	for _, id := range ownfacts.ListUnread(missing) {
		if key, isOutput := o.missed[id]; isOutput {
			return key, true
		}
	}
	return Key{}, false
}

// refuseCircle reports a dependency cycle among outputs.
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

// Check returns an error if key names an unknown type or output. It does not check that the instance exists.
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

// Read returns an output that passed Check, or a placeholder if it is not resolved yet. pos is the position of the reading
// expression.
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

// ListSettings returns the external inputs (see package settings) of all known outputs of a type. It works per type,
// because an expression may compute the instance name.
func (o *Rounds) ListSettings(typ string) []string {
	if o == nil {
		return nil
	}
	return o.settings[typ]
}
