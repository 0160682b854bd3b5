package undo_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// change is a resource of a test. The type in its id is the kind of its object, which has the name of the resource:
// path#conf changes the path conf.
type change struct {
	id       string
	from, to string // the values of its object; with "" that is absent. Without both, the resource has no object
	object   string // the id of another resource, whose object it changes
	part     string

	requires, subscribes, pins string // ids, separated by spaces

	lasting    string // what of it cannot be undone
	remainder  string // as in model.Reversal
	isIdle     bool   // it does not act
	isRemoval  bool
	stays      bool // undo: false
	refreshes  bool // it is a service, or a command with undo: again
	isRefresh  bool // its whole change is that refresh
	isGate     bool
	hasSecret  bool
	forAnother string // the id of a resource whose object it changes too, as a package does with its dependency
	account    string
	outcome    model.Status // Changed, unless it is given
}

func (c *change) subject() model.UndoTarget {
	ref, _ := model.ParseRef(cmp.Or(c.object, c.id))
	return model.UndoTarget{
		Object: model.Object{Kind: ref.Type, Name: ref.Name}, Part: c.part, Reverser: "table",
		Account: c.account, IsGate: c.isGate, HasSecret: c.hasSecret,
	}
}

func (c *change) hasObject() bool { return c.from+c.to != "" }

// machine is a table of objects and their values, with the state of one manifest.
type machine struct {
	t       *testing.T
	values  map[string]string // by the id of the object, as in path#conf
	state   journal.Store
	journal *journal.Journal
	runs    int
	secrets []string

	readFree func() int64 // the free space of the disk; nil if that is not known
	told     []string     // the notes of the resources that have acted

	fails, keeps string // the ids of the objects whose return fails, or is refused to protect data
	notes        bool   // each return has a note
	onReturn     func()
	returns      map[string]model.Return // the last of each object
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	m := &machine{t: t, values: map[string]string{}, returns: map[string]model.Return{}}
	m.state = journal.Store{Dir: t.TempDir(), Identity: "shop"}
	var err error
	m.journal, err = m.state.Lock(t.Context(), 0, journal.Holder{})
	m.must(err)
	t.Cleanup(func() { m.must(m.journal.Close()) })
	return m
}

func (m *machine) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) store() undo.Store { return undo.Locate(m.state) }

func nameObject(o model.Object) string { return o.Kind + "#" + o.Name }

// Values of objects that the reverser cannot deal with.
const (
	huge       = "huge"
	unreadable = "unreadable"
)

func (m *machine) reversers() map[string]model.Reverser {
	describe := func(_ context.Context, s model.UndoTarget, _ string) (model.Snapshot, error) {
		switch value := m.values[nameObject(s.Object)]; {
		case s.Part == model.PartRefresh:
			return model.Snapshot{}, nil
		case s.Kind == model.ObjectCommand: // it has no sum
			return model.Snapshot{State: []byte(value)}, nil
		case value == unreadable:
			return model.Snapshot{}, errors.New("no answer")
		case value == huge:
			return model.Snapshot{Lasting: "it is too large"}, nil
		default:
			return model.Snapshot{IsAbsent: value == "", State: []byte(value), Sum: "=" + value}, nil
		}
	}
	words := func(d model.Snapshot) []string { return strings.Fields(string(d.State)) }
	return map[string]model.Reverser{"table": {Describe: describe, ListAccounts: words, Return: func(r model.Return) model.Spec {
		m.returns[nameObject(r.Object)] = r
		return &restorer{m, r}
	}}}
}

// restorer is the step that gives an object of the table its former value.
type restorer struct {
	machine *machine
	what    model.Return
}

func (*restorer) About() model.About { return model.About{} }

func (r *restorer) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	name := nameObject(r.what.Object)
	switch {
	case r.what.Part == model.PartRefresh:
		return model.Decision{Act: ask.Refresh.Due != model.No, Reason: "refreshed"}, nil
	case name == r.machine.keeps:
		return model.Decision{Prospects: model.Prospects{Keep: "it holds data"}}, nil
	}
	return model.Decision{Act: r.machine.values[name] != string(r.what.Former.State)}, nil
}

func (r *restorer) Run(context.Context, model.Stage) (model.Effect, error) {
	m, name := r.machine, nameObject(r.what.Object)
	if m.onReturn != nil {
		m.onReturn()
	}
	if name == m.fails {
		return model.Effect{Began: true}, errors.New("it fails")
	}
	if r.what.Part != model.PartRefresh {
		m.values[name] = string(r.what.Former.State)
	}
	if m.notes {
		return model.Effect{Began: true, Messages: model.NewMessages(nil, []string{"it is not quite the same"})}, nil
	}
	return model.Effect{Began: true}, nil
}

// declared is the Spec of a resource of a test, which the engine never walks.
type declared struct{ model.Spec }

func (declared) About() model.About { return model.About{} }

func digestOf(text string) model.Digest {
	sum := sha256.Sum256([]byte(text))
	return model.Digest(sum[:len(model.Digest{})])
}

var digester = undo.NewDigester([]byte("the key of the state"))

// newCheckout returns the Checkout of a manifest that is not in git.
func newCheckout(whole *model.Manifest) *undo.Checkout {
	return undo.NewCheckout(whole, digester, func() checkout.Sums { return checkout.Sums{} })
}

// declare returns the manifest of some changes. A resource comes after those that it names.
func declare(hash string, changes []change) *model.Manifest {
	m := &model.Manifest{Hash: hash, Digests: model.ManifestDigests{Text: digestOf(hash)}}
	for n, c := range changes {
		ref, _ := model.ParseRef(c.id)
		r := model.Resource{
			Ref: ref, Spec: declared{}, Removal: c.isRemoval,
			Undo: model.Rollback{Stays: c.stays, Pins: strings.Fields(c.pins)},
		}
		values := digestOf(c.id + c.to + c.part)
		if ref.Type == model.ObjectCommand { // c.to is the effect of the command, not a declared value
			values = digestOf(c.id)
		}
		r.Digests.Unevaluated, r.Digests.Evaluated = values, values
		if c.subject().Kind == model.ObjectUnit {
			r.Undo.Switches = []model.UndoTarget{c.subject()}
		}
		if c.isRemoval {
			r.Off = &model.Off{Reason: "it is not declared"}
		}
		if c.hasObject() {
			r.Objects.Claims = []model.Claim{{Object: c.subject().Object}}
		}
		if c.refreshes {
			r.Undo.Refresh = &model.UndoTarget{
				Object: c.subject().Object, Part: model.PartRefresh, Reverser: "table", IsGate: c.isGate,
			}
		}
		for on := range m.Resources {
			subscribes := slices.Contains(strings.Fields(c.subscribes), changes[on].id)
			if subscribes {
				m.Resources[on].Subscribers = append(m.Resources[on].Subscribers, c.id)
			}
			if subscribes || slices.Contains(strings.Fields(c.requires), changes[on].id) {
				r.Upstream = append(r.Upstream, model.Edge{On: on, Refresh: subscribes})
			}
		}
		m.Resources, m.Order = append(m.Resources, r), append(m.Order, n)
	}
	return m
}

// check returns the result of a change before it acts.
func (c *change) check() model.Result {
	o := model.Result{ID: c.id, Status: model.WouldRun, Pending: true, Change: model.Change{DiffSum: c.from + ">" + c.to}}
	o.Diff = "--- a\n+++ b\n@@ -1 +1 @@\n-" + c.from + "\n+" + c.to + "\n"
	o.Reversal = &model.Reversal{Lasting: c.lasting, Remainder: c.remainder}
	switch s := c.subject(); {
	case c.isRefresh:
		s.Part = model.PartRefresh
		o.Reversal.Targets = []model.UndoTarget{s}
	case c.hasObject():
		o.Reversal.Targets = []model.UndoTarget{s}
		o.Traces = []model.Trace{{Object: s.Object}}
	}
	if c.forAnother != "" {
		s := (&change{id: c.forAnother}).subject()
		s.IsForAnother = true
		o.Reversal.Targets = append(o.Reversal.Targets, s)
	}
	return o
}

func (m *machine) nameRun(age time.Duration) string {
	m.runs++
	return fmt.Sprintf("%s-%d", time.Now().Add(-age).UTC().Format("20060102T150405Z"), m.runs)
}

// newRecorder returns the recorder of a run of a manifest, which has inherited the open record.
func (m *machine) newRecorder(run string, manifest *model.Manifest) *undo.Recorder {
	m.t.Helper()
	hide := func(text string) string {
		for _, secret := range m.secrets {
			text = strings.ReplaceAll(text, secret, "***")
		}
		return text
	}
	recorder := &undo.Recorder{
		Store: m.store(), Run: run, Reversers: m.reversers, Creations: m.journal.Memory().Creations, Redact: hide,
		Start:      func() map[string]bool { return map[string]bool{"check:site": true} },
		WasRunning: func(id string) bool { return id == "unit#cluster" },
		Current:    func() (*model.Manifest, []string) { return manifest, m.secrets },

		ReadHold:    m.state.ReadHold,
		Digester:    func() undo.Digester { return digester },
		Fingerprint: func(_ context.Context, ids ...string) *undo.Release { return newCheckout(manifest).Fingerprint(ids...) },
		ReadFreeSpace: func(string) (int64, bool) {
			if m.readFree == nil {
				return 0, false
			}
			return m.readFree(), true
		},
	}
	open, err := m.store().FindOpen()
	m.must(err)
	m.must(recorder.Inherit(open))
	return recorder
}

// act makes and records some changes. An object that the table lacks first gets its former value.
func (m *machine) act(run string, changes ...change) *undo.Recorder {
	m.t.Helper()
	for _, c := range changes {
		name := nameObject(c.subject().Object)
		if _, isKnown := m.values[name]; !isKnown && c.hasObject() {
			m.values[name] = c.from
		}
	}
	ctx, manifest := m.t.Context(), declare("first", changes)
	recorder := m.newRecorder(run, manifest)
	for n, c := range changes {
		if c.isIdle {
			continue
		}
		o := c.check()
		pending, err := recorder.BeginStep(ctx, manifest, n, &o)
		m.must(err)
		o.Status, o.Began = cmp.Or(c.outcome, model.Changed), c.outcome != model.Stable
		if c.hasObject() && o.Began {
			m.values[nameObject(c.subject().Object)] = c.to
		}
		if c.forAnother != "" {
			m.values[c.forAnother] = "brought along"
		}
		m.must(recorder.EndStep(ctx, pending, &o, len(o.Traces)))
		m.told = append(m.told, o.Notes()...)
	}
	return recorder
}

// apply is a whole run that gets its verdict, and returns its id.
func (m *machine) apply(changes ...change) string {
	m.t.Helper()
	run := m.nameRun(0)
	m.end(m.act(run, changes...), undo.VerdictGiven)
	return run
}

func (m *machine) end(recorder *undo.Recorder, verdict undo.Verdict) {
	m.t.Helper()
	m.must(recorder.Seal(m.t.Context(), verdict, false))
	m.must(recorder.Close())
}

func (m *machine) findNext(force bool) *undo.Record {
	m.t.Helper()
	record, err := m.store().FindNext(force)
	m.must(err)
	return record
}

func (m *machine) newOptions() undo.Options {
	return undo.Options{
		RunID: m.nameRun(0), State: m.state, Journal: m.journal, Reversers: m.reversers(), Logins: lockout.RuleOnUndo,
		Redact: func(text string) string { return text },
	}
}

// undo takes back the run that settle undo would.
func (m *machine) undo(order undo.Order) undo.Result {
	m.t.Helper()
	record := m.findNext(order.Force)
	if record == nil {
		m.t.Fatal("no run is left to undo")
	}
	result, err := undo.Run(m.t.Context(), record, order, m.newOptions())
	m.must(err)
	return result
}

func (m *machine) readHolds() undo.Holds { return undo.DecodeHolds(m.state.ReadHold()) }

// readHold returns the only hold, or nil.
func (m *machine) readHold() *undo.Hold {
	m.t.Helper()
	holds := m.readHolds()
	if len(holds) > 1 {
		m.t.Fatalf("the state has %d holds", len(holds))
	}
	return append(holds, nil)[0]
}

// tell returns the steps that have acted, in their order, and then what has stayed.
func tell(result undo.Result) string {
	var parts []string
	for n, o := range result.Results {
		switch {
		case o.Status == model.Failed:
			parts = append(parts, o.ID+" fails")
		case o.Status != model.Changed && !o.Pending:
		case result.Steps[n].Removal:
			parts = append(parts, o.ID)
		default:
			parts = append(parts, "refresh "+o.ID)
		}
	}
	for _, s := range result.Report.Stayed {
		part := s.ID + " stays: " + s.Reason
		if s.NeedsForce {
			part += " (force)"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

// listValues returns the objects of the table that exist, with their values.
func (m *machine) listValues() string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(m.values)) {
		if m.values[name] != "" {
			list = append(list, name+"="+m.values[name])
		}
	}
	return strings.Join(list, " ")
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n got: %v\nwant: %v", what, got, want)
	}
}
