//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// topic is a group of resources and facts that a random sequence adds to randomResources. TEXT
// stands for a text that changes between steps, and RAN for a command that counts the runs of its
// resource. Commands fail while the file "broken" exists.
type topic struct {
	resources []declaration
	facts     []string
	races     bool // with --parallel, its result depends on timing
}

// unpack is the resource for which most facts wait.
var unpack = declaration{"exec", "unpack", "command: 'RAN; echo TEXT >VERSION', unless: grep -qx TEXT VERSION"}

var topics = []topic{
	{resources: []declaration{
		{"file", "sites", "path: root/sites, ensure: directory, purge: true"},
		{"file", "shop", "path: root/sites/shop, content: TEXT"},
		{"file", "site", "path: root/sites/TEXT, content: site"},
	}},
	{races: true, resources: []declaration{ // only the purge can mend the check
		{"file", "enabled", "path: root/enabled, ensure: directory, purge: true, force: true"},
		{"file", "blog", "path: root/enabled/blog, content: TEXT"},
		{"exec", "configtest", "command: 'test ! -e root/enabled/stray', unchanged: true"},
	}},
	{races: true, resources: []declaration{ // a command builds from files that leave
		{"file", "ann", "path: root/keys/ann, content: ann"},
		{"file", "key TEXT", "path: root/keys/TEXT, content: TEXT"},
		{"exec", "assemble", `command: 'RAN; echo root/keys/* >allowed', unless: 'grep -qxF "$(echo root/keys/*)" allowed'`},
	}},
	{resources: []declaration{
		{"exec", "once", "command: 'RAN; touch made-TEXT', creates: made-TEXT"},
		{"exec", "guarded", "command: RAN, onlyif: test -e broken, on_refresh: check"},
		{"exec", "check", "command: 'test ! -e broken', unchanged: true"},
	}},
	{resources: []declaration{
		{"exec", "restart", "command: 'RAN; test ! -e broken', refreshonly: true"},
		{"exec", "announce", "command: RAN, refreshonly: true"},
	}},
	{resources: []declaration{{"exec", "backup", "command: 'RAN; false'"}}},
	{resources: []declaration{
		{"exec", "migrate TEXT", "command: 'RAN; test ! -e broken'"},
		{"exec", "optional", "command: 'RAN; false', ignore_failure: true"},
	}},
	{resources: []declaration{
		{"file", "validated", "path: root/validated, content: TEXT, validate: test %s -a ! -e @DIR@/broken"},
		{"file", "copied", "path: root/copied, source: TEXT/f"},
	}},
	{resources: []declaration{{"flag", "TEXT", "value: x"}, {"flag", "stays", "value: TEXT"}}},
	{facts: []string{"now: {file: FACT}", "peers: {command: cat FACT, format: lines}"}, resources: []declaration{
		{"file", "now ${host.now}", "path: 'root/now-${host.now}', content: TEXT"},
		{"file", "peer ${each.value}", "for_each: '${host.peers}', path: 'root/sites/peer-${each.value}', content: TEXT"},
	}},
	{facts: []string{"late: {file: VERSION, require: exec#unpack}"}, resources: []declaration{
		unpack,
		{"file", "late ${host.late}", "path: 'root/late-${host.late}', content: late"},
		{"file", "version", "path: root/sites/version, content: '${host.late}'"},
		{"exec", "use", "command: 'RAN; echo ${host.late} >used', refreshonly: true"},
	}},
	{facts: []string{"first: {command: cat VERSION, require: exec#unpack}", "second: {file: root/chain}"}, resources: []declaration{
		unpack,
		{"file", "chain", "path: root/chain, content: '${host.first}'"},
		{"file", "chained", "path: root/chained, content: '${host.second}'"},
		{"file", "conditional", `path: root/conditional, content: x, when: 'host.second == "text0"'`},
	}},
	{facts: []string{"flaky: {command: 'test ! -e broken && cat FACT', provider: shell}"}, resources: []declaration{
		{"file", "flaky ${host.flaky}", "path: root/flaky, content: '${host.flaky}'"},
	}},
	{facts: []string{"probed: {command: 'test ! -e broken && cat FACT', provider: shell, require: exec#probe}"}, resources: []declaration{
		{"exec", "probe", "command: 'RAN; test TEXT = text0 -o ! -e broken'"},
		{"file", "probed", "path: root/probed, content: '${host.probed}'"},
	}},
}

// flagType is a type with a program, whose objects are the files in root/flags.
var flagType = map[string]string{
	"types/flag/type.yaml": "description: a flag\nvars: {value: {type: string}}\nprogram: program.sh\nprune: true\nundo: true\n",
	"types/flag/program.sh": `file=@DIR@/root/flags/$SETTLE_PROP_name
case $1 in
get) if test -e "$file"; then echo ensure=present; cat "$file"; else echo ensure=absent; fi ;;
set) echo "value=$SETTLE_PROP_value" >"$file" ;;
remove) rm "$file" ;;
esac
`,
}

// accidents happen to the machine between two steps.
var accidents = []string{
	"touch broken", "rm -f broken", "echo text1 >FACT", "rm -f VERSION",
	"echo s >root/enabled/stray; mkdir -p root/sites/sub root/enabled/sub/deep",
	"for d in root/purged root/a root/kind; do test ! -d $d || echo s >$d/stray; done",
	"echo s >root/sites/stray; echo s >root/enabled/stray",
	"for f in root/one root/etc/two root/etc/new; do test ! -f $f || echo edited >>$f; done",
}

// dice makes the choices of a random sequence.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d dice) pick(texts ...string) string { return texts[d.IntN(len(texts))] }

const sequenceSetup = foreignFiles + "\nmkdir ran root/sites root/enabled root/keys root/flags; echo text0 >FACT"

// randomSequence returns a few steps. Its topics last, so that failures and owed refreshes grow old.
// Half of the sequences are about undo.
func randomSequence(random *rand.Rand) sequence {
	d := dice{random}
	if d.oneIn(2) {
		return d.chooseUndoSequence()
	}
	s := sequence{Files: flagType, Setup: sequenceSetup}
	chosen := slices.DeleteFunc(slices.Clone(topics), func(topic) bool { return !d.oneIn(5) })
	head := "name: random\n" + d.pick("", "prune: true\n", "prune: true\n") + "defaults: {exec: {provider: shell}}\n"
	var resources []declaration
	var facts string
	for i, steps := 0, 2+d.IntN(2); i < steps; i++ {
		next := step{Saved: d.oneIn(4)}
		switch {
		case i == 0 || d.oneIn(2):
			resources, facts = d.addTopics(randomResources(random), chosen)
		case !d.oneIn(3):
			resources = d.dropSome(resources)
		}
		next.Manifest = head + facts + formatResources(resources)
		for range d.IntN(2 + i) {
			next.Before += d.pick(accidents...) + "; "
		}
		if i > 0 { // --parallel orders the records by chance, and so later removals: only the last step has it
			next.Flags = d.chooseFlags(resources, i == steps-1 && !slices.ContainsFunc(chosen, func(t topic) bool { return t.races }))
		}
		switch {
		case i == 0 && d.oneIn(4):
			next.Release = "step"
		case next.Saved && d.oneIn(2):
			next.Release = "save"
		}
		s.Steps = append(s.Steps, next)
	}
	return s
}

// addTopics mixes most resources of the topics into a manifest, adds edges and tags, and returns
// the resources and the key facts.
func (d dice) addTopics(resources []declaration, chosen []topic) (_ []declaration, facts string) {
	// grep lists files in the order of their creation, which --parallel changes.
	resources[0].properties = "command: RAN, refreshonly: true"
	for _, t := range chosen {
		if d.oneIn(6) {
			continue
		}
		for _, fact := range t.facts {
			facts += "  " + fact + "\n"
		}
		at := 0
		for _, r := range t.resources {
			if slices.Contains(resources, r) || t.facts == nil && d.oneIn(6) {
				continue
			}
			at += d.IntN(len(resources) - at + 1)
			resources = slices.Insert(resources, at, r)
			at++
		}
	}
	for i := range resources {
		r, text := &resources[i], d.pick("text0", "text1")
		r.name = strings.ReplaceAll(r.name, "TEXT", text)
		r.properties = strings.NewReplacer("TEXT", text, "RAN", "echo >>ran/"+strings.ReplaceAll(r.name, " ", "-")).Replace(r.properties)
		r.properties += d.pick("", "", ", tags: [web]") + d.chooseEdge(r, resources[:i])
		if d.oneIn(4) {
			r.properties = strings.Replace(r.properties, ", notify: exec#reload", "", 1)
		}
	}
	if facts != "" {
		facts = "facts:\n" + facts
	}
	return resources, facts
}

// chooseEdge may return an edge to an earlier resource. One end is a command, because two paths
// have an order already, and it is not exec#reload, which runs after most resources.
func (d dice) chooseEdge(r *declaration, earlier []declaration) string {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(e declaration) bool {
		return e.name == "reload" || strings.Contains(e.name, "$") || e.kind != "exec" && r.kind != "exec"
	})
	isRefreshed := strings.Contains(r.properties, "refresh")
	if len(earlier) == 0 || !isRefreshed && !d.oneIn(3) {
		return ""
	}
	e, edge := earlier[d.IntN(len(earlier))], "require"
	if isRefreshed || r.kind == "exec" && d.oneIn(2) {
		edge = "subscribe"
	}
	isGuarded := strings.Contains(r.properties, "onlyif:") || strings.Contains(r.properties, "unless:")
	if edge == "subscribe" && isGuarded && !strings.Contains(r.properties, "on_refresh:") {
		edge = "on_refresh: run, subscribe"
	}
	return fmt.Sprintf(", %s: '%s#%s'", edge, e.kind, e.name)
}

// dropSome removes resources that nothing refers to.
func (d dice) dropSome(resources []declaration) []declaration {
	referred := formatResources(resources) + "exec#reload exec#unpack exec#probe file#chain"
	return slices.DeleteFunc(resources, func(r declaration) bool { return !strings.Contains(referred, r.kind+"#"+r.name) && d.oneIn(3) })
}

func (d dice) chooseFlags(resources []declaration, mayBeParallel bool) string {
	flags := []string{d.pick("", "", "--prune", "--prune", "--prune-now")}
	if d.oneIn(8) {
		flags = append(flags, "--strict")
	}
	if r := resources[d.IntN(len(resources))]; d.oneIn(6) && !strings.Contains(r.name, " ") {
		flags = append(flags, d.pick("--only="+r.kind+"#"+r.name, "--only="+r.kind+"#"+r.name, "--tags=web", "--skip-tags=web"))
	}
	switch {
	case d.oneIn(6):
		flags = append(flags, "--fail-fast")
	case mayBeParallel && d.oneIn(3):
		flags = append(flags, "--parallel=2")
	}
	return strings.TrimSpace(strings.Join(flags, " "))
}
