package payload

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/mapuse"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
)

// entryFilter decides which secret map entries of other hosts and groups one host gets. The host gets such an entry only
// if an expression selects its key, or loops over the map. If the host may read another host's entry in any other way,
// the filter refuses.
//
// It has two sources. A load without the entry shows whether the expressions that the controller can evaluate read it.
// Package mapuse covers the other expressions, such as those behind a declared fact.
type entryFilter struct {
	payload *Payload
	host    *hosts.Host
	machine *wire.Machine // as in inspector.inspect
	found   *inspection
	keys    *encrypted.Keys

	isBlind   bool // the host may evaluate expressions that found has not
	isPreview bool // only the refusal is needed

	texts func() []string         // see listTexts
	uses  map[string][]mapuse.Use // by variable
}

func (p *Payload) newEntryFilter(
	h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack, keys *encrypted.Keys,
) *entryFilter {
	return &entryFilter{
		payload: p, host: h, machine: machine, found: found, keys: keys, isBlind: found.lacksData(),
		texts: sync.OnceValue(func() []string { return p.listTexts(found, pack) }), uses: map[string][]mapuse.Use{},
	}
}

// entryRefusal is the problem for a map that cannot be filtered.
type entryRefusal struct {
	model.Problem
	variable string
}

// entrySet has the entries that the manifest uses alike, and whose paths differ only in their foreign keys. So a host may
// read the public keys of all its peers, and still get none of their private keys.
type entrySet struct {
	ids      []string // outside.JoinPath of each entry
	example  []string // the path of the first entry, up to its first foreign key
	reach    mapuse.Reach
	use      string // the text of a use that has this reach
	isUnseen bool   // a use that the load has not evaluated may read the entries without naming them
	isOfHost bool   // the entries belong to other hosts, and not to groups
}

// choose returns the ids of the entries among paths that the host does not get. load predicts the host's loads without
// the given entries.
func (f *entryFilter) choose(paths [][]string, load func(withheld []string) []*inspection) ([]string, *entryRefusal) {
	sets := f.listSets(paths)
	if f.isPreview {
		sets = slices.DeleteFunc(sets, func(s *entrySet) bool { return !s.mayBeRefused() })
	}
	if len(sets) == 0 {
		return nil, nil
	}
	t := trial{load: load, whole: load(nil)}
	readsNone := t.isUnread(listIDs(sets), mapuse.None)
	for _, set := range sets {
		if set.isUnseen && !set.isOfHost { // a key may equal a group's name by chance, so send these entries
			continue
		}
		isUnread := readsNone || t.isUnread(set.ids, set.reach)
		switch isOpen := t.isOpen(set, isUnread); {
		case isOpen && f.payload.mayRefuseEntries():
			return nil, f.refuse(set)
		case isOpen && f.payload.IsLocal: // nothing is sent
		case isOpen || isUnread:
			t.withheld = append(t.withheld, set.ids...)
		case !f.isPreview:
			t.withholdUnread(set.ids, set.reach)
		}
	}
	return t.withheld, nil
}

func listIDs(sets []*entrySet) (ids []string) {
	for _, set := range sets {
		ids = append(ids, set.ids...)
	}
	return ids
}

func (s *entrySet) mayBeRefused() bool {
	isUnnamed := s.reach == mapuse.Whole || s.reach == mapuse.PassedOn
	return s.isOfHost && (s.isUnseen || isUnnamed)
}

// trial compares loads that lack some entries with the load that has all.
type trial struct {
	load     func(withheld []string) []*inspection
	whole    []*inspection
	withheld []string
}

// isUnread reports whether the host loads the same manifest without the entries ids.
func (t *trial) isUnread(ids []string, reach mapuse.Reach) bool {
	isSame := haveSameResult
	if reach == mapuse.PassedOn { // the manifest's hash covers the whole value that is passed on
		isSame = haveSameProperties
	}
	return slices.EqualFunc(t.whole, t.load(slices.Concat(t.withheld, ids)), isSame)
}

// isOpen reports whether the host may read an entry of the set that no expression names. isUnread is the result of
// t.isUnread for the whole set.
func (t *trial) isOpen(set *entrySet, isUnread bool) bool {
	switch {
	case !set.mayBeRefused():
		return false
	case isUnread:
		return set.isUnseen
	case set.reach <= mapuse.Whole:
		return true
	}
	// An unseen use is harmless if the evaluated expressions select every entry anyway.
	return slices.ContainsFunc(set.ids, func(id string) bool { return t.isUnread([]string{id}, set.reach) })
}

// withholdUnread bisects a set of which the host reads at least one entry.
func (t *trial) withholdUnread(ids []string, reach mapuse.Reach) {
	if len(ids) == 1 || reach == mapuse.Looped {
		return
	}
	for half := range slices.Chunk(ids, (len(ids)+1)/2) {
		if t.isUnread(half, reach) {
			t.withheld = append(t.withheld, half...)
		} else {
			t.withholdUnread(half, reach)
		}
	}
}

// haveSameResult reports whether two loads have the same manifest, or fail with the same errors.
func haveSameResult(a, b *inspection) bool {
	return slices.Equal(a.Problems, b.Problems) && (a.Manifest == nil || isSameManifest(a.Manifest, b.Manifest))
}

// haveSameProperties is like haveSameResult, but compares only the evaluated properties of the resources.
func haveSameProperties(a, b *inspection) bool {
	if !haveSameResources(a.Manifest, b.Manifest) {
		return haveSameResult(a, b)
	}
	return slices.EqualFunc(a.Manifest.Resources, b.Manifest.Resources, func(a, b model.Resource) bool {
		return a.Digests.Evaluated == b.Digests.Evaluated
	})
}

// listSets groups the entries that have a foreign key. If the filter is blind, it omits the entries that a use names or
// loops over, because no load can show that the host does not read them.
func (f *entryFilter) listSets(paths [][]string) (sets []*entrySet) {
	byPattern, isListed := map[string]*entrySet{}, map[string]bool{}
	for _, path := range paths {
		id := outside.JoinPath(path)
		if isListed[id] || !f.payload.hasForeignKey(f.host, path) {
			continue
		}
		isListed[id] = true
		set, pattern := f.describe(path)
		if f.isBlind && set.reach >= mapuse.Looped {
			continue
		}
		key := fmt.Sprint(outside.JoinPath(pattern), set.reach, set.isUnseen, set.isOfHost)
		if byPattern[key] == nil {
			byPattern[key] = &set
		}
		byPattern[key].ids = append(byPattern[key].ids, id)
	}
	for _, key := range slices.Sorted(maps.Keys(byPattern)) {
		sets = append(sets, byPattern[key])
	}
	return sets
}

// describe returns the set for one entry without its ids, and the entry's path with "*" for each foreign key.
func (f *entryFilter) describe(path []string) (set entrySet, pattern []string) {
	keys, isBelowOwn := make([]mapuse.Key, len(path)-1), false
	pattern = slices.Clone(path)
	for n, name := range path[1:] {
		keys[n] = mapuse.Key{Name: name, IsForeign: f.payload.inventory.IsForeign(f.host, name)}
		named := f.payload.inventory.FindNamed(name)
		if named != nil {
			keys[n].Groups = named.Groups
		}
		if !keys[n].IsForeign {
			isBelowOwn = isBelowOwn || named != nil
			continue
		}
		if pattern[n+1] = "*"; set.example == nil {
			set.example, set.isOfHost = path[:n+2], named != nil && !isBelowOwn
		}
	}
	f.addUses(&set, path[0], keys)
	return set, pattern
}

// addUses sets the fields of set that depend on how the manifest uses the variable.
func (f *entryFilter) addUses(set *entrySet, variable string, keys []mapuse.Key) {
	set.isUnseen = f.found.NeedsHost
	for _, use := range f.findUses(variable) {
		reach := use.Reach(keys)
		isOpen := reach == mapuse.Whole || reach == mapuse.Computed
		isUnseen := isOpen && f.isBlind && !f.found.hasEvaluated(use.Text)
		if isUnseen || reach > set.reach && !set.isUnseen {
			set.use = use.Text
		}
		set.reach, set.isUnseen = max(set.reach, reach), set.isUnseen || isUnseen
	}
}

func (f *entryFilter) findUses(name string) []mapuse.Use {
	uses, isKnown := f.uses[name]
	if !isKnown {
		uses = mapuse.Find(name, f.texts())
		f.uses[name] = uses
	}
	return uses
}

// refuse returns the problem for a set.
func (f *entryFilter) refuse(set *entrySet) *entryRefusal {
	last := len(set.example) - 1
	variable, other := strings.Join(set.example[:last], "."), set.example[last]
	reader := set.use
	if reader == "" {
		reader = "a file on the host"
	}
	return &entryRefusal{variable: set.example[0], Problem: model.Problem{
		File: filepath.Base(f.payload.Path),
		Message: fmt.Sprintf("%s may read the secret of %s in %s, which is not sent to %s, because no expression names that key",
			reader, other, variable, f.host.Name),
		Suggestion: fmt.Sprintf(`use only the host's own entry, var.%[1]s[inventory.name]; name each entry that it may get, `+
			`as in var.%[1]s[%[2]q]; or move each entry into the variables of its host`, variable, other),
	}}
}

// hasEvaluated reports whether the load has evaluated a ${…} expression with the use as often as the files spell it.
func (f *inspection) hasEvaluated(use string) bool {
	if f.Manifest == nil || !strings.HasPrefix(use, "var.") {
		return false
	}
	evaluated := map[model.ValueUse]bool{}
	for n := range f.Manifest.Resources {
		r := &f.Manifest.Resources[n]
		if _, waits := r.Spec.(*model.Waiting); waits {
			continue
		}
		for _, v := range r.Origin.Values {
			if strings.Contains(v.Expression, use) {
				evaluated[model.ValueUse{Expression: v.Expression, Pos: v.Pos}] = true
			}
		}
	}
	written := 0
	for _, text := range slices.Concat(f.Texts, f.valueTexts) {
		written += strings.Count(string(text), use)
	}
	return len(evaluated) >= max(written, 1)
}

// maxTemplate is the size of the largest unread file that listTexts searches.
const maxTemplate = 1 << 20

// listTexts returns the texts in which the host may evaluate expressions. If the load lacked data, it adds the sent files
// whose names these texts mention, because the host may render or include them.
func (p *Payload) listTexts(found *inspection, pack *site.Pack) (texts []string) {
	for _, text := range slices.Concat(found.Texts, found.valueTexts) {
		texts = append(texts, string(text))
	}
	for _, file := range found.opened {
		texts = append(texts, string(file.text))
	}
	left := slices.Clone(pack.Entries)
	for n := 0; n < len(texts) && found.lacksData(); n++ {
		text := []byte(texts[n])
		for i, e := range left {
			if e.Name == "" || !site.HasWord(text, filepath.Base(e.Name)) {
				continue
			}
			left[i].Name = ""
			path := filepath.Join(p.site.Dir, e.Name)
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() <= maxTemplate {
				texts = append(texts, string(p.inspector.readValues(path)))
			}
		}
	}
	return texts
}
