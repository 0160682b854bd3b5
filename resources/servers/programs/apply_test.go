//go:build unix

package programs_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestApply(t *testing.T) {
	runRows(t, apply, []row{
		{
			name:     "set gets the changed properties and the choice of get",
			declared: "color: red, size: 1", get: "present color=blue size=1 @chosen=v2",
			set: "say $SETTLE_CHANGED,$SETTLE_CHOSEN @note=done", after: "present color=red size=1",
			want: "streamed: color,v2 | Effect.Notes: done | calls: [get;set;get]",
		},
		{
			name:     "a removal",
			declared: "ensure: absent", get: "present", set: "say $SETTLE_PROP_ensure", after: "absent",
			want: "streamed: absent | calls: [get;remove;get]",
		},
		{
			name: "set has no effect",
			get:  "present @drift=old",
			want: "error: set succeeded, but get still finds a difference: old",
		},
		{name: "get fails after set", get: "absent", after: "exit 1", want: "error: after set: get: exit 1"},
		{
			name: "set fails",
			get:  "present @drift=old", set: "say broken; exit 4", ask: model.Ask{Last: model.LastRun{State: "color"}},
			want: "error: set: exit 4: broken | Exit: 4 | Began: true | Effect.LastState: color | calls: [get;set]",
		},
		{
			name: "set fails before it changes anything",
			get:  "present @drift=old", set: "say @unchanged=; exit 1",
			want: "error: set | Again: true", not: "Began | @unchanged",
		},
		{name: "set forbids a retry", get: "absent", set: "say @hold=; exit 1", want: "error: set | Holds: true"},
		{
			name: "a failed creation is not owned",
			get:  "absent", set: "exit 1",
			want: "error: set | Effect.Traces: gone a",
		},
		{
			name: "a partial creation is owned",
			get:  "absent", set: "exit 1", after: "present",
			want: "error: set | Traces: created a", not: "gone",
		},
		{
			name:     "only a refresh",
			typeKeys: "refresh: true", get: "present", ask: refreshed,
			want: "calls: [get;refresh]",
		},
		{
			name:     "a new object is not refreshed",
			typeKeys: "refresh: true", get: "absent", after: "present", ask: refreshed,
			want: "calls: [get;set;get]",
		},
	})
}

func TestBackupPrecedesDestruction(t *testing.T) {
	const loses, dumps = `present "@loses=DIR/data" "@loses=DIR/data/file" "@loses=DIR/none"`, "present @dump=load"
	runRows(t, func(f *fixture) {
		f.declared, f.after = "ensure: absent, "+f.declared, "absent"
		f.set = "find . -path './state/*' -type f -exec cat {} +" // prints what is saved when `remove` starts
		f.write("data/file", "precious\n")
		apply(f)
	}, []row{
		{name: "a directory", get: loses, want: "destroys DIR/data; settle makes a backup | streamed: precious"},
		{name: "several paths", get: loses + ` "@loses=DIR/calls"`, want: "-loses: DIR/calls | -loses: DIR/data"},
		{name: "no change is due", get: `absent "@loses=DIR/data"`, want: "as declared", not: "destroys"},
		{
			name: "no state directory",
			get:  loses, noState: true,
			want: "error: refusing to destroy DIR/data | no state directory | calls: [get]",
		},
		{name: "the path contains the state", get: `present "@loses=DIR"`, want: "error: refusing | overlaps"},
		{
			name: "too much data",
			get:  "dd if=/dev/null of=data/sparse bs=1048576 seek=101; " + loses,
			want: "error: refusing | too large",
		},
		{
			name: "a dump",
			get:  dumps, verb: "say rows",
			want: "streamed: rows | to load it, run: load < | calls: [get;dump;remove;get]",
		},
		{
			name:     "the dump is turned off",
			declared: "backup: false", get: dumps, ask: plan,
			want: "lost without a backup | calls: [get;remove;get]",
		},
		{
			name:     "the dump fails",
			declared: "backup: true", get: dumps, verb: "say rows; exit 1",
			want: "error: it stays, because | calls: [get;dump]",
		},
		{
			name:     "the dump is empty",
			declared: "backup: true", get: dumps,
			want: "error: it stays, because | printed nothing | calls: [get;dump]",
		},
		{
			name:     "no place for the dump",
			declared: "backup: true", get: dumps, noState: true,
			want: "error: there is no state directory",
		},
	})
}

// prune records thing#a as created, and prunes its object in a second run, whose manifest has only the other resources.
func prune(f *fixture) {
	f.typeKeys = cmp.Or(f.typeKeys, "prune: true")
	second := f.row
	f.get, f.others = "absent", ""
	f.load()
	created, err := f.loaded[0].Spec.Check(f.t.Context(), model.Ask{})
	f.must(err)
	f.row = second
	f.after = "absent"
	f.must(f.read(f.others))
	for _, r := range f.loaded {
		_, err := r.Spec.Check(f.t.Context(), model.Ask{})
		f.must(err)
	}
	f.write("calls", "")
	left := f.leftover
	left.ID, left.Object = "thing#a", created.Traces[0].Object
	left.Proofs = append([]string{created.Traces[0].Proof}, left.Proofs...)
	name, properties := f.thing.DeclareAbsent(left)
	f.note("suggested", fmt.Sprint(name, properties), nil)
	if spec := f.thing.Remove(left); spec != nil {
		f.converge(spec)
	}
}

func TestPrune(t *testing.T) {
	recorded := func(proof string) model.Leftover { return model.Leftover{Proofs: []string{proof}} }
	runRows(t, prune, []row{
		{
			name:     "remove gets the recorded values, but no secret",
			declared: "size: 7, password: a-word", get: "present", set: "say $SETTLE_PROP_size,$SETTLE_PROP_password.",
			want: "streamed: 7,. | calls: [get;remove;get]",
		},
		{
			name: "a secret comes from the defaults, and is hidden",
			rest: "defaults: {thing: {password: a-long-word}}", get: "present", set: "say with:$SETTLE_PROP_password",
			want: "streamed: with:***", not: "a-long-word",
		},
		{name: "the object is gone", get: "absent", want: "calls: [get]", not: "Keep"},
		{
			name:     "the type is never pruned",
			typeKeys: "identity: [color]", declared: "color: red, size: 7", get: "present",
			want: `Keep: its type is never pruned | suggested: a[color: "red" ensure: absent]`,
		},
		{
			name: "settle did not create the object",
			get:  "present", leftover: model.Leftover{Found: true},
			want: "Keep: | calls: [get]",
		},
		{name: "the script refuses", get: "say @refuse=busy @gate=", want: "Keep: busy | KeepsGate: true"},
		{name: "no backup is possible", get: `present "@loses=DIR"`, want: "Keep: refusing to destroy"},
		{name: "the record is damaged", get: "present", leftover: recorded("{"), want: "calls: []"},
		{
			name: "the identity has changed",
			get:  "present", leftover: recorded(`{"name":"a","properties":{},"identity":["color"]}`),
			want: "Keep: the identity of its type has changed",
		},
		{
			name:     "a part existed before",
			leftover: recorded(`{"name":"a","properties":{},"identity":["name"],"foreign":["x"]}`),
			get:      "present @object=z", set: "say spare:$SETTLE_SPARE",
			want: "streamed: spare:x | the parts that settle has not created stay",
		},
		{
			name:   "the object is declared under another name",
			others: "b: {}", get: "present @object=x",
			want: "Keep: thing#b declares it in another spelling | Traces: passed b",
		},
		{
			name:   "a found object does not become owned under another name",
			others: "b: {}", get: "present @object=x", leftover: model.Leftover{Found: true},
			want: "as declared", not: "passed",
		},
		{
			name:   "nothing is left besides the shared part",
			others: "b: {}", get: `if [ "$SETTLE_SPARE" ]; then absent; else present @object=x; fi`,
			want: "Keep: thing#b declares it | calls: [get;get]",
		},
		{
			name:     "another resource manages its path",
			typeKeys: "prune: true\nowns: ['DIR/x']", get: "present",
			ask:  model.Ask{Lookups: model.Lookups{Owner: func(model.Object) string { return "file#x" }}},
			want: "Keep: file#x still needs DIR/x",
		},
	})
}
