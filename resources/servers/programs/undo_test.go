//go:build unix

package programs_test

import (
	"cmp"
	"io/fs"
	"os"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// lastApplied returns an Ask whose ownership record has the given properties.
func lastApplied(properties string) model.Ask {
	return model.Ask{
		Proof: func(model.Object) string { return `{"properties":` + properties + `}` },
	}
}

func TestWhichChangesCanBeUndone(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys, f.ask.NeedsReversal = cmp.Or(f.typeKeys, "undo: true"), true
		checkAll(f)
	}, []row{
		{name: "the type has no undo", typeKeys: "undo: false", get: "absent", want: "Lasting: its type has no undo"},
		{name: "no change", get: "present", want: "as declared", not: "Reversal"},
		{name: "a creation", get: "absent @gate=ana", want: "Targets.Account: ana | Goal:", not: "Lasting"},
		{
			name:     "a printed value changes",
			declared: "color: red", get: "present color=blue @stays=logs",
			want: "Targets.Name: a | Remainder: logs", not: "Lasting | Goal",
		},
		{
			name:     "a secret changes",
			declared: "password: new-word", get: "present password=old-word",
			want: "HasSecret: true",
		},
		{
			name:     "the new secret is not stored",
			declared: "password: new-word", get: "present @differs=password @former=password=hash",
			want: `"password":"hash"`, not: "new-word",
		},
		{name: "only a drift", get: "present @drift=old", want: "Lasting: it repairs a state", not: "Targets"},
		{name: "the script forbids an undo", get: "absent @lasting=migrates", want: "Lasting: migrates"},
		{
			name:     "the previous value is not printed",
			declared: "color: red", get: "present @differs=color",
			want: "Lasting: its previous color is not known",
		},
		{
			name:     "the previous value is not recorded",
			declared: "color: red", get: "present @differs=color @former=color",
			want: "Lasting: its previous color is not known",
		},
		{name: "files are destroyed", get: `absent "@loses=DIR/calls"`, want: "Lasting: it loses DIR/calls"},
		{
			name: "the change is on hold",
			get:  "absent @stays=logs", ask: model.Ask{Purpose: model.ForHold},
			want: "Remainder: logs", not: "Targets",
		},
	})
}

// Each row's get describes the object before the change, and after describes the object when the undo starts.
func TestUndo(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys += "\nundo: true\nprune: true"
		f.set = `rm acted; cat; say "undoing=$SETTLE_UNDOING spare=$SETTLE_SPARE"`
		f.load()
		journal.Key(f.dir + "/state")(true) // a snapshot has a digest only if the state has a key
		f.ask.NeedsReversal = true
		d, err := f.loaded[0].Spec.Check(f.t.Context(), f.ask)
		f.must(err)
		subject := f.loaded[0].Undo.Refresh
		if subject == nil {
			subject = &d.Reversal.Targets[0]
		}
		reverser := f.table.Reversers[subject.Reverser]
		former, err := reverser.Describe(f.t.Context(), *subject, f.dir)
		f.must(err)
		if stored, _ := fs.Glob(os.DirFS(f.dir), "type-thing-*.json"); len(stored) != 1 {
			f.t.Errorf("the snapshot has the copies %q of the type", stored)
		}
		f.note("Sum", former.Sum, nil)
		f.write("acted", "")
		f.ask.NeedsReversal = false
		f.converge(reverser.Return(model.Return{ID: "thing#a", UndoTarget: *subject, Former: former, Dir: f.dir}))
	}, []row{
		{
			name:     "values return with their types",
			declared: "size: 2, shiny: true, items: [b], labels: {k: 2}",
			get:      `present size=1 shiny=no items=a 'labels={"k":1}' color=blue`,
			after:    `present size=2 shiny=yes items=b 'labels={"k":2}' color=blue`,
			want:     `"size":1 | "shiny":false | "items":["a"] | "labels":{"k":1} | undoing=1 | Sum:`, not: "blue",
		},
		{
			name:     "a map as lines",
			typeKeys: "maps: lines", declared: "labels: {k: b}", get: "present labels=k=a", after: "present labels=k=b",
			want: `"labels":{"k":"a"}`,
		},
		{
			name:     "a setting of the machine",
			typeKeys: "identity: []", get: "present name=old", after: "present name=a",
			want: `streamed: {"name":"old"`,
		},
		{
			name: "a creation is removed, except what was found",
			get:  "absent @found=x", after: "present",
			want: "Action: remove | spare=x | the parts that settle has not created stay",
		},
		{
			name:     "a removed object returns without the values that it lacked",
			declared: "ensure: absent, shiny: true", get: "present color=blue size=", after: "absent",
			want: `"properties":{"ensure":"present","color":"blue"}`,
		},
		{
			name:     "the script names the previous values",
			declared: "size: 2, color: red",
			get:      "present size=1 @same=color @former=size=01 @former=extra=x", after: "present size=2 @same=color",
			want: `"size":1 | "extra":["x"] | "color":"red"`,
		},
		{
			name:     "the previous value comes from the last apply",
			declared: "color: red", ask: lastApplied(`{"color":"blue"}`), after: "present @differs=color",
			get:  `present @same=color @former=color; [ "$SETTLE_UNDOING" ] || say @differs=color`,
			want: `"color":"blue"`, not: "Sum:",
		},
		{
			name:     "a previous secret is hidden",
			declared: "password: new-word", get: "present password=old-word", after: "present password=new-word",
			want: `"password":"***"`, not: "-word",
		},
		{
			name:     "the script refuses",
			declared: "size: 2", get: "present size=1", after: "say @refuse=busy",
			want: "Keep: busy",
		},
		{
			name:     "the undo would destroy files",
			declared: "size: 2", get: "present size=1", after: `present size=2 "@loses=DIR/calls"`,
			want: "Keep: its return loses DIR/calls",
		},
		{
			name:     "a subscriber is refreshed",
			typeKeys: "refresh: true", get: "present", ask: refreshed,
			want: "calls: [get;get;refresh]",
		},
		{name: "no refresh is due", typeKeys: "refresh: true", get: "present", want: "calls: [get]"},
	})
}
