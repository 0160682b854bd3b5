// Package mapuse finds the uses of a map variable in the passages that a load on the controller could not evaluate, for
// example behind a declared fact, and reports how they may read an entry. Package payload calls it. The search is by
// pattern, and rates an unknown pattern as Whole or Computed. Start at Find.
package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// Reach is the way in which a use may read an entry that belongs to another host.
type Reach int

// The values of Reach.
const (
	None     Reach = iota // the use selects other entries, or reads only the keys
	Whole                 // the use reads a map that contains the entry
	Computed              // the use computes the key, or is in a loop under a condition
	Looped                // the use reads the entry in a loop over the map, or over a group that has the host
	Named                 // the use spells the key
)

// Use is one occurrence of a variable, or of another name for it.
type Use struct {
	model.Pos
	Text    string // the variable and its selectors, as written
	IsJinja bool

	// Probe is an expression that the load has evaluated, and whose result changes if the use reads an entry. It is zero
	// if there is none.
	Probe Probe

	passage    *outside.Passage
	start      int // the offset of the use in the passage
	selectors  []selector
	isKeysOnly bool
}

// Probe identifies an element of outside.Passage.Values.
type Probe struct {
	Passage    model.Pos
	Expression string
}

// selector is one step into a map. A selector with the reach None selects the host's own entry.
type selector struct {
	reach  Reach
	key    string   // for Named
	loop   string   // for Looped in Jinja: a variable of the loop
	groups []string // for Looped: the groups whose hosts are the keys; nil for all keys
}

// Key is a map key on the path to an entry.
type Key struct {
	Name      string
	IsForeign bool     // it names another host, or a group that the host is not in
	Groups    []string // the groups of the host that it names
}

// Reach returns how u may read the entry at path, which omits the variable's name. If path has several foreign keys, the
// least explicit selector decides.
func (u Use) Reach(path []Key) Reach {
	reach := Named
	for n, key := range path {
		switch {
		case n >= len(u.selectors) && u.isKeysOnly:
			return None
		case n >= len(u.selectors):
			if key.IsForeign || reach == Looped {
				return Whole
			}
		case !u.selectors[n].mayMatch(key):
			return None
		case key.IsForeign:
			reach = min(reach, u.selectors[n].reach)
		case reach == Looped && u.selectors[n].reach == Computed:
			reach = Computed
		}
	}
	return reach
}

// MayBeDisabled reports whether a declared fact decides if the resource with the use is enabled.
func (u Use) MayBeDisabled() bool {
	return u.IsEvaluated() || u.passage != nil && u.passage.State == outside.Undecided
}

// IsEvaluated reports whether the load has evaluated the use as if its resource were enabled.
func (u Use) IsEvaluated() bool { return u.passage != nil && u.passage.State == outside.Conditional }

// CountSelectors returns how many keys of an entry's path the use selects.
func (u Use) CountSelectors() int { return len(u.selectors) }

func (s selector) mayMatch(key Key) bool {
	switch {
	case s.reach == None:
		return !key.IsForeign
	case s.reach == Named:
		return s.key == key.Name
	case s.groups != nil && key.IsForeign:
		return slices.ContainsFunc(s.groups, func(group string) bool { return slices.Contains(key.Groups, group) })
	}
	return true
}

// Find returns the uses of a variable in passages. In place of an alias or a loop, it returns the uses of the new name.
func Find(name string, passages []outside.Passage) []Use {
	s := search{passages: passages, isOpen: map[string]bool{}}
	return s.rateIndirect(s.findVariable(name))
}

type search struct {
	passages []outside.Passage
	isOpen   map[string]bool // the variables whose aliases are being followed
}

func (s search) findVariable(name string) (uses []Use) {
	if s.isOpen[name] {
		return nil
	}
	s.isOpen[name] = true
	defer delete(s.isOpen, name)
	for n := range s.passages {
		uses = append(uses, s.followAll(locate(&s.passages[n], "var."+name, name))...)
		uses = append(uses, findComputedNames(&s.passages[n], name)...)
	}
	return uses
}

func (s search) followAll(places []place) (uses []Use) {
	for _, at := range places {
		uses = append(uses, s.follow(at)...)
	}
	return uses
}

var (
	bareBefore  = model.Pattern(`^(?:\$\{|\{\{)\s*$`)
	bareAfter   = model.Pattern(`^\s*\}\}?\s*$`)
	setBefore   = model.Pattern(`\{%[-+]?\s*set\s+(\w+)\s*=\s*$`)
	tagEnd      = model.Pattern(`^\s*[-+]?%\}`)
	loopBefore  = model.Pattern(`\{%[-+]?\s*for\s+(?:(\w+)\s*,\s*)?(\w+)\s+in\s+$`)
	valuesAfter = model.Pattern(`^\s*(?:\.(?:items|values)\(\)|\|\s*(dictsort|items|dict2items))(?:\s*\|\s*(?:sort|list))*\s*(?:[-+]?%\}|if\b)`)
	keysBefore  = model.Pattern(`(?:\b(?:len|keys)\(\s*|\bin\s+|\{%-?\s*(?:el)?if\s+(?:not\s+)?)$`)
	keysEnd     = model.Pattern(`^\s*(?:[-)}%"']|\|\s*sort\b|(?:and|or|if|else)\b|\?|$)|^[ \t]*\r?\n`)
	keysAfter   = model.Pattern(`^\s*(?:\.keys\(\)|\|\s*(?:length|count|list|sort)\b|is\s+(?:not\s+)?(?:defined|mapping)\b)`)
)

// follow returns the use at a place. If the place gives the value another name, it returns the uses of that name instead.
func (s search) follow(at place) []Use {
	isBare := bareBefore().MatchString(at.before) && bareAfter().MatchString(at.after)
	set, loop := setBefore().FindStringSubmatch(at.before), loopBefore().FindStringSubmatch(at.before)
	values := valuesAfter().FindStringSubmatch(at.after)
	switch alias, isWhole := s.findAlias(at); {
	case isBare && !at.passage.IsItem && lastKey(at.passage) == "for_each":
		return s.followForEach(at)
	case isBare && isWhole:
		return at.prepend(s.findVariable(alias))
	case isBare && alias != "": // the result is a part of a variable, so it does not show which entries are read
		at.Probe = Probe{}
	case set != nil && tagEnd().MatchString(at.after):
		at.alias = set[1]
		return at.prepend(s.followAll(s.locateLocal(at, at.alias)))
	case loop != nil && values != nil:
		return s.followLoop(at, loop[2], values[1] == "dict2items")
	}
	at.isKeysOnly = keysAfter().MatchString(at.after) || keysBefore().MatchString(at.before) && keysEnd().MatchString(at.after)
	return []Use{at.Use}
}

// findAlias is like findName, but also returns the property of an instance that a fact may disable. Such a property is a
// variable that the role's passages use.
func (s search) findAlias(at place) (name string, isWhole bool) {
	if key := lastKey(at.passage); at.MayBeDisabled() && !at.passage.IsItem && key != "for_each" && len(s.findVariable(key)) > 0 {
		return key, true
	}
	return findName(at.passage)
}

// prepend makes the uses of a new name relative to the variable at the place.
func (at place) prepend(uses []Use, more ...selector) []Use {
	isComputed := func(s selector) bool { return s.reach == Computed }
	for n := range uses {
		u := &uses[n]
		if slices.ContainsFunc(at.selectors, isComputed) && u.Probe == (Probe{}) {
			u.Pos, u.Text, u.IsJinja = at.Pos, at.Text, at.IsJinja
			if !slices.ContainsFunc(u.selectors, isComputed) {
				u.Probe = at.Probe
			}
		}
		outer := slices.Concat(at.selectors, more)
		for i, s := range outer {
			if s.reach == Looped && s.loop != "" && u.passage == at.passage { // the new name may be under more conditions
				outer[i].reach = rateConditions(u.passage.Text, u.start, s.loop, at.alias, word().FindString(at.Text))
			}
		}
		u.selectors = append(outer, u.selectors...)
	}
	return uses
}

// followForEach returns the uses of each.value in the declaration that has the `for_each`, and in templates and Jinja.
func (s search) followForEach(at place) []Use {
	if s.isOpen["each.value"] { // an inner loop over the item
		at.Probe = Probe{}
		return []Use{at.Use}
	}
	s.isOpen["each.value"] = true
	defer delete(s.isOpen, "each.value")
	own, every := at.passage.Keys[:len(at.passage.Keys)-1], selector{reach: Looped}
	var places []place
	for n := range s.passages {
		p := &s.passages[n]
		isOwn := p.File == at.File && (isDefault(p) || len(p.Keys) >= len(own) && slices.Equal(p.Keys[:len(own)], own))
		if isOwn && lastKey(p) == "when" && strings.Contains(p.Text, "each.") && p.State != outside.Undecided {
			every.reach = Computed
		}
		if isOwn || p.IsJinja || p.Line == 0 && !s.isOfOtherResources(p, own) {
			places = append(places, locate(p, "each.value", "each.value")...)
		}
	}
	return rateInJinja(at.prepend(s.followAll(places), every), len(at.selectors))
}

// rateInJinja sets the reach of the selector with index n, which is a `for_each`, by the Jinja conditions around each use.
func rateInJinja(uses []Use, n int) []Use {
	for _, u := range uses {
		if p := u.passage; p != nil && (p.IsJinja || p.Line == 0) && u.selectors[n].reach == Looped { // a template has no line
			u.selectors[n].reach = rateForEach(p.Text, u.start)
		}
	}
	return uses
}

// isOfOtherResources reports whether a template is named, and only by resources other than the declaration at keys.
func (s search) isOfOtherResources(template *outside.Passage, keys []string) (isNamed bool) {
	for n := range s.passages {
		if p := &s.passages[n]; p != template && mayRender(p.Text, template.File) {
			if p.State < outside.Conditional || p.Line == 0 || slices.Equal(p.Keys[:max(0, len(p.Keys)-1)], keys) {
				return false
			}
			isNamed = true
		}
	}
	return isNamed
}

// followLoop returns the uses of the item of a Jinja loop over a map's values. With isPair, the item has a key and a value.
func (s search) followLoop(at place, item string, isPair bool) (uses []Use) {
	for _, inner := range s.locateLocal(at, item) {
		if isPair && len(inner.selectors) > 0 {
			if inner.selectors[0].key == "key" {
				continue
			}
			inner.selectors = inner.selectors[1:]
		}
		every := selector{reach: Computed}
		if inner.passage == at.passage {
			every = selector{reach: Looped, loop: item}
		}
		if isPair && inner.Text == item {
			uses = append(uses, at.prepend([]Use{inner.Use}, selector{reach: Computed})...)
		} else {
			uses = append(uses, at.prepend(s.follow(inner), every)...)
		}
	}
	return uses
}

var includeTag = model.Pattern(`\{%[-+]?\s*(?:include|import|from)\b|['"]template['"]`)

// locateLocal returns the occurrences of a Jinja variable between the place that defines it and the end of the
// enclosing loop, and in the templates that this text may include.
func (s search) locateLocal(at place, name string) []place {
	end := findLoopEnd(at.passage.Text, at.end)
	places := slices.DeleteFunc(locate(at.passage, "", name), func(p place) bool {
		loop := findLoop(listBlocks(at.passage.Text, p.start), name)
		isShadowed := loop != nil && loop.start > at.end && loop.body <= p.start
		return p.start < at.end || p.start >= end || isShadowed
	})
	if scope := at.passage.Text[at.end:end]; includeTag().MatchString(scope) {
		for n := range s.passages {
			if p := &s.passages[n]; p.Line == 0 && p != at.passage && mayRender(scope, p.File) {
				for _, other := range locate(p, "", name) {
					other.before = "" // do not follow it, because templates may include each other
					places = append(places, other)
				}
			}
		}
	}
	return places
}
