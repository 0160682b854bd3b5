package guessed_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/guessed"
	"github.com/settle-cm/settle/model"
)

const pam = "/etc/pam.d/sshd"

// newHold returns the hold of a lock-out by file#pam.
func newHold(sight undo.LockOutDetection) *undo.Hold {
	return &undo.Hold{IsOfLockOut: true, Detection: sight, Changes: map[string]string{"file#pam": ""}, LoginObjects: []model.Object{model.PathObject(pam)}}
}

func TestWhichRunMightNotNoticeALockOut(t *testing.T) {
	for _, c := range []struct {
		name      string
		undone    undo.LockOutDetection
		sudoUser  string
		isOverSSH bool
		want      bool
	}{
		{name: "a timer after a timer", undone: undo.DetectFromConfig},
		{name: "a timer after a person", undone: undo.DetectForCaller, want: true},
		{name: "a person after a person", undone: undo.DetectForCaller, sudoUser: "ann"},
		{name: "a local run after one over ssh", undone: undo.DetectByLogin, sudoUser: "ann", want: true},
		{name: "a run over ssh after one over ssh", undone: undo.DetectByLogin, isOverSSH: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("SSH_CONNECTION", "")
			t.Setenv("SUDO_USER", c.sudoUser)
			unseen := (&machine{isOverSSH: c.isOverSSH}).newGuesses().FindStrictHold(newHold(c.undone))
			expect(t, "it sees less", unseen != nil, c.want)
		})
	}
}

func plan(id, path string, action model.Action) model.Result {
	o := model.Result{
		ID: id, Status: model.WouldRun, Action: action,
		Reversal: &model.Reversal{Targets: []model.UndoTarget{{Object: model.PathObject(path)}}},
	}
	return o
}

func withStatus(o model.Result, status model.Status) model.Result {
	o.Status = status
	return o
}

// newUnseen returns the hold for a timer, on a machine with the admin ann and the leaver ben.
func newUnseen() *guessed.StrictHold {
	m := &machine{users: "ann; ben", leavers: "ben", grants: map[string][]model.Grant{}}
	for name, rule := range map[string]string{"ann": "ann ALL", "ben": "ben ALL", "ops": "%ops ALL"} {
		m.grants["/etc/sudoers.d/"+name] = parseGrants(sudoers, rule)
	}
	return m.newGuesses().FindStrictHold(newHold(undo.DetectByLogin))
}

func TestWhatARunThatSeesLessSkips(t *testing.T) {
	undone, newRules := plan("file#pam", pam, model.ActionChange), plan("file#sudo", sudoers, model.ActionCreate)
	remove := func(name string) model.Result {
		return plan("file#"+name, "/etc/sudoers.d/"+name, model.ActionRemove)
	}
	for _, c := range []struct {
		name    string
		planned []model.Result
		want    string
	}{
		{"the undone file, also after a correction", []model.Result{undone}, "file#pam"},
		{"the same file under another id", []model.Result{plan("line#pam", pam, model.ActionChange)}, "line#pam"},
		{"any file of sshd or sudo", []model.Result{plan("file#sshd", sshd, model.ActionChange), newRules}, "file#sshd file#sudo"},
		{"no other file", []model.Result{plan("file#motd", "/etc/motd", model.ActionChange)}, ""},
		{"nothing after a revert", []model.Result{withStatus(undone, model.Stable)}, ""},
		{"an undone file that may become due, beside one that is", []model.Result{withStatus(undone, model.MayRun), newRules}, "file#pam file#sudo"},
		{"not the removal of one user's rules", []model.Result{remove("ann")}, ""},
		{"unless a skipped file may be their successor", []model.Result{remove("ann"), remove("ben"), newRules}, "file#ann file#sudo"},
		{"the removal of a group's rules", []model.Result{remove("ops")}, "file#ops"},
		{"the removal of rules that cannot be read", []model.Result{remove("other")}, "file#other"},
	} {
		t.Run(c.name, func(t *testing.T) {
			held := newUnseen().ListHeld(t.Context(), c.planned)
			expect(t, "the held resources", strings.Join(slices.Sorted(maps.Keys(held)), " "), c.want)
		})
	}
}

func TestWhatARunThatSeesLessPrunes(t *testing.T) {
	membership := func(name string) model.Object { return model.Object{Kind: model.ObjectMembership, Name: name} }
	for _, c := range []struct {
		name         string
		left         model.Object
		skipsChanges bool
		want         guessed.Removal
	}{
		{"a leaver's account goes", model.UserObject("ben"), true, guessed.OffboardingRemoval},
		{"so does his own file of sudoers", model.PathObject("/etc/sudoers.d/ben"), true, guessed.OffboardingRemoval},
		{"a file of sshd stays", model.PathObject("/etc/ssh/sshd_config.d/port.conf"), false, guessed.HeldRemoval},
		{"a membership of a renamed group stays while the new rule is skipped", membership("ann in ben"), true, guessed.HeldRemoval},
		{"it goes when nothing is skipped", membership("ann in ben"), false, guessed.OtherRemoval},
		{"any other file has the rules of each hold", model.PathObject("/etc/motd"), true, guessed.OtherRemoval},
	} {
		t.Run(c.name, func(t *testing.T) {
			checked := plan("removal#it", c.left.Name, model.ActionRemove)
			expect(t, "the kind of removal", newUnseen().ClassifyRemoval(t.Context(), c.left, &checked, c.skipsChanges), c.want)
		})
	}
}

func TestWhichResourcesARunThatSeesLessPlans(t *testing.T) {
	whole := &model.Manifest{}
	for _, path := range []string{pam, sudoers, "/etc/motd"} {
		whole.Resources = append(whole.Resources, model.Resource{
			Type: "file", Name: path,
			Objects: model.Objects{Claims: []model.Claim{{Object: model.PathObject(path)}}},
		})
	}
	expect(t, "the owners", strings.Join(newUnseen().ListOwners(whole), " "), "file#"+pam+" file#"+sudoers)
}
