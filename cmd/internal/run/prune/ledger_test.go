package prune_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// tape is a journal in memory.
type tape struct {
	records []*model.Creation
	err     error
}

func (j *tape) Append(records []model.Record, _ bool) error {
	for _, r := range records {
		j.records = append(j.records, r.Creation)
	}
	return j.err
}

// take returns the records since the last call.
func (j *tape) take() string {
	records := j.records
	j.records = nil
	return describeAll(records, func(c *model.Creation) string {
		return strings.TrimSuffix(fmt.Sprint(describe(c), " ", c.Proofs), " []")
	})
}

// open returns a ledger, and its journal after the records of the review.
func open(t *testing.T, opts prune.Options) (*prune.Ledger, *tape) {
	t.Helper()
	journal := &tape{}
	ledger, err := prune.Review(opts).Open(journal, opts.Whole)
	if err != nil {
		t.Fatal(err)
	}
	journal.take()
	return ledger, journal
}

type traces = []model.Trace

func trace(how model.TraceKind, o model.Object, proof string) model.Trace {
	return model.Trace{Object: o, How: how, Proof: proof}
}

func result(status model.Status, list traces) *model.Result {
	return &model.Result{Status: status, Traces: list}
}

func removal(id string) model.Resource {
	return with(resource(id), func(r *model.Resource) { r.Removal = true })
}

// In each case the first resource reports a trace that is on the machine.
func TestLedgerFollowsATrace(t *testing.T) {
	same, unit := declared{file("old", "/srv/old")}, model.UnitObject("a")
	created, changed := trace(model.TraceCreated, old.Object, "new"), trace(model.TraceChanged, old.Object, "new")
	gone, seen := trace(model.TraceGone, old.Object, ""), trace(model.TraceSeen, old.Object, "new")
	for _, c := range []struct {
		name     string
		declared declared
		recorded recorded
		run      changes
		trace    model.Trace
		want     string
	}{
		{name: "a file is created", declared: same, trace: created, want: "file#old /srv/old [new]"},
		{name: "a created file is changed", declared: same, recorded: recorded{old}, trace: changed, want: "file#old /srv/old [new]"},
		{name: "a converged file writes nothing", declared: same, recorded: recorded{old}, trace: trace(model.TraceChanged, old.Object, "digest")},
		{name: "a change does not make someone else's file settle's", declared: same, trace: changed},
		{name: "a change does not make a found object settle's", declared: same, recorded: recorded{found(old)}, trace: changed, want: "file#old /srv/old found [new]"},
		{name: "an account is found", declared: declared{user("ann")}, trace: trace(model.TraceFound, model.UserObject("ann"), ""), want: "user#ann user ann found"},
		{name: "the next run finds what settle has created", declared: same, recorded: recorded{old}, trace: trace(model.TraceFound, old.Object, "")},
		{
			name: "an archive is unpacked again", declared: same, recorded: recorded{found(old)},
			trace: trace(model.TraceFound, old.Object, "new"), want: "file#old /srv/old found [new]",
		},
		{name: "a found object is lost, and created anew", declared: same, recorded: recorded{found(old)}, trace: created, want: "file#old /srv/old [new]"},
		{
			name: "starting a unit that ran before settle is a repair", declared: declared{service("a")},
			recorded: recorded{found(made("service#a", unit))}, trace: trace(model.TraceCreated, unit, ""),
		},
		{name: "a file that is only seen gets no record", declared: same, trace: seen},
		{name: "a created file that is seen keeps its proof", declared: same, recorded: recorded{old}, trace: seen},
		{name: "own takes a file that is in place", declared: declared{owning(same[0])}, trace: seen, want: "file#old /srv/old found own [new]"},
		{name: "own takes a file that it changes", declared: declared{owning(same[0])}, trace: changed, want: "file#old /srv/old found own [new]"},
		{name: "a created file with own still counts as created", declared: declared{owning(same[0])}, recorded: recorded{old}, trace: seen, want: "file#old /srv/old own [new]"},
		{name: "an owned file writes nothing again", declared: declared{owning(same[0])}, recorded: recorded{owned(found(old))}, trace: trace(model.TraceSeen, old.Object, "digest")},
		{name: "keep wins over own", declared: declared{kept(owning(same[0]))}, trace: seen},
		{name: "own does not take an unpacked archive", declared: declared{owning(same[0])}, trace: trace(model.TraceFound, old.Object, ""), want: "file#old /srv/old found"},
		{
			name: "an owned unit that is started again can still be given back", declared: declared{owning(service("a"))},
			recorded: recorded{owned(found(made("service#a", unit)))}, trace: trace(model.TraceCreated, unit, ""),
		},
		{name: "ensure: absent", declared: same, recorded: recorded{old}, trace: gone, want: "drop /srv/old"},
		{name: "ensure: absent for a file without a record", declared: same, trace: gone},
		{name: "keep makes no record", declared: declared{kept(same[0])}, trace: created},
		{name: "the record of keep is the review's alone", declared: declared{kept(directory("old", "/srv/old"))}, trace: gone},
		{
			name: "a resource with keep removes a file that has left", declared: declared{kept(user("ann"))}, recorded: recorded{old},
			trace: gone, want: "drop /srv/old",
		},
		{name: "the state holds no secret", declared: declared{file("a", "/srv/s3cret")}, trace: trace(model.TraceCreated, at("/srv/s3cret"), "")},
		{
			name: "an account with a secret name is recorded if its id has that name", declared: declared{user("s3cret")},
			trace: trace(model.TraceCreated, model.UserObject("s3cret"), ""), want: "user#s3cret user s3cret",
		},
		{
			name: "an account with a secret name is not recorded under another id", declared: declared{user("ann")},
			trace: trace(model.TraceCreated, model.UserObject("s3cret"), ""),
		},
		{
			name: "a membership in a secret group is not recorded", declared: declared{user("ann")},
			trace: trace(model.TraceCreated, model.Object{Kind: model.ObjectMembership, Name: "ann in s3cret"}, ""),
		},
		{
			name: "a line is recorded by the digest of its key", declared: declared{line("a", "/srv/a", "key")}, recorded: recorded{madeLine("a", "/srv/a", "key")},
			trace: model.Trace{Object: at("/srv/a"), Part: model.Piece("key"), Proof: "new"}, want: "line#a /srv/a piece [new]",
		},
		{
			name: "the removal of a line has the digest already", declared: declared{removal("line#a")}, recorded: recorded{madeLine("a", "/srv/a", "key")},
			trace: model.Trace{Object: at("/srv/a"), Part: storedPiece("key"), How: model.TraceGone}, want: "drop /srv/a piece",
		},
		{
			name: "a removal hands a port over to the rule that declares it", declared: declared{removal("rule#both"), resource("exec#a", needs(port("80"))), rule("ssh", "22"), rule("web", "80")},
			trace: trace(model.TraceCreated, port("80"), ""), want: "rule#web rule 80",
		},
		{
			name: "a change through a link moves the record", declared: declared{file("old", "/www/old")}, recorded: recorded{old}, run: changes{linked("/www", "/srv")},
			trace: trace(model.TraceChanged, at("/www/old"), "new"), want: "file#old /www/old [new]; drop /srv/old",
		},
		{
			name: "a change through a link does not make a found object settle's", declared: declared{file("old", "/www/old")}, recorded: recorded{found(old)},
			run: changes{linked("/www", "/srv")}, trace: trace(model.TraceChanged, at("/www/old"), "new"),
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			ledger, journal := open(t, options(c.declared, c.recorded, c.run...))
			if err := ledger.Confirm(&c.declared[0], traces{c.trace}); err != nil {
				t.Fatal(err)
			}
			if got := journal.take(); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// In each case file#old acts. before is in the journal while it does, and after follows.
func TestLedgerRecordsAnIntentFirst(t *testing.T) {
	creates, rewrites := traces{trace(model.TraceCreated, old.Object, "new")}, traces{trace(model.TraceChanged, old.Object, "new")}
	began := func(list traces) *model.Result {
		o := result(model.Failed, list)
		o.Began = true
		return o
	}
	served := result(model.Changed, nil)
	served.Served = []string{"file#a"}
	joint := map[string]traces{"file#a": {trace(model.TraceCreated, at("/srv/a"), "")}, "file#b": {trace(model.TraceCreated, at("/srv/b"), "")}}
	proven := func(proofs string) recorded {
		return recorded{with(old, func(c *model.Creation) { c.Proofs = strings.Fields(proofs) })}
	}
	for _, c := range []struct {
		name          string
		recorded      recorded
		checked       traces
		shared        map[string]traces
		ended         *model.Result
		before, after string
	}{
		{name: "a kill loses no creation", checked: creates, ended: result(model.Changed, creates), before: "file#old /srv/old [new]"},
		{
			name: "after a kill the file has its former content or its new one", recorded: recorded{old}, checked: rewrites, ended: result(model.Changed, rewrites),
			before: "file#old /srv/old [digest new]", after: "file#old /srv/old [new]",
		},
		{name: "a change of someone else's file needs no record", checked: rewrites, ended: result(model.Changed, rewrites)},
		{name: "a creation fails before it begins", checked: creates, ended: result(model.Failed, creates), before: "file#old /srv/old [new]", after: "drop /srv/old"},
		{
			name: "validate refuses a new content", recorded: recorded{old}, checked: rewrites, ended: result(model.Failed, rewrites),
			before: "file#old /srv/old [digest new]", after: "file#old /srv/old [digest]",
		},
		{name: "a failure halfway keeps both proofs", recorded: recorded{old}, checked: rewrites, ended: began(rewrites), before: "file#old /srv/old [digest new]"},
		{
			name: "a failure halfway records what the type reports as done", checked: creates, ended: began(traces{creates[0], trace(model.TraceCreated, at("/srv"), "")}),
			before: "file#old /srv/old [new]", after: "file#old /srv",
		},
		{name: "the same failure again adds no proof", recorded: proven("digest new"), checked: rewrites, ended: began(rewrites)},
		{
			name: "the proofs of a resource that keeps failing are bounded", recorded: proven("1 2 3 4 5 6 7 8 9"), checked: rewrites, ended: began(nil),
			before: "file#old /srv/old [2 3 4 5 6 7 8 9 new]",
		},
		{name: "the proof of a found object does not pass to a created one", recorded: recorded{found(old)}, checked: creates, ended: began(creates), before: "file#old /srv/old [new]"},
		{
			name: "a record is dropped only when the object is gone", recorded: recorded{old}, checked: traces{trace(model.TraceGone, old.Object, "")},
			ended: result(model.Changed, traces{trace(model.TraceGone, old.Object, "")}), after: "drop /srv/old",
		},
		{
			name: "one transaction is to serve two more resources, and serves one", shared: joint, ended: served,
			before: "file#a /srv/a; file#b /srv/b", after: "drop /srv/b",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			resources := declared{file("old", "/srv/old"), file("a", "/srv/a"), file("b", "/srv/b")}
			ledger, journal := open(t, options(resources, c.recorded))
			checked := result(model.WouldRun, c.checked)
			checked.Change.Shared = &model.SharedWork{Traces: c.shared}
			intent, err := ledger.Intend(&resources[0], checked)
			if got := journal.take(); err != nil || got != c.before {
				t.Errorf("before: got %q and %v, want %q", got, err, c.before)
			}
			err = ledger.Conclude(intent, c.ended)
			if got := journal.take(); err != nil || got != c.after {
				t.Errorf("after: got %q and %v, want %q", got, err, c.after)
			}
		})
	}
}

// With --parallel, each of two packages may offer to install the other. The second one does, and ends first.
func TestLedgerKeepsWhatAnUnservedResourceHasCreatedItself(t *testing.T) {
	resources := declared{file("a", "/srv/a"), file("b", "/srv/b")}
	ofA := traces{trace(model.TraceCreated, at("/srv/a"), "")}
	ofB := traces{trace(model.TraceCreated, at("/srv/b"), "")}
	ledger, journal := open(t, options(resources, nil))
	checked := result(model.WouldRun, ofA)
	checked.Change.Shared = &model.SharedWork{Traces: map[string]traces{"file#b": ofB}}
	first, err := ledger.Intend(&resources[0], checked)
	if err != nil {
		t.Fatal(err)
	}
	second, err := ledger.Intend(&resources[1], result(model.WouldRun, ofB))
	if err != nil {
		t.Fatal(err)
	}
	if err := ledger.Conclude(second, result(model.Changed, ofB)); err != nil {
		t.Fatal(err)
	}
	if err := ledger.Conclude(first, result(model.Changed, ofA)); err != nil {
		t.Fatal(err)
	}
	if got, want := journal.take(), "file#a /srv/a; file#b /srv/b"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLedgerTellsOfADropBeforeTheJournal(t *testing.T) {
	ledger, journal := open(t, options(nil, recorded{old, madeUser("ann")}))
	var told string
	ledger.OnDrop = func(c *model.Creation) { told = describe(c) + journal.take() }
	if ledger.IsDropped(old.Key()) {
		t.Error("the record is dropped before any resource has acted")
	}
	if err := ledger.Put(prune.Dropped(&old)); err != nil {
		t.Fatal(err)
	}
	if told != "file#old /srv/old left at 100" || !ledger.IsDropped(old.Key()) {
		t.Errorf("told %q, and dropped is %t", told, ledger.IsDropped(old.Key()))
	}
	if ledger.IsDropped(model.CreationKey{Object: model.UserObject("ann")}) {
		t.Error("another record is dropped too")
	}
}

func TestLedgerKnowsTheNewestProofOfACreation(t *testing.T) {
	twice := with(old, func(c *model.Creation) { c.Proofs = []string{"first", "second"} })
	ledger, _ := open(t, options(nil, recorded{twice, found(madeFile("found", "/srv/found")), made("file#bare", at("/srv/bare"))}))
	for name, want := range map[string]string{"/srv/old": "second", "/srv/found": "", "/srv/bare": "", "/srv/unknown": ""} {
		if got := ledger.FindFingerprint(at(name)); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestLedgerPassesOnAnErrorOfTheJournal(t *testing.T) {
	opts, full := options(declared{file("a", "/srv/a")}, recorded{old}), &tape{err: errors.New("no space")}
	ledger, err := prune.Review(opts).Open(full, opts.Whole)
	if !errors.Is(err, full.err) {
		t.Errorf("open: %v", err)
	}
	checked := result(model.WouldRun, traces{trace(model.TraceCreated, at("/srv/a"), "")})
	if _, err := ledger.Intend(&opts.Whole.Resources[0], checked); !errors.Is(err, full.err) {
		t.Errorf("intend: %v", err)
	}
}

// A plan, and a run with --no-state, have no ledger.
func TestNilLedgerRecordsNothing(t *testing.T) {
	var ledger *prune.Ledger
	r, o := file("old", "/srv/old"), result(model.Changed, traces{trace(model.TraceCreated, old.Object, "new")})
	intent, err := ledger.Intend(&r, o)
	if err != nil {
		t.Error(err)
	}
	if err := ledger.Conclude(intent, o); err != nil {
		t.Error(err)
	}
	if ledger.FindFingerprint(old.Object) != "" || ledger.IsDropped(old.Key()) {
		t.Error("it knows a record")
	}
}
