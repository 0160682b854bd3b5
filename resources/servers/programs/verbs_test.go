//go:build unix

package programs_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestGetMany(t *testing.T) {
	const each = `each() { say @resource=$1; present; }; eval "$SETTLE_EACH"`
	compare := []string{"SETTLE_GET_MANY=compare"}
	runRows(t, func(f *fixture) {
		f.typeKeys, f.others, f.get = "get_many: true", "b: {}", "present"
		f.load()
		batch := make([]model.Batchable, len(f.loaded))
		for i, r := range f.loaded {
			batch[i], _ = r.Spec.(model.Batchable)
		}
		for i, answer := range batch[0].ReadBatch(f.t.Context(), batch, false) {
			f.ask.Batched = func() model.BatchAnswer { return answer }
			f.check(f.loaded[i].Spec)
		}
	}, []row{
		{name: "one call reads all objects", verb: each, want: "calls: [get_many]"},
		{
			name: "only get decides on a change",
			verb: "say @resource=1 ensure=absent @resource=2 ensure=present",
			want: "calls: [get_many;get]", not: "Action",
		},
		{name: "the call fails", verb: each + "; exit 1", want: "calls: [get_many;get;get]"},
		{name: "a number is repeated", verb: each + "; each 1", want: "calls: [get_many;get;get]"},
		{name: "output precedes the first number", verb: "say hello; " + each, want: "calls: [get_many;get;get]"},
		{
			name: "the phase has changed", verb: each, ask: model.Ask{Purpose: model.ForHold},
			want: "calls: [get_many;get;get]",
		},
		{name: "turned off", verb: each, environ: []string{"SETTLE_GET_MANY=off"}, want: "calls: [get;get]"},
		{
			name: "compare finds a difference",
			verb: each + "; say color=red", environ: compare,
			want: "error: | differs from that of get in color",
		},
		{
			name: "compare finds a wrong number",
			verb: each + "; each 2", environ: compare,
			want: "error: | thing.sh get_many: begin each answer",
		},
		{name: "compare finds a failure", verb: "exit 1", environ: compare, want: "error: get_many: exit 1"},
		{
			name: "compare accepts an omission and a refusal",
			verb: `read -r first; if read -r second; then say @resource=1 @refuse=busy; fi`, environ: compare,
			want: "as declared",
		},
	})
}

func TestList(t *testing.T) {
	const withDefaults = "{color: {default: red, enum: [red, blue]}, title: {default: '${var.name}'}}"
	object := func(properties string) string { return `{"name":"x","properties":` + properties + `}` }
	runRows(t, func(f *fixture) {
		f.typeKeys, f.verb = "list: true\n"+f.typeKeys, "say '"+f.verb+"'"
		f.load()
		found, err := f.thing.List(f.t.Context(), model.ListAsk{})
		f.note("Listing", found, err)
	}, []row{
		{
			name: "values get the types of their properties",
			verb: object(`{"color":1,"size":"7","shiny":null,"items":"a\nb","labels":{"k":1},"password":"p"}`),
			want: `{"color":"1","size":7,"items":["a","b"],"labels":{"k":1}, | Secrets: password | calls: [list]`,
		},
		{
			name: "defaults are omitted",
			vars: withDefaults, verb: object(`{"color":"red","title":"x"}`),
			want: "Properties: {}",
		},
		{
			name: "the manifest overrides a default",
			vars: withDefaults, rest: "defaults: {thing: {color: blue}}", verb: object("{}"),
			want: `Properties: {"color":"red"}`,
		},
		{
			name: "a value cannot be declared",
			vars: withDefaults, verb: object(`{"color":"pink"}`),
			want: "does not take its color", not: "Objects",
		},
		{
			name: "a line for the whole type",
			verb: `{"paths":["/a"],"notes":"b\nc"}`,
			want: "Listing.Paths: /a | Listing.Notes: c",
		},
		{name: "a declared object", verb: `{"name":"a"}`, want: "IsDeclared: true"},
		{
			name: "declared under an alias",
			verb: `{"name":"x","aliases":["z"]}`, get: "present @object=z",
			want: "IsDeclared: true",
		},
		{name: "an executable is missing", typeKeys: "needs: {programs: [no-such-tool]}", want: "calls: []"},
		{name: "no JSON", verb: "hello", want: "error: | line 1: it is not one JSON object"},
		{name: "a number as the name", verb: `{"name":1}`, want: "error: | name cannot be a JSON number"},
		{name: "a relative path", verb: `{"paths":"a"}`, want: "error: | relative path"},
		{name: "data without a name", verb: `{"data":true}`, want: "error: | it has no name"},
		{name: "properties as an array", verb: object("[]"), want: "error: | properties is not a JSON object"},
		{name: "an absent object", verb: object(`{"ensure":"absent"}`), want: "error: | only the objects that exist"},
		{name: "an unknown property", verb: object(`{"colour":1}`), want: `error: | did you mean "color"`},
		{name: "a word for a number", verb: object(`{"size":"big"}`), want: "error: | for size is not"},
		{
			name: "a required property is missing",
			vars: "{color: {required: true}}", declared: "color: red", verb: object("{}"),
			want: "error: | did not print the property color",
		},
	})
}

func TestHealth(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys = "health: true"
		f.load()
		f.note("Sign", f.thing.ReadSigns(f.t.Context()), nil)
		f.note("Question", f.thing.ListQuestions(), nil)
	}, []row{
		{name: "healthy", want: "Sign.ID: thing#a | Question.Form", not: "Sign.Err"},
		{name: "just started", verb: "say @young=1s", want: "IsYoung: true", not: "Sign.Err"},
		{name: "down", verb: "say @down=crashed", want: "Sign.Err: crashed", not: "IsFinal"},
		{name: "failed for good", verb: "say @failed=crashed", want: "Sign.Err: crashed | IsFinal: true"},
		{name: "wrong output", verb: "present", want: `unknown name "ensure" | IsFinal: true`},
		{name: "the script fails", verb: "exit 1", want: "calls: [health]", not: "Sign."},
		{name: "an absent object", declared: "ensure: absent", want: "calls: []", not: "Question."},
		{
			name:     "sensitive values are not stored",
			declared: "sensitive: true", want: "Question.ID", not: "Question.Form",
		},
	})
}

func TestRestartsAreExcusedUnlessTheObjectWasDown(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys, f.after = "health: true", "present @note=watched:${SETTLE_WATCHED-no}"
		f.load()
		f.thing.ReadSigns(f.t.Context())
		f.converge(f.loaded[0].Spec)
	}, []row{
		{name: "healthy before", get: "present @drift=old", want: "watched:1"},
		{name: "down before", get: "present @drift=old", verb: "say @down=crashed", want: "watched:no"},
		{name: "new", get: "absent", verb: "say @down=missing", want: "watched:1"},
	})
}

func TestRecordedHealthBelongsToOneRun(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys, f.get, f.after = "health: true", "absent", "present @note=watched:${SETTLE_WATCHED-no}"
		f.load()
		f.thing.ReadSigns(f.t.Context())
		f.converge(f.loaded[0].Spec)
		f.transcript.Reset()
		checkAll(f)
	}, []row{
		{name: "a later pass of the same run", run: t.TempDir(), want: "watched:1"},
		{name: "the next manifest", want: "watched:no"},
	})
}

func TestGetLearnsWhoReachedSSHD(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys = "lockout: true"
		f.load()
		f.note("LockOut", f.thing.ReadLockOut(f.t.Context(), []string{"22"}), nil)
	}, []row{{name: "one source", get: "present @lockout=$SETTLE_SECOND_LOOK,$SETTLE_REACHED", want: "Now: 1,22"}})
}

func TestLockOut(t *testing.T) {
	runRows(t, func(f *fixture) {
		f.typeKeys = "lockout: true"
		f.load()
		f.note("LockOut", f.thing.ReadLockOut(f.t.Context(), nil), nil)
	}, []row{
		{name: "now", get: "present @lockout=by:$name", want: "Now: by:a", not: "Later"},
		{name: "at the next start", get: "present @lockout_later=closed", want: "Later: closed", not: "Now"},
		{
			name:     "without a present resource",
			declared: "ensure: absent", get: "present @lockout=closed",
			want: "Now: closed",
		},
	})
}
