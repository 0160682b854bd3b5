package payload

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/mapuse"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// entryFilter decides which secret map entries of other hosts and groups one host gets. The host gets an entry if its load
// has another result without the entry.
//
// That test misses the passages that the controller cannot evaluate, such as those behind a declared fact. Package mapuse
// searches their text. The host gets the entries that such a passage names or loops over. If a passage may read another
// host's entry in any other way, the filter refuses.
type entryFilter struct {
	payload *Payload
	host    *hosts.Host
	machine *wire.Machine // as in inspector.inspect
	found   *inspection
	keys    *encrypted.Keys

	isBlind   bool // the host may evaluate expressions that found has not
	isPreview bool // only the refusal is needed

	passages func() []outside.Passage // see listUnevaluated
	uses     map[string][]mapuse.Use  // by variable
}

func (p *Payload) newEntryFilter(
	h *hosts.Host, machine *wire.Machine, found *inspection, pack *site.Pack, keys *encrypted.Keys,
) *entryFilter {
	return &entryFilter{
		payload: p, host: h, machine: machine, found: found, keys: keys, isBlind: found.lacksData(),
		passages: sync.OnceValue(func() []outside.Passage { return p.listUnevaluated(found, pack) }),
		uses:     map[string][]mapuse.Use{},
	}
}

// entryRefusal is the problem for a map that cannot be filtered.
type entryRefusal struct {
	model.Problem
	variable string
}

// entrySet has the entries that the manifest uses alike, and whose paths differ only in their foreign keys. A host mostly
// reads all entries of a set or none, so one load often decides the whole set.
type entrySet struct {
	ids      []string       // outside.JoinPath of each entry
	example  []string       // the path of the first entry
	foreign  int            // the index of the first foreign key in example
	probes   []mapuse.Probe // evaluated expressions that may pass the entries to an unevaluated passage
	use      mapuse.Use     // the cause of isUnseen; zero for a file on the host
	isUnseen bool           // a use that the load has not evaluated may read the entries without naming them
	isOfHost bool           // the entries belong to other hosts, and not to groups

	isConditional bool // use reads all entries, but a declared fact may disable its resource
}

// choose returns the ids of the entries among paths that the host does not get. load predicts the host's loads without
// the given entries.
func (f *entryFilter) choose(paths [][]string, load func(withheld []string) []*inspection) ([]string, *entryRefusal) {
	sets := slices.DeleteFunc(f.listSets(paths), func(s *entrySet) bool {
		// A key may equal a group's name by chance, so such entries are sent instead of refused.
		return s.isUnseen && (!s.isOfHost || f.payload.IsLocal) || f.isPreview && !s.isUnseen
	})
	if len(sets) == 0 {
		return nil, nil
	}
	t := trial{load: load, whole: load(nil)}
	var all entrySet
	for _, set := range sets {
		all.ids, all.probes = append(all.ids, set.ids...), append(all.probes, set.probes...)
	}
	readsNone := t.isUnread(all.ids, all.probes)
	for _, set := range sets {
		before := len(t.withheld)
		if readsNone {
			t.withheld = append(t.withheld, set.ids...)
		} else {
			t.withholdUnread(set.ids, set.probes)
		}
		// An unseen use is harmless if the evaluated expressions read every entry anyway.
		if (set.isConditional || set.isUnseen && len(t.withheld) > before) && f.payload.mayRefuseEntries() {
			return nil, f.refuse(set)
		}
	}
	return t.withheld, nil
}

// trial compares loads that lack some entries with the load that has all.
type trial struct {
	load     func(withheld []string) []*inspection
	whole    []*inspection
	withheld []string
}

// isUnread reports whether the host's loads, and the probes in them, have the same results without the entries ids.
func (t *trial) isUnread(ids []string, probes []mapuse.Probe) bool {
	loads := t.load(slices.Concat(t.withheld, ids))
	if !slices.EqualFunc(t.whole, loads, haveSameResult) {
		return false
	}
	if len(probes) > 0 && len(t.withheld) > 0 { // the withheld entries of other sets may have changed the probes
		loads = t.load(ids)
	}
	return slices.EqualFunc(t.whole, loads, func(a, b *inspection) bool {
		return !slices.ContainsFunc(probes, func(p mapuse.Probe) bool { return a.findResult(p) != b.findResult(p) })
	})
}

// withholdUnread adds the entries among ids that the host does not read to t.withheld, by bisection.
func (t *trial) withholdUnread(ids []string, probes []mapuse.Probe) {
	if t.isUnread(ids, probes) {
		t.withheld = append(t.withheld, ids...)
	} else if len(ids) > 1 {
		for half := range slices.Chunk(ids, (len(ids)+1)/2) {
			t.withholdUnread(half, probes)
		}
	}
}

// findResult returns the digest of a probe's results, or zero.
func (f *inspection) findResult(probe mapuse.Probe) model.Digest {
	for n := range f.Progress.Passages {
		if p := &f.Progress.Passages[n]; p.Pos == probe.Passage {
			return p.Values[probe.Expression]
		}
	}
	return model.Digest{}
}

// haveSameResult reports whether two loads have the same resources with the same properties, or fail with the same errors.
func haveSameResult(a, b *inspection) bool {
	return slices.Equal(a.Problems, b.Problems) && a.Progress.Digest == b.Progress.Digest &&
		(a.Manifest == nil || haveSameResources(a.Manifest, b.Manifest))
}

// listSets groups the entries that have a foreign key. It omits the entries that an unevaluated passage names or loops
// over, because no load can show that the host does not read them.
func (f *entryFilter) listSets(paths [][]string) (sets []*entrySet) {
	byPattern, isListed := map[string]*entrySet{}, map[string]bool{}
	for _, path := range paths {
		id := outside.JoinPath(path)
		if isListed[id] || !f.payload.hasForeignKey(f.host, path) {
			continue
		}
		isListed[id] = true
		set, pattern, keys := f.describe(path)
		if f.isBlind && f.addUses(&set, keys) {
			continue
		}
		key := fmt.Sprint(outside.JoinPath(pattern), set.probes, set.isUnseen, set.isOfHost, set.isConditional)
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

// describe returns the set for one entry without its ids and uses, the entry's path with "*" for each foreign key, and its
// keys.
func (f *entryFilter) describe(path []string) (set entrySet, pattern []string, keys []mapuse.Key) {
	isBelowOwn := false
	set.example, pattern, keys = path, slices.Clone(path), make([]mapuse.Key, len(path)-1)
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
		if pattern[n+1] = "*"; set.foreign == 0 {
			set.foreign, set.isOfHost = n+1, named != nil && !isBelowOwn
		}
	}
	return set, pattern, keys
}

// addUses sets the fields of set that depend on the unevaluated passages. It reports whether one of these names the entry
// or loops over it.
func (f *entryFilter) addUses(set *entrySet, keys []mapuse.Key) (isSent bool) {
	variable := set.example[0]
	if _, isKnown := f.uses[variable]; !isKnown {
		f.uses[variable] = mapuse.Find(variable, f.passages())
	}
	set.isUnseen = f.found.NeedsHost
	for _, use := range f.uses[variable] {
		switch reach := use.Reach(keys); {
		case reach == mapuse.None:
		case reach == mapuse.Named:
			return true
		case use.MayBeDisabled() && reach != mapuse.Computed:
			set.use, set.isUnseen, set.isConditional = use, true, true
		case use.IsEvaluated():
		case use.Probe != mapuse.Probe{}:
			set.probes = append(set.probes, use.Probe)
		case reach == mapuse.Looped:
			return true
		case set.use.Text == "":
			set.use, set.isUnseen = use, true
		}
	}
	return false
}

// refuse returns the problem for a set.
func (f *entryFilter) refuse(set *entrySet) *entryRefusal {
	path, use := set.example, set.use
	if use.CountSelectors() > set.foreign { // the use selects a field
		path = path[:min(len(path), use.CountSelectors()+1)]
	}
	variable, own := "var."+spellPath(path[:set.foreign]), "[inventory.name]"
	if use.IsJinja {
		variable, own = spellPath(path[:set.foreign]), "[inventory_hostname]"
	}
	field := strings.TrimPrefix(spellPath(slices.Concat([]string{"x"}, path[set.foreign+1:])), "x")
	if field != "" && use.CountSelectors() <= set.foreign { // the example may be a private key, so do not suggest it
		field = ".FIELD"
	}
	named := fmt.Sprintf("%s[%q]%s", variable, path[set.foreign], field)
	place := "a file under the host's vars_from in the inventory"
	if f.payload.inventory.IsAnsible {
		place = "host_vars/" + path[set.foreign] + ".yml.age"
	}
	return &entryRefusal{variable: path[0], Problem: model.Problem{
		Pos: cmp.Or(use.Pos, model.Pos{File: filepath.Base(f.payload.Path)}),
		Message: fmt.Sprintf("%s depends on a value that is available only on %s, such as a declared fact, and may read %s; "+
			"that secret of another host is not sent to %[2]s, because no expression names that key",
			set.describeUse(), f.host.Name, named),
		Suggestion: fmt.Sprintf("read only the host's own entry, %s; name each value that the host may get, as in %s; "+
			"replace the condition around a loop by a when that tests only the inventory; "+
			"or move each entry into the variables of its host, such as %s", variable+own+field, named, place),
	}}
}

func (set *entrySet) describeUse() string {
	switch {
	case set.use.Text == "":
		return "a file on the host"
	case set.isConditional:
		return "the when of the resource with " + set.use.Text
	}
	return "the code around " + set.use.Text
}

var identifier = model.Pattern(`^[A-Za-z_]\w*$`)

// spellPath returns the expression for a variable's name and map keys.
func spellPath(path []string) string {
	var text strings.Builder
	text.WriteString(path[0])
	for _, key := range path[1:] {
		if identifier().MatchString(key) {
			text.WriteString("." + key)
		} else {
			fmt.Fprintf(&text, "[%q]", key)
		}
	}
	return text.String()
}

// maxTemplate is the size of the largest unread file that listUnevaluated searches.
const maxTemplate = 1 << 20

// unevaluatedStates has the state that an evaluated passage gets if its result cannot be trusted.
var unevaluatedStates = map[outside.PassageState]outside.PassageState{outside.Finished: outside.Pending, outside.Conditional: outside.Undecided}

// listUnevaluated returns the passages that the host may evaluate differently from the load.
func (p *Payload) listUnevaluated(found *inspection, pack *site.Pack) []outside.Passage {
	all, isLoaded := slices.Clone(found.Progress.Passages), map[string]bool{}
	for n := range all {
		isLoaded[filepath.Clean(all[n].File)] = true
		if state, isEvaluated := unevaluatedStates[all[n].State]; isEvaluated && found.lacksFact { // the load has used a wrong value
			all[n].State = state
		}
		if file, isOpened := found.opened[site.Digest([]byte(all[n].Text))]; isOpened && all[n].Line == 0 { // an encrypted template
			all[n].Text = string(file.text)
		}
	}
	for _, include := range found.UndecidedIncludes {
		if path, isLocal := site.Local(include.Text); isLocal {
			all = append(all, p.readPassages(found, path)...)
		}
	}
	var files []string
	for _, e := range pack.Entries {
		if !isLoaded[e.Name] && !isLoaded[filepath.Join(filepath.Dir(p.Path), e.Name)] {
			files = append(files, filepath.Join(p.site.Dir, e.Name))
		}
	}
	return mapuse.Unevaluated(all, files, func(path string) []outside.Passage { return p.readPassages(found, path) })
}

// readPassages returns the pending passages of a file that the load may not have read.
func (p *Payload) readPassages(found *inspection, path string) (passages []outside.Passage) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxTemplate {
		return nil
	}
	text := p.inspector.readValues(path)
	if file, isOpened := found.opened[site.Digest(text)]; isOpened {
		text = file.text
	}
	name, _ := filepath.Rel(p.site.Dir, path) // both are absolute
	if extension := filepath.Ext(path); extension == ".yaml" || extension == ".yml" {
		sink := entry.NewSink(name)
		if file := parse.Parse(name, text, sink); file.Root != nil {
			if file.Check(parse.Counts{}, sink); sink.Count() == 0 {
				passages = outside.ListPassages(file)
			}
		}
	}
	if passages == nil {
		passages = []outside.Passage{{File: name, Text: string(text)}}
	}
	for n := range passages {
		passages[n].State = outside.Pending
	}
	return passages
}
