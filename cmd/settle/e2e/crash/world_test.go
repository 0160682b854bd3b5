//go:build linux

package crash

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/testdata/executable"
)

// node is one resource of a random manifest.
type node struct {
	name        string
	properties  []string // beside command and edges
	subscribe   []int
	require     []int
	fails       int  // attempts that fail before the first success
	early       bool // what it creates is there before it is done
	unchanged   bool
	ignored     bool
	check       bool // on_refresh: check: a "no" settles
	again       int  // exit code of a success after a failure: 5 says that nothing was left to do
	pause       string
	subscribers []int
}

// world is a directory with a manifest, its commands, their log and the state.
type world struct {
	*trial
	dir   string
	nodes []node
	order []int // of the nodes in the manifest
}

// step is the command of every resource: it logs when it begins to change
// something and how it ends, and fails as often as it is told to. After a failure
// it may find that nothing is left to do. It starts as few processes as it can: most
// of the time of the proof is theirs.
const step = `#!/bin/sh
n=0
[ ! -e "n_$1" ] || read -r n < "n_$1"
echo $((n + 1)) > "n_$1"
echo "start $1 $$" >> log
if [ "$3" = true ]; then : > "out_$1"; fi
[ "$4" = 0 ] || sleep "$4"
if [ "$n" -lt "$2" ]; then echo "fail $1 $$" >> log; exit 1; fi
: > "out_$1"
if [ "$n" -gt 0 ] && [ "$5" != 0 ]; then echo "same $1 $$" >> log; exit "$5"; fi
echo "ok $1 $$" >> log
`

// world makes a manifest of n resources, in its directory: the same graph for
// all worlds of a trial.
func (tr *trial) world(n int) *world {
	w := &world{trial: tr, dir: tr.TempDir()}
	r := rand.New(rand.NewPCG(tr.seed, 1))
	w.nodes = make([]node, n)
	for i := range w.nodes {
		w.nodes[i] = randomNode(r, i)
		for _, s := range w.nodes[i].subscribe {
			w.nodes[s].subscribers = append(w.nodes[s].subscribers, i)
		}
	}
	w.order = r.Perm(n)
	w.write("settle.yaml", w.manifest(variant{}), 0o600)
	w.write("step", step, 0o700)
	w.write("log", "", 0o600)
	if err := os.MkdirAll(w.store().Path(), 0o700); err != nil {
		tr.Fatal(err)
	}
	return w
}

// variant is a version of a manifest in which some publishers have no effect.
type variant struct {
	off  map[int]bool // by when
	gone map[int]bool
}

// manifest returns the text of the manifest, or of a variant of it.
func (w *world) manifest(v variant) string {
	var text strings.Builder
	text.WriteString("name: crash\nresources:\n  - exec:\n")
	for _, i := range w.order {
		if !v.gone[i] {
			text.WriteString(w.nodes[i].entry(w.nodes, v, v.off[i]))
		}
	}
	return text.String()
}

func randomNode(r *rand.Rand, i int) node {
	n := node{
		name: fmt.Sprint("r", i), fails: max(0, r.IntN(4)-1), early: r.IntN(2) == 0,
		pause: "0",
	}
	if r.IntN(3) == 0 {
		n.pause = fmt.Sprintf("0.%03d", 1+r.IntN(30))
	}
	for j := range i {
		switch r.IntN(6) {
		case 0, 1:
			n.subscribe = append(n.subscribe, j)
		case 2:
			n.require = append(n.require, j)
		}
	}
	switch r.IntN(8) {
	case 0, 1:
		n.add("creates: out_" + n.name)
	case 2:
		n.add("on_refresh: run, unless: test -e out_" + n.name)
	case 3:
		n.add("unchanged: true")
		n.unchanged = true
	case 4:
		n.add("ignore_failure: true")
		n.ignored = true
	case 5:
		n.add("on_refresh: check, creates: out_" + n.name)
		n.check = true
	case 6:
		if len(n.subscribe) > 0 {
			n.add("refreshonly: true")
		}
	}
	if !n.unchanged && r.IntN(3) == 0 {
		n.again = 5
		n.add("returns: [0, 5], unchanged: [5]")
	}
	if !n.unchanged && r.IntN(3) == 0 { // a check that waits changes nothing, however often it failed
		n.add(fmt.Sprintf("tries: %d, try_sleep: 1ms", 2+r.IntN(2)))
	}
	return n
}

func (n *node) add(property string) { n.properties = append(n.properties, property) }

func (n *node) entry(nodes []node, v variant, off bool) string {
	parts := append([]string{
		fmt.Sprintf("command: ./step %s %d %v %s %d", n.name, n.fails, n.early, n.pause, n.again), "tags: " + n.name,
	}, n.properties...)
	if off {
		parts = append(parts, `when: "false"`)
	}
	for _, edges := range []struct {
		word string
		to   []int
	}{{"subscribe", n.subscribe}, {"require", n.require}} {
		var refs []string
		for _, j := range edges.to {
			if !v.gone[j] {
				refs = append(refs, "exec#"+nodes[j].name)
			}
		}
		if len(refs) > 0 {
			parts = append(parts, fmt.Sprintf("%s: [%s]", edges.word, strings.Join(refs, ", ")))
		}
	}
	return fmt.Sprintf("      - %s: {%s}\n", n.name, strings.Join(parts, ", "))
}

func (w *world) write(name, text string, mode os.FileMode) {
	if err := executable.Write(filepath.Join(w.dir, name), []byte(text), mode); err != nil {
		w.Fatal(err)
	}
}

func (w *world) store() journal.Store {
	return journal.Store{Dir: filepath.Join(w.dir, "state"), Identity: "crash", Alive: proc.Alive}
}

// apply starts settle. It is the program itself, in a process of its own.
func (w *world) apply(args ...string) *exec.Cmd { return w.applyUnder(nil, args...) }

// applyUnder starts settle by another program, which gets its command line. The
// output goes to a file: a pipe would have to be read until every orphan has ended.
func (w *world) applyUnder(wrapper []string, args ...string) *exec.Cmd {
	w.tally.add(&w.tally.applies, 1)
	// A power loss is a copy of the world beside the first one, with its manifest.
	words := append(slices.Clone(wrapper), "settle", "apply", "--adopt", "--grace", "100ms", "--parallel", strconv.Itoa(1+w.rand.IntN(3)))
	words = append(words, args...)
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(), "SETTLE_STATE_DIR="+w.store().Dir)
	out, err := os.Create(filepath.Join(w.dir, "output"))
	if err != nil {
		w.Fatal(err)
	}
	defer func() { _ = out.Close() }() // the child has its own
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		w.Fatal(err)
	}
	return cmd
}

// output returns what the last apply printed.
func (w *world) output() string {
	text, err := os.ReadFile(filepath.Join(w.dir, "output"))
	if err != nil {
		w.Fatal(err)
	}
	return string(text)
}

// endedAfter applies, and sends a signal after a while.
func (w *world) endedAfter(d time.Duration, sig syscall.Signal) {
	cmd := w.apply()
	time.Sleep(d) // any instant will do
	_ = cmd.Process.Signal(sig)
	_ = cmd.Wait() // ended by it, or before
	n := &w.tally.stops
	if sig == syscall.SIGKILL {
		n = &w.tally.kills
	}
	w.tally.add(n, 1)
}

// killedAtWrite applies, and kills settle as soon as it has written to its
// journal for the nth time; true when it came to its end before.
func (w *world) killedAtWrite(nth int) (survived bool) {
	watch, err := syscall.InotifyInit1(syscall.IN_CLOEXEC)
	if err != nil {
		w.Fatal(err)
	}
	events := os.NewFile(uintptr(watch), "inotify")
	if _, err := syscall.InotifyAddWatch(watch, w.store().Path(), syscall.IN_MODIFY|syscall.IN_CLOSE_WRITE); err != nil {
		w.Fatal(err)
	}
	cmd := w.apply()
	over := make(chan struct{})
	go func() {
		defer close(over)
		for writes := 0; writes < nth; {
			more, ok := journalWrites(events)
			if !ok {
				return
			}
			writes += more
		}
		_ = cmd.Process.Kill() // it may be over already
	}()
	err = cmd.Wait()
	_ = os.WriteFile(filepath.Join(w.store().Path(), "over"), nil, 0o600) // wakes the watch
	<-over
	_ = events.Close() // nothing was written
	var exit *exec.ExitError
	killed := errors.As(err, &exit) && exit.ExitCode() < 0
	if killed {
		w.tally.add(&w.tally.kills, 1)
	}
	return !killed
}

// journalWrites reads what inotify has to say: how often the journal was
// written to, and whether settle still runs.
func journalWrites(events *os.File) (n int, ok bool) {
	buf := make([]byte, 16<<10)
	size, err := events.Read(buf)
	if err != nil {
		return 0, false
	}
	for buf = buf[:size]; len(buf) >= syscall.SizeofInotifyEvent; {
		length := int(buf[12]) | int(buf[13])<<8
		name := string(bytes.TrimRight(buf[syscall.SizeofInotifyEvent:syscall.SizeofInotifyEvent+length], "\x00"))
		switch {
		case name == "over":
			return n, false
		case name == "journal" && buf[4]&syscall.IN_MODIFY != 0:
			n++
		}
		buf = buf[syscall.SizeofInotifyEvent+length:]
	}
	return n, true
}
