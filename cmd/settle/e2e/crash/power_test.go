//go:build linux

package crash

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// sector is the smallest part of a file, in bytes, that a power loss can take.
const sector = 512

// object is a file or a directory, as it is and as a power loss may leave it.
type object struct {
	versions []string             // of a file's content: the one on the disk, and all since
	names    map[string]*object   // of a directory, on the disk; nil for a file
	pending  []map[string]*object // changes of names since, each at once; nil for a name that is removed
}

func newDirectory() *object { return &object{names: map[string]*object{}} }

// find returns what stands at a path now, nil for nothing.
func (o *object) find(path string) *object {
	for name := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '/' }) {
		if o == nil || o.names == nil {
			return nil
		}
		o = o.list(len(o.pending))[name]
	}
	return o
}

// list returns the names in a directory after some of its pending changes.
func (o *object) list(changes int) map[string]*object {
	now := map[string]*object{}
	maps.Copy(now, o.names)
	for _, change := range o.pending[:changes] {
		for name, at := range change {
			now[name] = at
			if at == nil {
				delete(now, name)
			}
		}
	}
	return now
}

// sync makes all that an object is now survive.
func (o *object) sync() {
	if o.names != nil {
		o.names, o.pending = o.list(len(o.pending)), nil
		return
	}
	o.versions = o.versions[len(o.versions)-1:]
}

func (o *object) content() string { return o.versions[len(o.versions)-1] }

// change gives a file new content.
func (o *object) change(text string) { o.versions = append(o.versions, text) }

// lose writes what a power loss may leave of an object to a path. A directory has
// lost the last of its changes. A file has any length that it had since its last
// sync, and each sector is of any version since.
func (o *object) lose(r *rand.Rand, path string) error {
	if o.names == nil {
		return os.WriteFile(path, o.tear(r), 0o600)
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}
	for name, at := range o.list(r.IntN(len(o.pending) + 1)) {
		if err := at.lose(r, filepath.Join(path, name)); err != nil {
			return err
		}
	}
	return nil
}

func (o *object) tear(r *rand.Rand) []byte {
	left := make([]byte, len(o.versions[r.IntN(len(o.versions))]))
	for from := 0; from < len(left); from += sector {
		version := o.versions[r.IntN(len(o.versions))]
		copy(left[from:min(from+sector, len(left))], version[min(from, len(version)):])
	}
	return left
}

// disk follows the system calls of settle and of its commands.
type disk struct {
	root string // absolute
	top  *object
	log  string // what the commands have written to their log
}

// apply does one recorded call, and reports whether it changed the state.
func (d *disk) apply(c call) bool {
	at := d.top.find(strings.TrimPrefix(c.path, d.root))
	switch {
	case c.path == filepath.Join(d.root, "log") && c.name == "write":
		d.log += c.data
		return true
	case !strings.HasPrefix(c.path+"/", filepath.Join(d.root, "state")+"/") && c.path != d.root:
		return false
	case c.name == "mkdirat":
		d.name(c.path, newDirectory())
	case c.name == "openat" && at == nil && strings.Contains(c.data, "O_CREAT"):
		d.name(c.path, &object{versions: []string{""}})
	case c.name == "openat" && strings.Contains(c.data, "O_TRUNC"):
		at.change("")
	case c.name == "renameat":
		d.rename(c.path, c.data)
	case c.name == "unlinkat":
		d.name(c.path, nil)
	case at == nil || c.name == "openat":
		return false
	case c.name == "fsync":
		at.sync()
	case c.name == "write":
		at.change(at.content() + c.data)
	case c.name == "pwrite64":
		text := at.content() + strings.Repeat("\x00", max(0, c.number-len(at.content())))
		at.change(text[:c.number] + c.data + text[min(len(text), c.number+len(c.data)):])
	case c.name == "ftruncate":
		text := at.content() + strings.Repeat("\x00", max(0, c.number-len(at.content())))
		at.change(text[:c.number])
	}
	return true
}

// name puts an object at a path, nil for nothing.
func (d *disk) name(path string, o *object) {
	dir := d.top.find(strings.TrimPrefix(filepath.Dir(path), d.root))
	dir.pending = append(dir.pending, map[string]*object{filepath.Base(path): o})
}

// rename moves within a directory, at once.
func (d *disk) rename(from, to string) {
	dir := d.top.find(strings.TrimPrefix(filepath.Dir(from), d.root))
	o := d.top.find(strings.TrimPrefix(from, d.root))
	dir.pending = append(dir.pending, map[string]*object{filepath.Base(from): nil, filepath.Base(to): o})
}

// withoutPower records the system calls of several applies, of which some are killed,
// and makes from them what a power loss at any instant may leave of the state. Of
// each it must be known what is owed, and settle must go on from it.
func (tr *trial) withoutPower() {
	w := tr.world(3 + tr.rand.IntN(5))
	if err := os.RemoveAll(w.store().Dir); err != nil { // settle makes it, and has to sync its name
		tr.Fatal(err)
	}
	d := &disk{root: w.dir, top: newDirectory()}
	for range 1 + tr.rand.IntN(3) {
		for _, c := range w.record() {
			changed := d.apply(c)
			for range 3 {
				if changed && !tr.tally.enough() && !tr.Failed() {
					w.losePower(d)
				}
			}
		}
		w.quiet()
		if tr.tally.enough() || tr.Failed() {
			return
		}
	}
	if err := os.RemoveAll(w.store().Dir); err != nil {
		tr.Fatal(err)
	}
	if at := d.top.find("state"); at != nil {
		if err := at.lose(tr.rand, w.store().Dir); err != nil {
			tr.Fatal(err)
		}
	}
	w.remembered()
	w.converge()
}

// losePower makes an image of the state after a power loss now, and holds it against
// what the commands have done by now.
func (w *world) losePower(d *disk) {
	dir := filepath.Join(w.dir, "image")
	if err := os.RemoveAll(dir); err != nil {
		w.Fatal(err)
	}
	if err := d.top.lose(w.rand, dir); err != nil {
		w.Fatal(err)
	}
	w.tally.add(&w.tally.images, 1)
	store := journal.Store{Dir: filepath.Join(dir, "state"), Identity: "crash", Alive: func(model.Process) bool { return false }}
	snap, err := store.Read()
	if err != nil {
		text, _ := os.ReadFile(filepath.Join(store.Path(), "journal")) // as much as there is
		w.fail("after a power loss: %v\n%q", err, text)
		return
	}
	w.isOwed(snap.Memory(), w.parseLog(d.log))
}

// The first apply of this seed is killed when it has made the state directory and not yet
// synced its name. The next one has to do that.
func TestPowerLossAfterAKillAtTheFirstSync(t *testing.T) {
	if !hasStrace() {
		t.Skip("needs strace")
	}
	t.Parallel()
	const seed = 5045
	tally := tally{until: time.Now().Add(time.Hour), traced: true}
	(&trial{T: t, seed: seed, tally: &tally, rand: rand.New(rand.NewPCG(seed, 0))}).withoutPower()
}

func TestPowerLossLeavesWhatWasSynced(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	d := &disk{root: "/w", top: newDirectory()}
	journal := "/w/state/journal"
	for _, c := range []call{
		{name: "mkdirat", path: "/w/state"}, {name: "fsync", path: "/w"},
		{name: "openat", path: journal, data: "O_CREAT"}, {name: "write", path: journal, data: "one "},
		{name: "fsync", path: journal}, {name: "fsync", path: "/w/state"},
		{name: "write", path: journal, data: "two"},
	} {
		d.apply(c)
	}
	seen := map[string]bool{}
	for n := range 100 {
		dir := filepath.Join(t.TempDir(), fmt.Sprint(n))
		if err := d.top.lose(r, dir); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(dir, "state/journal"))
		if err != nil {
			t.Fatal(err)
		}
		seen[string(text)] = true
	}
	for _, want := range []string{"one ", "one two", "one \x00\x00\x00"} {
		if !seen[want] {
			t.Errorf("never left: %q", want)
		}
		delete(seen, want)
	}
	if len(seen) > 0 {
		t.Errorf("cannot be left: %q", slices.Collect(maps.Keys(seen)))
	}
}
