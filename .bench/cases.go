//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// The names of programs that are ours.
const (
	inC        = "C"
	inC2       = "C, 2 threads"
	inCSynced  = "C with a journal"
	inGo       = "Go loop"
	settled    = "settle"
	withApt    = "one apt-get install"
	asOneList  = "settle, one list"
	oneOfEach  = "settle, one of each type"
	byScript   = "a script"
	settledTwo = "settle --parallel 2"
)

// sshLogins is the floor of a run over ssh.
const sshLogins = "ssh HOST true"

const withoutAccess, withoutOthers = "settle, without the key", "settle, without others"

// The programs of the cases on a site.
const (
	withoutFacts = "settle, values written out"
	askingStatus = "settle status"
	checking     = "settle check"
	gathering    = "settle gather"
)

// benchCase is one kind of work, in one or more sizes.
type benchCase struct {
	name     string
	what     string
	sizes    []int
	programs func(l *lab, n int) ([]program, error) // the first is the floor
}

// cases lists the measured cases.
func cases(quick bool) []benchCase {
	size := func(small, full int) []int {
		if quick {
			return []int{small}
		}
		return []int{full}
	}
	runs, chain := []int{100, 500}, []int{100, 500}
	if !quick {
		runs, chain = []int{100, 1000}, []int{100, 1000}
	}
	list := []benchCase{
		{"converged", "commands whose creates is there: nothing to do", []int{100, 1000, 10_000}, converged},
		{"inputs", "commands whose two inputs are unchanged: nothing to do", []int{100, 1000}, unchangedInputs},
		{"builds", "builds that read **/*.go and write a directory each: nothing to do", []int{30, size(100, 300)[0]}, buildsWithDirectories},
		{"sources", "commands with Go's source tree as inputs, untouched: nothing to do", []int{3}, untouchedSources},
		{"sources-fresh", "commands with Go's source tree as inputs, in a fresh checkout: nothing to do", []int{3}, freshSources},
		{"files", "files that settle has created: nothing to do", size(1000, 10_000), convergedFiles},
		{"new-files", "files that are missing: each is written and synced", size(100, 1000), newFiles},
		{"tree", "files of a tree that is copied to a new place and synced", size(100, 2000), newTree},
		{"large-file", "MB in a file that is replaced, with a snapshot", size(10, 100), replacedLargeFile},
		{"files-plan", "files in a missing directory, planned", []int{size(100, 2500)[0], size(400, 10_000)[0]}, plannedFiles},
		{"undo-converged", "files with and without an undo record: nothing to do", size(1000, 10_000), convergedWithUndo},
		{"undo", "files that are replaced, without a record and with one, and then undone", size(100, 1000), replacedFiles},
		{"run", "times /bin/true, its output captured", runs, runAll},
		{"chain", "times /bin/true, each refreshed by the one before", chain, refreshed(chained)},
		{"fan-out", "times /bin/true, all refreshed by one", size(300, 1000), refreshed(fanOut)},
		{"fan-in", "times /bin/true, and one refreshed by all of them", size(300, 1000), refreshed(fanIn)},
		{"sleep", "times sleep 0.1 at once", []int{64}, sleeping},
		{"output", "MB of output of one command, in lines of 100 bytes, streamed", size(100, 500), talking},
		{"helpers", "servers whose helper answers at once, with nothing new", size(200, 1000), helpers},
		{"unpack", "MB in files of 10 kB, from an archive that is there", size(10, 100), unpacking},
		{"fetch", "MB from a server on loopback, verified and synced", size(20, 200), fetching},
		{"keep", "MB of an archive that is kept and as it should be", []int{1, size(100, 1000)[0]}, keeping},
		{"jinja", "files from one Jinja template of 50 lines, loaded", []int{1000}, templated},
		{"lookups", "Jinja templates that look up their entry in one map, loaded", size(40, 400), mapLookups},
		{"defaults", "files from one template that prints 200 defaults of a role, loaded", []int{1000}, withRoleDefaults},
		{"programs", "resources of a type with a program: nothing to do", []int{200}, convergedPrograms},
		{"inventory", "hosts of an Ansible inventory, listed with their logins", []int{5000}, readInventory},
		{"inventory-share", "hosts in the inventory, of which one renders a template that lists its group", []int{500, 5000}, shareOfHost},
		{"site-load", "hosts in the inventory, of which one reads the address of each", []int{200, 1000, 2000}, addressesOfAll},
		{"vault", "values in a file of ansible-vault, all used by each of 50 hosts (--quick: 2)", size(10, 200), vaultValues(false, 200)},
		{"vault-inline", "values with !vault, all used by each of 50 hosts (--quick: 2)", size(10, 200), vaultValues(true, 200)},
		{"vault-few", "values with !vault, all declared, and 10 used by each of 50 hosts (--quick: 2)", size(20, 200), vaultValues(true, 10)},
		{"instances", "instances of a type with a package, a template and a service, loaded", []int{1000}, instances},
		{"owner", "files below a directory with recurse_owner: nothing to do", size(2000, 100_000), ownedTree},
		{"lines-plan", "new lines of one file, planned", []int{size(50, 500)[0], size(100, 5000)[0]}, manyLines("plan")},
		{"lines-apply", "new lines of one file, each written and synced", []int{size(50, 500)[0], size(100, 5000)[0]}, manyLines("apply")},
		{"lines-prune", "lines of one file that have left the manifest", []int{size(50, 500)[0], size(100, 5000)[0]}, manyLines("prune")},
		{"start", "program that says its version", []int{1}, starting},
		{"task", "commands, of which one is run by its name", []int{1, 100}, oneTask},
		{"task-later", "earlier calls, and then one of 100 commands is run by its name", size(60, 1000), taskAfterCalls},
		{"task-owed", "earlier calls with a refresh owed, and then one more", size(10, 500), owedRefresh("")},
		{"task-owed-checks", "such calls, in a manifest with a check", size(10, 500), owedRefresh(pageCheck)},
		{"steps", "steps of one task, each /bin/true", size(50, 1000), manySteps},
		{"steps-fact", "steps of one task, each with a fact", size(20, 200), stepsWith(stepWithFact)},
		{"steps-file", "steps of one task, each requiring a file", size(20, 200), stepsWith(stepAfterFile)},
		{"steps-line", "steps of one task, each requiring a line", size(20, 200), stepsWith(stepAfterLine)},
		{"pattern", "sources of three pattern rules: nothing to do", size(30, 1500), idlePatternRules},
		{"search", "word, searched in the manual", []int{1}, searchManual},
		{"words", "words after --, passed to a task", size(1000, 30_000), manyWords},
		{"single", "resource, nothing to do", []int{1}, converged},
	}
	if !quick {
		list = append(list, machineCases()...)
		list = append(list, benchCase{"guides-validate", "hosts of the project of the guides, validated", []int{1, 5}, validateGuides})
		list = append(list, benchCase{"million", "commands whose creates is there, in one manifest: more than it may hold", []int{300_000, 1_000_000}, million})
	}
	return list
}

// node is a resource, for any tool.
type node struct {
	name      string
	command   string
	creates   string
	inputs    []string // files, older than creates
	refreshed []string // by these, and only then run
	streams   bool
}

const trueCommand = "/bin/true"

// converged is n commands with a file each that they need not make any more.
func converged(l *lab, n int) ([]program, error) {
	prefix := filepath.Join(l.dir, "files", "f")
	if err := os.MkdirAll(filepath.Dir(prefix), 0o700); err != nil {
		return nil, err
	}
	nodes := make([]node, n)
	for i := range nodes {
		nodes[i] = node{name: "r" + strconv.Itoa(i), command: trueCommand, creates: prefix + strconv.Itoa(i)}
		if err := os.WriteFile(nodes[i].creates, nil, 0o600); err != nil {
			return nil, err
		}
	}
	manifest, err := l.manifest("converged", n, nodes)
	if err != nil {
		return nil, err
	}
	list := []program{
		{name: inC, argv: []string{l.floor, "stat", manifest, prefix, strconv.Itoa(n)}},
		{name: inGo, argv: []string{l.self, loopWord, "converged", manifest}},
		l.reapply(manifest, n),
	}
	return l.andPeers(list, "converged", n, nodes)
}

// unchangedInputs is n commands with a source of their own and a header that all read, as
// in a C program. Only tools that know inputs take part.
func unchangedInputs(l *lab, n int) ([]program, error) {
	dir := filepath.Join(l.dir, fmt.Sprintf("inputs-%d", n))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	old := time.Now().Add(-time.Hour)
	write := func(name string, at time.Time) (string, error) {
		path := filepath.Join(dir, name)
		return path, errors.Join(os.WriteFile(path, []byte(name), 0o600), os.Chtimes(path, at, at))
	}
	header, err := write("all.h", old)
	if err != nil {
		return nil, err
	}
	nodes := make([]node, n)
	for i := range nodes {
		source, err := write("c"+strconv.Itoa(i), old)
		if err != nil {
			return nil, err
		}
		object, err := write("o"+strconv.Itoa(i), time.Now())
		if err != nil {
			return nil, err
		}
		nodes[i] = node{name: id(i), command: trueCommand, creates: object, inputs: []string{source, header}}
	}
	manifest, err := l.manifest("inputs", n, nodes)
	if err != nil {
		return nil, err
	}
	argv := []string{l.settle, "apply", "--state-dir", filepath.Join(l.dir, fmt.Sprintf("state-%d", n)), manifest}
	list := []program{
		{name: inC, argv: []string{l.floor, "stat", manifest, filepath.Join(dir, "o"), strconv.Itoa(n)}},
		{name: settled, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", n), prepare: l.primeTwice(argv)},
	}
	all := l.peers
	defer func() { l.peers = all }()
	l.peers = slices.DeleteFunc(slices.Clone(all), func(p peer) bool { return !p.inputs })
	return l.andPeers(list, "inputs", n, nodes)
}

// primeTwice lets settle run before it is measured, and again when the files are old
// enough to be known by their times: it reads younger ones each time.
func (l *lab) primeTwice(argv []string) func() error {
	first, second := l.prime(argv), l.prime(argv)
	done := false
	return func() error {
		if done {
			return nil
		}
		done = true
		err := first()
		time.Sleep(3 * time.Second)
		return errors.Join(err, second())
	}
}

// runAll is n commands that are always run.
func runAll(l *lab, n int) ([]program, error) {
	nodes := make([]node, n)
	for i := range nodes {
		nodes[i] = node{name: "r" + strconv.Itoa(i), command: trueCommand}
	}
	manifest, err := l.manifest("run", n, nodes)
	if err != nil {
		return nil, err
	}
	want := fmt.Sprintf("%d changed", n)
	list := []program{
		l.spawn(inC, n, 1),
		{name: inGo, argv: []string{l.self, loopWord, "spawn", strconv.Itoa(n), trueCommand}},
		l.apply(settled, manifest, want),
		l.spawn(inC2, n, 2),
		l.apply(settledTwo, manifest, want, "--parallel", "2"),
	}
	return l.andPeers(list, "run", n, nodes)
}

func (l *lab) spawn(name string, n, threads int, words ...string) program {
	if len(words) == 0 {
		words = []string{trueCommand}
	}
	return program{name: name, argv: append([]string{l.floor, "spawn", strconv.Itoa(n), strconv.Itoa(threads)}, words...)}
}

// shape is how n resources refresh each other.
type shape struct {
	name  string
	nodes func(n int) []node
}

func id(i int) string { return "r" + strconv.Itoa(i) }

var (
	chained = shape{"chain", func(n int) []node {
		nodes := make([]node, n)
		for i := range nodes {
			nodes[i] = node{name: id(i), command: trueCommand}
			if i > 0 {
				nodes[i].refreshed = []string{id(i - 1)}
			}
		}
		return nodes
	}}
	fanOut = shape{"fan-out", func(n int) []node {
		nodes := make([]node, n)
		for i := range nodes {
			nodes[i] = node{name: id(i), command: trueCommand}
			if i > 0 {
				nodes[i].refreshed = []string{id(0)}
			}
		}
		return nodes
	}}
	fanIn = shape{"fan-in", func(n int) []node {
		nodes := make([]node, n)
		for i := range nodes {
			nodes[i] = node{name: id(i), command: trueCommand}
			if i == n-1 {
				for k := range n - 1 {
					nodes[i].refreshed = append(nodes[i].refreshed, id(k))
				}
			}
		}
		return nodes
	}}
)

// refreshed is n commands that run because of each other. Peers that know no
// refresh do the same in plain order, which is less work.
func refreshed(s shape) func(l *lab, n int) ([]program, error) {
	return func(l *lab, n int) ([]program, error) {
		nodes := s.nodes(n)
		manifest, err := l.manifest(s.name, n, nodes)
		if err != nil {
			return nil, err
		}
		journal := filepath.Join(l.dir, "floor.journal")
		list := []program{
			{name: inCSynced, argv: []string{l.floor, "journal", journal, strconv.Itoa(n), trueCommand}, prepare: func() error { return os.RemoveAll(journal) }},
			l.spawn(inC, n, 1),
			l.apply(settled, manifest, fmt.Sprintf("%d changed", n)),
		}
		return l.andPeers(list, s.name, n, nodes)
	}
}

// sleeping is n commands that do nothing for a while, all at once.
func sleeping(l *lab, n int) ([]program, error) {
	nodes := make([]node, n)
	for i := range nodes {
		nodes[i] = node{name: id(i), command: "/bin/sleep 0.1"}
	}
	manifest, err := l.manifest("sleep", n, nodes)
	if err != nil {
		return nil, err
	}
	list := []program{
		l.spawn(inC, n, n, "/bin/sleep", "0.1"),
		l.apply(settled, manifest, fmt.Sprintf("%d changed", n), "--parallel", strconv.Itoa(n)),
	}
	return l.andPeers(list, "sleep", n, nodes)
}

// talking is one command that writes n MB.
func talking(l *lab, n int) ([]program, error) {
	spew := []string{l.floor, "spew", strconv.Itoa(n)}
	manifest, err := l.manifest("output", n, []node{{name: "noisy", command: l.floor + " spew " + strconv.Itoa(n), streams: true}})
	if err != nil {
		return nil, err
	}
	return []program{
		{name: inC, argv: append([]string{l.floor, "lines"}, spew...)},
		{name: inGo, argv: append([]string{l.self, loopWord, "lines"}, spew...)},
		l.apply(settled, manifest, "1 changed"),
	}, nil
}

// helpers is n servers, each of which asks a helper how it should be, and is so.
func helpers(l *lab, n int) ([]program, error) {
	const reply = `{"configuration":{"plugin.choria.server.provision":"false"}}`
	text := []byte("resources:\n- provision:\n  - defaults:\n      helper: " + l.floor + " answer '" + reply + "'\n")
	for i := range n {
		dir := filepath.Join(l.dir, "servers", id(i))
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "  - %s:\n      directory: %s\n", id(i), dir)
	}
	file, err := l.write("settle", "helpers", n, "settle.yaml", string(text))
	if err != nil {
		return nil, err
	}
	journal := filepath.Join(l.dir, "floor.journal")
	ask := []string{strconv.Itoa(n), l.floor, "answer", reply}
	stable := fmt.Sprintf("0 changed, %d unchanged", n)
	once := l.prime([]string{l.settle, "apply", "--no-state", file}) // writes what the others find
	return []program{
		{name: inC, argv: append([]string{l.floor, "exchange", "-"}, ask...)},
		{
			name: inCSynced, argv: append([]string{l.floor, "exchange", journal}, ask...),
			prepare: func() error { return os.RemoveAll(journal) },
		},
		{name: inGo, argv: append([]string{l.self, loopWord, "exchange"}, ask...)},
		{name: settled + " --no-state", argv: []string{l.settle, "apply", "--no-state", file}, want: stable, prepare: once},
		l.reapply(file, n),
	}, nil
}

// starting is programs that do nothing but start.
func starting(l *lab, _ int) ([]program, error) {
	list := []program{
		{name: inC, argv: []string{l.floor, "true"}},
		{name: settled, argv: []string{l.settle, "version"}, want: "settle"},
	}
	for _, p := range l.peers {
		list = append(list, program{name: p.name, argv: append([]string{p.path}, p.version...)})
	}
	return list, nil
}

// million is a manifest far larger than real ones. Its resources are as
// short as they can be, since a manifest may have 16 MiB.
func million(l *lab, n int) ([]program, error) {
	const limit = 1_000_000 // of values in one manifest
	file := filepath.Join(l.dir, fmt.Sprintf("million-%d.yaml", n))
	text := []byte("defaults: {exec: {command: /bin/true, creates: /}}\nresources:\n- exec:\n")
	for i := range n {
		text = strconv.AppendInt(append(text, "  - "...), int64(i), 36)
		text = append(text, ":\n"...)
	}
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return nil, err
	}
	there := filepath.Join(l.dir, "million")
	if err := os.WriteFile(there+"0", nil, 0o600); err != nil {
		return nil, err
	}
	loads := l.reapply(file, n)
	loads.argv = append([]string{"/usr/bin/env", "SETTLE_LARGE_MANIFEST=1"}, loads.argv...)
	loads.prepare = l.prime(loads.argv)
	if 3*n > limit { // a name, its map and what it is: each resource is three values
		loads = l.apply(settled+", refused", file, "more than 1,500,000 values", "-o", "json")
		loads.exit = 65
	}
	return []program{
		{name: inC, argv: []string{l.floor, "stat", file, there, "1"}},
		loads,
	}, nil
}

// reapply runs settle on a manifest whose n resources are converged. The state of an unmeasured first run is kept, because
// creating a state takes syncs that a user's converged run does not have.
func (l *lab) reapply(manifest string, n int) program {
	argv := []string{l.settle, "apply", "--state-dir", filepath.Join(l.dir, "kept-state"), manifest}
	return program{name: settled, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", n), prepare: l.prime(argv)}
}

// apply runs settle on a manifest, with a state directory of its own that is
// empty before each run.
func (l *lab) apply(name, manifest, want string, flags ...string) program {
	state := filepath.Join(l.dir, "state")
	argv := append([]string{l.settle, "apply", "--state-dir", state}, flags...)
	return program{
		name: name, argv: append(argv, manifest), want: want,
		prepare: func() error { return os.RemoveAll(state) },
	}
}
