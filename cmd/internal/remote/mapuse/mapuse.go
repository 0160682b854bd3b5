// Package mapuse finds the uses of a map variable in the text of manifests and templates, and reports how they may read
// an entry. Package payload needs this where a load on the controller cannot evaluate an expression, for example behind
// a declared fact. The search is by pattern, so it misses a variable whose name is computed. Start at Find.
package mapuse

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Reach is the way in which a use may read an entry that belongs to another host.
type Reach int

// The values of Reach.
const (
	None     Reach = iota // the use selects other entries, or reads only the keys
	PassedOn              // the use gives the map another name, whose uses are listed separately
	Whole                 // the use reads the map as a whole
	Computed              // the use computes the key
	Looped                // the use is in a loop over the map, or over a group that has the host
	Named                 // the use spells the key
)

// Use is one occurrence of a variable.
type Use struct {
	Text string // the variable and its selectors, as written

	selectors  []selector
	isKeysOnly bool
	isPassedOn bool
}

// selector is one step into a map. A selector with the reach None selects the host's own entry.
type selector struct {
	reach Reach
	key   string // for Named
	group string // for Looped: the group whose hosts are the keys; "" for all keys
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
		case n < len(u.selectors) && !u.selectors[n].mayMatch(key):
			return None
		case n >= len(u.selectors) && u.isKeysOnly:
			return None
		case n >= len(u.selectors) && u.isPassedOn:
			return PassedOn
		case !key.IsForeign:
		case n < len(u.selectors):
			reach = min(reach, u.selectors[n].reach)
		default:
			return Whole
		}
	}
	return reach
}

func (s selector) mayMatch(key Key) bool {
	switch {
	case s.reach == None:
		return !key.IsForeign
	case s.reach == Named:
		return s.key == key.Name
	case s.group != "" && key.IsForeign:
		return slices.Contains(key.Groups, s.group)
	}
	return true
}

// Find returns the uses of a variable in texts, including those under another name: an alias or a loop's item.
func Find(name string, texts []string) []Use {
	s := search{texts: texts, isOpen: map[string]bool{}}
	return s.findVariable(name)
}

type search struct {
	texts  []string
	isOpen map[string]bool // the variables whose aliases are being followed
}

func (s search) findVariable(name string) (uses []Use) {
	if s.isOpen[name] {
		return nil
	}
	s.isOpen[name] = true
	defer delete(s.isOpen, name)
	for _, text := range s.texts {
		for _, at := range locate(text, "var."+name, name) {
			uses = append(uses, s.follow(at)...)
		}
	}
	return uses
}

var (
	aliasBefore = model.Pattern(`(?:(\w+):\s*\{?\s*default|(\w+)):\s*["']?(?:\$\{|\{\{)\s*$`)
	aliasAfter  = model.Pattern(`^\s*\}\}?["']?[ \t]*(?:[,}#\r\n]|$)`)
	loopBefore  = model.Pattern(`\bfor\s+(?:\w+\s*,\s*)?(\w+)\s+in\s+$`)
	valuesAfter = model.Pattern(`^\s*(?:\.(?:items|values)\(\)|\|\s*(?:dictsort|items)\b)`)
	pairsAfter  = model.Pattern(`^\s*\|\s*dict2items\b`)
	keysBefore  = model.Pattern(`(?:\b(?:len|keys)\(\s*|\bin\s+|\{%-?\s*(?:el)?if\s+(?:not\s+)?)$`)
	keysEnd     = model.Pattern(`^\s*(?:[-)}%"']|\|\s*sort\b|(?:and|or|if|else)\b|\?|$)|^[ \t]*\r?\n`)
	keysAfter   = model.Pattern(`^\s*(?:\.keys\(\)|\|\s*(?:length|count|list|sort)\b|is\s+(?:not\s+)?(?:defined|mapping)\b)`)
)

// follow returns the use at a place. If the use is an alias or a loop, it adds the uses of the new name.
func (s search) follow(at place) []Use {
	use := at.Use
	every := slices.Concat(use.selectors, []selector{{reach: Looped}})
	var inner []Use
	switch alias, item := at.findAlias(), loopBefore().FindStringSubmatch(at.before); {
	case alias == "for_each" || alias == "loop" || item != nil && pairsAfter().MatchString(at.after):
		use.selectors, inner = every, s.findItems(at.text, alias)
	case alias != "":
		inner = s.findVariable(alias)
	case item != nil && valuesAfter().MatchString(at.after):
		use.selectors, inner = every, listUses(locate(at.text, "", item[1]))
	default:
		use.isKeysOnly = at.readsKeysOnly()
	}
	use.isPassedOn = len(inner) > 0
	uses := []Use{use}
	for _, u := range inner {
		u.selectors = slices.Concat(use.selectors, u.selectors)
		uses = append(uses, u)
	}
	return uses
}

// findItems returns the uses of the item if key is for_each. They are in the text of the loop, or in any template.
func (s search) findItems(text, key string) []Use {
	if key != "for_each" {
		return nil
	}
	places := locate(text, "each.value", "")
	for _, other := range s.texts {
		places = append(places, locate(other, "", "each.value")...)
	}
	return listUses(places)
}

func listUses(places []place) (uses []Use) {
	for _, at := range places {
		uses = append(uses, at.Use)
	}
	return uses
}

// findAlias returns the YAML key whose whole value is the use, or "".
func (at place) findAlias() string {
	m := aliasBefore().FindStringSubmatch(at.before)
	if m == nil || !aliasAfter().MatchString(at.after) {
		return ""
	}
	return strings.Join(m[1:], "")
}

func (at place) readsKeysOnly() bool {
	return keysAfter().MatchString(at.after) || keysBefore().MatchString(at.before) && keysEnd().MatchString(at.after)
}
