package undo_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

var (
	conf    = change{id: "path#conf", from: "old", to: "new"}
	motd    = change{id: "path#motd", from: "old", to: "new"}
	code    = change{id: "path#code", from: "1", to: "2"}
	schema  = change{id: "path#schema", from: "old", to: "new"}
	migrate = change{id: "exec#migrate", subscribes: "path#schema", lasting: "it is a command"}
	web     = change{id: "unit#web", subscribes: "path#conf", refreshes: true, isRefresh: true}

	automatic = undo.Order{IsAutomatic: true}
)

const migrateStays = "exec#migrate stays: it is a command"

func pinned(id string) string {
	return id + " stays: it belongs with exec#migrate, which cannot be undone (force)"
}

// choice records one run, and asks what an undo takes back.
type choice struct {
	name    string
	changes []change
	since   map[string]string // the values that something else has written after the run
	order   undo.Order
	want    string
}

var choices = []choice{
	{name: "a file returns, and its service is refreshed", changes: []change{conf, web}, want: "path#conf; refresh unit#web"},
	{
		name: "a resource that has found nothing to do is no part of the undo", want: "path#conf",
		changes: []change{conf, {id: "exec#probe", lasting: "it is a command", requires: "path#conf", outcome: model.Stable}},
	},
	{
		name: "a resource that has failed half way goes back too", want: "path#conf",
		changes: []change{{id: "path#conf", from: "old", to: "half", outcome: model.Failed}},
	},
	{
		name: "an object that two edits have left as it was needs no return", want: "path#motd",
		changes: []change{motd, conf, {id: "path#revert", object: "path#conf", from: "new", to: "old"}},
	},

	// What an order names.
	{name: "--only takes an id", changes: []change{conf, motd}, order: undo.Order{Only: []string{"path#motd"}}, want: "path#motd"},
	{name: "--only takes a bare name", changes: []change{conf, motd}, order: undo.Order{Only: []string{"motd"}}, want: "path#motd"},
	{
		name: "--only does not list the lasting changes of other resources", want: "path#motd",
		changes: []change{schema, migrate, motd}, order: undo.Order{Only: []string{"motd"}},
	},
	{
		name: "edits of one file go back together", want: "path#conf", order: undo.Order{Only: []string{"path#line"}},
		changes: []change{conf, motd, {id: "path#line", object: "path#conf", from: "new", to: "newer"}},
	},
	{
		name: "an automatic undo of a service takes the removal along that the service has waited for", want: "path#site",
		changes: []change{{id: "path#site", from: "old", isRemoval: true}, motd, {id: "unit#web", requires: "path#site", isIdle: true}},
		order:   undo.Order{IsAutomatic: true, Only: []string{"unit#web"}},
	},
	{
		name: "a dependency that one package has brought along belongs to the resource that declares it", want: "package#nginx",
		changes: []change{{id: "package#nginx", to: "1", forAnother: "package#ssl"}, {id: "package#ssl", to: "1"}},
		order:   undo.Order{Only: []string{"nginx"}},
	},

	// Changes that cannot be undone, and their pins.
	{
		name: "a migration pins the file that it has read", changes: []change{schema, migrate, motd},
		want: "path#motd; " + migrateStays + "; " + pinned("path#schema"),
	},
	{
		name: "a migration pins the code that depends on it", want: migrateStays + "; " + pinned("path#code"),
		changes: []change{migrate, {id: "path#code", from: "1", to: "2", requires: "exec#migrate"}},
	},
	{
		name: "a pin passes through a resource that has not changed", want: migrateStays + "; " + pinned("path#conf"),
		changes: []change{conf, {id: "path#schema", requires: "path#conf", isIdle: true}, migrate},
	},
	{
		name: "--force takes back what is pinned", changes: []change{schema, migrate},
		order: undo.Order{Force: true}, want: "path#schema; " + migrateStays,
	},
	{
		name:    "the part of a lasting change that could return waits for --force",
		changes: []change{{id: "user#ann", from: "there", lasting: "it removes her home"}},
		want:    "user#ann stays: it removes her home; user#ann stays: the rest of its change is rolled back only with undo --force (force)",
	},
	{
		name: "a file that was too large to record stays", changes: []change{{id: "path#dump", from: huge, to: "small"}, motd},
		want: "path#motd; path#dump stays: it is too large",
	},
	{
		name: "undo: false keeps a file", changes: []change{{id: "path#conf", from: "old", to: "new", stays: true}, motd},
		want: "path#motd; path#conf stays: it has undo: false",
	},
	{
		name: "undo: false on a command pins nothing", want: "path#schema; exec#migrate stays: it has undo: false",
		changes: []change{schema, {id: "exec#migrate", subscribes: "path#schema", lasting: "it is a command", stays: true}},
	},
	{
		name: "undo: false on one edit keeps the other edits of its file", want: "path#motd; path#line stays: it has undo: false",
		changes: []change{conf, motd, {id: "path#line", object: "path#conf", from: "new", to: "newer", stays: true}},
	},
	{
		name:    "a former daemon does not start beside a successor that is pinned",
		changes: []change{migrate, {id: "unit#apache", from: "runs", isRemoval: true}, {id: "unit#nginx", to: "runs", requires: "exec#migrate"}},
		want:    migrateStays + "; " + pinned("unit#apache") + "; " + pinned("unit#nginx"),
	},
	{
		name:    "a migration names the code that needs its schema, and no edge leads there",
		changes: []change{code, motd, {id: "exec#migrate", lasting: "it is a command", pins: "path#code"}},
		want:    "path#motd; " + migrateStays + "; path#code stays: exec#migrate has run, and pins it (force)",
	},
	{
		name: "pins keep only what they name, whatever the undo of the command is", want: "path#conf; path#code stays: exec#seed has run, and pins it (force)",
		changes: []change{conf, {id: "path#code", from: "1", to: "2", requires: "path#conf"}, {id: "exec#seed", pins: "path#code"}},
	},
	{name: "a command that has not run pins nothing", changes: []change{code, {id: "exec#seed", pins: "path#code", isIdle: true}}, want: "path#code"},

	// What has happened since the run.
	{
		name: "a file that someone has edited since the run stays", changes: []change{conf}, since: map[string]string{"path#conf": "mine"},
		want: "path#conf stays: it has been changed since the run (force)",
	},
	{
		name: "--force replaces such a file", changes: []change{conf}, since: map[string]string{"path#conf": "mine"},
		order: undo.Order{Force: true}, want: "path#conf",
	},
	{name: "a file that someone has reverted is no obstacle", changes: []change{conf, motd}, since: map[string]string{"path#conf": "old"}, want: "path#motd"},
	{
		name: "a role whose server does not answer is tried, because an earlier step may start the server", want: "role#app",
		changes: []change{{id: "role#app", from: "old", to: "new"}}, since: map[string]string{"role#app": unreadable},
	},

	// An automatic undo does less than settle undo.
	{
		name: "an automatic undo leaves new packages, users and groups", order: automatic,
		changes: []change{{id: "package#vim", to: "1"}, {id: "user#app", to: "1"}, {id: "group#app", to: "1"}, {id: "path#conf", to: "1"}},
		want: "path#conf; package#vim stays: an automatic undo removes no new package; " +
			"user#app stays: an automatic undo removes no new user; group#app stays: an automatic undo removes no new group",
	},
	{name: "settle undo removes a new package", changes: []change{{id: "package#vim", to: "1"}}, want: "package#vim"},
	{
		name: "a broken site gives a leaver no key back", order: automatic,
		changes: []change{conf, {id: "path#keys", from: "key", account: "ann"}},
		want:    "path#conf; path#keys stays: an automatic undo does not change the access of ann",
	},
	{
		name: "an admin who is locked out gets her key back", order: undo.Order{IsAutomatic: true, Login: "ann"},
		changes: []change{{id: "path#keys", from: "key", account: "ann"}}, want: "path#keys",
	},
	{
		name: "no pin keeps an admin out", order: undo.Order{IsAutomatic: true, Login: "ann"},
		changes: []change{schema, migrate, {id: "path#pam", from: "old", to: "new", isGate: true, requires: "exec#migrate"}},
		want:    "path#pam; " + migrateStays + "; " + pinned("path#schema"),
	},
	{
		name: "no pin keeps sshd on a closed port", order: undo.Order{IsAutomatic: true, Worse: []string{model.CheckPort}},
		changes: []change{migrate, {id: "path#port", from: "22", to: "2222", isGate: true, requires: "exec#migrate"}},
		want:    "path#port; " + migrateStays,
	},
	{
		name: "a lock-out does not run the undo of a pinned command", order: undo.Order{IsAutomatic: true, Login: "ann"},
		changes: []change{migrate, {id: "command#close", from: "open", to: "closed", isGate: true, requires: "exec#migrate"}},
		want:    migrateStays + "; " + pinned("command#close"),
	},
	{
		name: "after a run that has moved the login, the new way in stays", order: undo.Order{IsAutomatic: true, HasMoved: true},
		changes: []change{conf, {id: "path#port", from: "22", to: "2222", isGate: true}},
		want:    "path#conf; path#port stays: the login has moved with this run",
	},
	{
		name: "after such a run, a command still has its undo", order: undo.Order{IsAutomatic: true, HasMoved: true},
		changes: []change{{id: "command#link", from: "old", to: "new", isGate: true}}, want: "command#link",
	},
	{
		name: "unless a command without an undo may have closed the former way in", order: undo.Order{IsAutomatic: true, HasMoved: true},
		changes: []change{migrate, {id: "command#open", from: "closed", to: "open", isGate: true}},
		want:    migrateStays + "; command#open stays: the login has moved with this run",
	},

	// The order of the steps.
	{
		name: "a new unit stops while its files are there, and a new package goes after its predecessor is back",
		changes: []change{
			{id: "package#nginx", to: "1"},
			{id: "role#app", from: "old", to: "new"},
			conf,
			{id: "path#unit", to: "1"},
			{id: "unit#nginx", to: "runs"},
			{id: "package#apache", from: "1", isRemoval: true},
		},
		want: "unit#nginx; path#unit; path#conf; package#apache; role#app; package#nginx",
	},
	{
		name: "the undos of commands run first, the last one first", want: "command#b; command#a; path#conf",
		changes: []change{conf, {id: "command#a", from: "0", to: "1"}, {id: "command#b", from: "0", to: "1"}},
	},
	{
		name:    "a new file goes before its directory, and a former directory returns before its file",
		changes: []change{{id: "path#new", to: "1"}, {id: "path#new/file", to: "1"}, {id: "path#old/file", from: "1"}, {id: "path#old", from: "1"}},
		want:    "path#new/file; path#new; path#old; path#old/file",
	},
	{
		name: "a group returns before the user who was removed ahead of it", want: "group#app; user#app",
		changes: []change{{id: "user#app", from: "1", isRemoval: true}, {id: "group#app", from: "1", isRemoval: true}},
	},
	{
		name: "a stopped unit gets its refresh before it is started, and so is not restarted", want: "path#conf; refresh unit#web; unit#web",
		changes: []change{conf, {id: "unit#web", from: "runs", to: "stopped", subscribes: "path#conf", refreshes: true}},
	},
	{
		name: "a command with undo: again follows a file that it only requires", want: "path#conf; refresh command#build",
		changes: []change{conf, {id: "command#build", requires: "path#conf", refreshes: true, isRefresh: true}},
	},
	{
		name: "a refresh passes on to the next subscriber", want: "path#conf; refresh command#build; refresh unit#web",
		changes: []change{
			conf,
			{id: "command#build", subscribes: "path#conf", refreshes: true, isRefresh: true},
			{id: "unit#web", subscribes: "command#build", refreshes: true, isRefresh: true},
		},
	},
	{name: "a service whose files stay is not refreshed", changes: []change{conf, web, motd}, order: undo.Order{Only: []string{"motd"}}, want: "path#motd"},
}

// An undo removes only what its run has created. It prunes and purges nothing else.
func TestWhatAnUndoTakesBack(t *testing.T) {
	for _, c := range slices.Concat(choices, choicesWithAccess) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.apply(c.changes...)
			maps.Copy(m.values, c.since)

			before, opts := m.listValues(), m.newOptions()
			opts.Journal = nil
			planned, err := undo.Run(t.Context(), m.findNext(false), c.order, opts)
			m.must(err)
			expect(t, "what stays in the plan", len(planned.Report.Stayed), strings.Count(c.want, " stays: "))
			expect(t, "the machine after the plan", m.listValues(), before)

			expect(t, "the undo", tell(m.undo(c.order)), c.want)
		})
	}
}

func TestANewDirectoryIsTriedAgainAfterItsPackage(t *testing.T) {
	m := newMachine(t)
	m.apply(change{id: "path#dir", to: "1"}, change{id: "package#app", to: "1"})
	m.keeps = "path#dir" // it has the files of the package
	m.onReturn = func() { m.keeps = "" }
	expect(t, "the undo", tell(m.undo(undo.Order{})), "package#app; path#dir")
}

func TestOfTwoDescriptionsOfAPathTheOlderWins(t *testing.T) {
	m := newMachine(t)
	m.apply(change{id: "path#mode", object: "path#conf", part: model.PartAttributes, from: "first", to: "second"}, change{id: "path#conf", to: "third"})
	m.undo(undo.Order{})
	expect(t, "the machine", m.listValues(), "path#conf=first")
}

func TestAStepThatFailsOrKeepsItsObjectBlocksNoOther(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, motd, change{id: "path#data", to: "1"})
	m.fails, m.keeps = "path#conf", "path#data"
	expect(t, "the undo", tell(m.undo(undo.Order{})), "path#conf fails; path#motd; path#data stays: it holds data")
	expect(t, "the machine", m.listValues(), "path#conf=new path#data=1 path#motd=old")
}

func TestADescriptionOfAnotherVersionStays(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, web)
	opts := m.newOptions()
	opts.Reversers = nil
	result, err := undo.Run(t.Context(), m.findNext(false), undo.Order{}, opts)
	m.must(err)
	expect(t, "the undo", tell(result), "path#conf stays: this version of settle cannot read its snapshot")
}

// A file that something else has changed between two runs of one record is backed up too.
func TestAReverserLearnsWhatItHasToBackUp(t *testing.T) {
	m := newMachine(t)
	run := m.act(m.nameRun(0), conf, motd, schema)
	m.values["path#conf"] = "written during the run"
	m.end(run, undo.VerdictGiven)
	m.values["path#motd"] = "written after the run"
	m.undo(undo.Order{Force: true})
	for name, want := range map[string][2]bool{"path#conf": {true, false}, "path#motd": {false, true}, "path#schema": {}} {
		expect(t, name+" is mixed, and foreign", [2]bool{m.returns[name].IsMixed, m.returns[name].IsForeign}, want)
	}
}

func TestAFormerSecretIsNamedAndNeverShown(t *testing.T) {
	m := newMachine(t)
	m.apply(change{id: "path#conf", from: "old", to: "new", hasSecret: true}, motd, web, change{id: "path#token", to: "new", hasSecret: true})
	result := m.undo(undo.Order{})
	expect(t, "the secrets that are in force again", strings.Join(result.Report.Secrets, " "), "path#conf")
	var hidden []string
	for _, step := range result.Steps {
		if step.Sensitive {
			hidden = append(hidden, step.ID())
		}
	}
	expect(t, "the steps whose output is hidden", strings.Join(hidden, " "), "path#token path#conf unit#web")
}

func TestTheRecordsOfCreationGoBackWithTheirObjects(t *testing.T) {
	m := newMachine(t)
	record := func(id string, isThere bool) {
		c := model.Creation{Object: (&change{id: id}).subject().Object}
		if isThere {
			c.ID = id
		}
		m.must(m.journal.Append([]model.Record{c.Record()}, false))
	}
	record("role#old", true)
	record("unit#old", true)
	m.apply(change{id: "role#new", to: "1"}, change{id: "role#data", to: "1"}, change{id: "role#old", from: "1"}, change{id: "unit#old", from: "runs"})
	record("role#new", true)
	record("role#data", true)
	record("role#old", false)
	record("unit#old", false)
	m.keeps, m.fails = "role#data", "unit#old" // a unit that does not start is settle's all the same
	m.undo(undo.Order{})
	var ids []string
	for _, c := range m.journal.Memory().Creations {
		ids = append(ids, c.ID)
	}
	expect(t, "the records", strings.Join(ids, " "), "role#data role#old unit#old")
}

func TestAPlanNamesWhatCannotBeUndone(t *testing.T) {
	changes := []change{conf, migrate, {id: "exec#seed", lasting: "it is a command"}, {id: "exec#kept", lasting: "it is a command", stays: true}, {id: "odd#one"}, {id: "odd#unsure"}}
	var results []model.Result
	for _, c := range changes {
		results = append(results, c.check())
	}
	results[1].Reversal.Advice = "give it undo"
	results[4].Reversal = nil
	results[5].Reversal, results[5].Status = nil, model.MayRun // its check has not come far enough to tell
	resources := declare("", changes).Resources
	notes := undo.NoteIrreversible(resources, results, strings.TrimSpace)
	want := model.Advice{
		Message:    "an undo cannot roll back exec#migrate, exec#seed (it is a command); odd#one (its type cannot describe this change)",
		Suggestion: "give it undo",
	}
	if len(notes) != 1 || notes[0].Advice != want || !notes[0].Note {
		t.Errorf("the notes are %+v", notes)
	}
	expect(t, "the notes of a plan of one file", len(undo.NoteIrreversible(resources[:1], results[:1], strings.TrimSpace)), 0)
}
