package eval

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// ownFacts are the facts that a manifest declares.
type ownFacts struct {
	byName   map[string]*ownFact
	shared   map[string]*ownFact // by their names with those of their instances
	declared []string            // their names
	names    []string            // the same, with those of settle
	values   ownfacts.Values
	inTypes  bool     // a type declares facts
	wanted   []string // ids of the unread facts that are used outside of resources
}

type ownFact struct {
	id    string
	frame Frame
	key   *yaml.Node
	node  *yaml.Node // its properties
	value any        // nil while it is not known
	asked bool
}

// IsUnreadFact reports whether a problem of Found.Missing stands for a fact that was not read.
func IsUnreadFact(p model.Problem) bool { return ownfacts.IsUnread(p) }

// ListUnreadFacts returns the ids of the facts that an evaluation waits for.
func (f *Found) ListUnreadFacts() (ids []string) { return ownfacts.ListUnread(f.Missing) }

// HasOwnFacts reports whether the manifest or one of its types declares a fact. An output counts as one,
// because a value waits for it in the same way. So does a missing fact of another host, from its first use on.
func (e *Env) HasOwnFacts() bool {
	return len(e.own.byName) > 0 || e.own.inTypes || e.Peers().HasMissing
}

// WantFacts notes unread facts that something other than a resource waits for.
func (e *Env) WantFacts(ids []string) { e.own.wanted = append(e.own.wanted, ids...) }

// WantedFacts returns the ids that WantFacts has noted.
func (e *Env) WantedFacts() []string { return e.own.wanted }

// FactFailure returns why a fact that was read has no value, or nil.
func (e *Env) FactFailure(id string) error { return e.own.values.Failure(id) }

// DeclaresFact reports whether a key under facts is the valid declaration of its name in a scope.
func (e *Env) DeclaresFact(s *Scope, key *yaml.Node) bool {
	fact := e.findFact(s, key.Value)
	return fact != nil && fact.key == key && fact.frame.Scope == s
}

// RefuseOwnFacts refuses the unread facts in a value that is needed before any fact is read.
func (e *Env) RefuseOwnFacts(f Frame, n *yaml.Node, found Found) {
	for _, id := range found.ListUnreadFacts() {
		if outside.IsPeerFact(id) {
			e.refuse(f, n, "a fact of another host is not known yet when the "+f.Property+" is read", "use a variable")
			continue
		}
		_, name, _ := strings.Cut(id, "#")
		e.refuse(f, n, fmt.Sprintf("host.%s is declared under facts, and is not known yet when the %s is read", name, f.Property),
			"use a variable, or a fact that settle knows itself")
	}
}

// DecideOrWait is Decide for a when that may use a fact which was not read. It returns the ids of such facts.
func (e *Env) DecideOrWait(f Frame, n *yaml.Node) (off string, unread []string, ok bool) {
	mayWait := e.HasOwnFacts()
	if mayWait && !e.partial {
		v, ok := e.readCondition(f, n)
		if !ok {
			return "", nil, false
		}
		if _, found, _ := e.evaluateCondition(f, v); len(found.ListUnreadFacts()) > 0 {
			return "", found.ListUnreadFacts(), true
		}
	}
	off, ok = e.Decide(f, n)
	if !mayWait && e.HasOwnFacts() { // the condition has missed a fact of another host
		return e.DecideOrWait(f, n)
	}
	return off, nil, ok
}

var factName = model.Pattern(schema.FactName)

// declareFacts declares the facts of all files.
func (e *Env) declareFacts(files []Source, in outside.Inputs) {
	e.own.values = ownfacts.Values{Readings: in.Readings, Given: &e.facts.Own, Sink: e.sink}
	for _, isOff := range []bool{false, true} { // a file that is off gives way
		for _, s := range files {
			if n := parse.Lookup(s.Root, "facts"); n != nil && s.IsOff == isOff && !parse.IsNull(n) {
				e.declareFactsOf(s, n)
			}
		}
	}
}

func (e *Env) declareFactsOf(s Source, n *yaml.Node) {
	f := newFrame(s.File, "facts")
	f.Dir, f.Scope, f.MayBeOff = s.Dir, s.Scope, true
	switch {
	case n.Kind != yaml.MappingNode:
		_, _ = e.reader(f).RefuseForm(n, "a map of facts", "write each on a line of its own: NAME: {command: …}")
		return
	case s.Scope != nil && !s.Scope.isClosed:
		e.refuse(f, n, "a file that is included with vars or for_each cannot declare facts", "declare them in the manifest, or write a type")
		return
	}
	for key, under := range parse.Pairs(n) {
		switch other := e.findFact(s.Scope, key.Value); {
		case !factName().MatchString(key.Value):
			e.refuse(f, key, parse.Quote(key.Value)+" cannot be the name of a fact", "use letters, digits and _")
		case s.Scope != nil:
			s.Scope.facts, e.own.inTypes = entry.Put(s.Scope.facts, key.Value, &ownFact{frame: f, key: key, node: under}), true
		case other == nil:
			id := model.Ref{Type: model.FactType, Name: key.Value}.String()
			e.own.byName = entry.Put(e.own.byName, key.Value, &ownFact{id: id, frame: f, key: key, node: under})
			e.own.declared, e.own.names = append(e.own.declared, key.Value), append(e.listFactNames(nil), key.Value)
		case other.key != key && !s.IsOff:
			e.refuse(f, key, fmt.Sprintf("the fact %s is already declared at %s", key.Value, entry.Line(other.frame.File.Pos(other.key))),
				"give one of them another name")
		}
	}
}

// findFact returns the declared fact that a name stands for in a scope, nil for none.
func (e *Env) findFact(s *Scope, name string) *ownFact {
	if !s.IsClosed() {
		return e.own.byName[name]
	}
	if s.facts[name] == nil && s.outer != nil && s.outer.facts[name] != nil {
		own := *s.outer.facts[name]
		own.id, own.frame.Scope = model.Ref{Type: model.FactType, Name: s.instance + "/" + name}.String(), s
		s.facts = entry.Put(s.facts, name, &own)
	}
	return cmp.Or(s.facts[name], e.own.byName[name])
}

// seesOwnFacts reports whether a scope has any declared fact.
func (e *Env) seesOwnFacts(s *Scope) bool { return len(e.listFactNames(s)) > len(outside.FactNames) }

// listFactNames returns the names of all facts in a scope.
func (e *Env) listFactNames(s *Scope) []string {
	names := e.own.names
	if names == nil {
		names = outside.FactNames
	}
	if names = slices.Clip(names); e.own.inTypes && s.IsClosed() {
		names = append(names, slices.Sorted(maps.Keys(cmp.Or(s.outer, s).facts))...)
	}
	return names
}

// RefuseUnknownGiven refuses a value from outside for the fact of an instance that the manifest does not have.
func (e *Env) RefuseUnknownGiven(ids []string) {
	if !e.locked {
		ownfacts.RefuseUnknown(e.facts.Own, ids, e.sink)
	}
}

// evaluateFact returns the value of a declared fact. It returns false when the fact has none yet.
func (e *Env) evaluateFact(fact *ownFact, found *Found) (any, bool) {
	if !fact.asked {
		fact.asked = true // first, because its default may lead back to it
		fact.value = e.readFact(fact, &e.own.values)
		if ownfacts.IsSecret(fact.node) {
			e.hide(ownfacts.SelectSecret(fact.node, fact.value))
		}
	}
	if fact.value == nil {
		found.Add(Found{Missing: ownfacts.Unread(fact.id)})
	}
	return fact.value, fact.value != nil
}

func (e *Env) readFact(fact *ownFact, from *ownfacts.Values) any {
	return from.Read(fact.id, fact.key.Value, fact.node, func(n *yaml.Node) (any, bool) {
		v, _, ok := e.Evaluate(fact.frame, n)
		return v, ok
	})
}

// NewWaitingItem returns the item that stands for those of a for_each which waits for facts.
func NewWaitingItem(facts []string) Item {
	return Item{Unknown: true, unread: strings.Join(facts, "\n")}
}

// ListUnreadFacts returns the facts of NewWaitingItem, and nil for any other item and for nil.
func (i *Item) ListUnreadFacts() []string {
	if i == nil || i.unread == "" {
		return nil
	}
	return strings.Split(i.unread, "\n")
}
