package lockout_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

func changeGate(path, account string) undo.Change {
	return undo.Change{
		Subject: model.UndoTarget{Object: model.PathObject(path), IsGate: true, Account: account},
		Owners:  []string{"file#it"},
	}
}

var (
	firewall  = changeGate("/etc/nftables.conf", "")
	sshdFile  = changeGate("/etc/ssh/sshd_config", "")
	sudoers   = changeGate("/etc/sudoers.d/ana", "")
	keysOfAna = changeGate("/home/ana/.ssh/authorized_keys", "ana")
	motd      = undo.Change{Subject: model.UndoTarget{Object: model.PathObject("/etc/motd")}}
	command   = undo.Change{
		Subject: model.UndoTarget{Object: model.Object{Kind: model.ObjectCommand, Name: "exec#it"}, IsGate: true},
	}
)

func TestWhatAnAutomaticUndoKeeps(t *testing.T) {
	leaver := sudoers
	leaver.Former = []model.Grant{{Program: "sudo", User: "ben", Rule: "ben ALL=(ALL) ALL"}}
	const later, working, moved, ofAna = "ends as soon as", "while an admin gets in", "has moved", "the access of ana"
	for _, c := range []struct {
		name    string
		order   undo.Order
		change  undo.Change
		hasPins bool
		want    string // a part of the reason, or "" if the object goes back
	}{
		{"a layer takes its own objects back", undo.Order{Layer: tested.LayerLogin}, sshdFile, false, ""},
		{"and those of earlier layers", undo.Order{Layer: tested.LayerLogin}, firewall, false, ""},
		{"but none of later ones", undo.Order{Layer: tested.LayerNetwork}, sshdFile, false, later},
		{"the keys of an admin return", undo.Order{Layer: tested.LayerKeys, Admins: []string{"ana"}}, keysOfAna, false, ""},
		{"those of a leaver do not", undo.Order{Layer: tested.LayerRest, Admins: []string{"ben"}}, keysOfAna, false, ofAna},
		{"those of a caller who is locked out do", undo.Order{Login: "ana"}, keysOfAna, false, ""},
		{"sshd stays while an admin gets in", undo.Order{KeepsLogin: true}, sshdFile, false, working},
		{"so does sudo", undo.Order{KeepsLogin: true}, sudoers, false, working},
		{"the firewall does not", undo.Order{KeepsLogin: true}, firewall, false, ""},
		{"without a test, sshd goes back", undo.Order{}, sshdFile, false, ""},
		{"but no file of sudo that has only lost a user", undo.Order{}, leaver, false, "the access of ben"},
		{"unless that user is locked out", undo.Order{Login: "ben"}, leaver, false, ""},
		{"an sshd that has failed gets its files back", undo.Order{KeepsLogin: true, HasServerFailed: true}, sshdFile, false, ""},
		{"sudo stays then too", undo.Order{KeepsLogin: true, HasServerFailed: true}, sudoers, false, working},
		{"a sudoers file with an error goes back", undo.Order{KeepsLogin: true, Faulty: []string{"file#it"}}, sudoers, false, ""},
		{"a login that has moved keeps the firewall", undo.Order{HasMoved: true}, firewall, false, moved},
		{"but no plain file", undo.Order{HasMoved: true}, motd, false, ""},
		{"and no command", undo.Order{HasMoved: true}, command, false, ""},
		{"unless a change cannot be undone", undo.Order{HasMoved: true}, command, true, moved},
	} {
		s := undo.LoginPolicyInput{Order: c.order, Changes: []undo.Change{c.change}, HasPins: c.hasPins}
		if got := lockout.RuleOnUndo(s).Changes[0].KeepReason; got != "" {
			t.Errorf("%s: settle undo keeps the object: %s", c.name, got)
		}
		s.Order.IsAutomatic = true
		if got := lockout.RuleOnUndo(s).Changes[0].KeepReason; !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestWhatCountsAsAccess(t *testing.T) {
	withRule := func(g model.Grant) undo.Change {
		c := sshdFile
		c.Present = []model.Grant{g}
		return c
	}
	object := func(kind, name string, wasAbsent bool) undo.Change {
		return undo.Change{
			Subject: model.UndoTarget{Object: model.Object{Kind: kind, Name: name}, IsGate: true}, WasAbsent: wasAbsent,
		}
	}
	for _, c := range []struct {
		name   string
		change undo.Change
		isKept bool
	}{
		{"keys", keysOfAna, true},
		{"sudoers", sudoers, true},
		{"a group", object(model.ObjectGroup, "ops", true), true},
		{"the installation of sudo", object(model.ObjectPackage, "sudo", true), true},
		{"the removal of sudo", object(model.ObjectPackage, "sudo", false), false},
		{"AllowGroups", withRule(model.Grant{Program: "sshd", Rule: " AllowGroups ops"}), true},
		{"DenyUsers", withRule(model.Grant{Program: "sshd", User: "ben", Rule: "ben DenyUsers", Denies: true}), true},
		{"a database's password or privilege", undo.Change{Subject: model.UndoTarget{Revokes: true}}, true},
		{"the port of sshd", withRule(model.Grant{Program: "sshd", Rule: " Port 2"}), false},
		{"the firewall", firewall, false},
		{"a command", command, false},
		{"another file", motd, false},
	} {
		input := undo.LoginPolicyInput{Order: undo.Order{KeepsAccess: true}, Changes: []undo.Change{c.change}}
		expect(t, c.name+" is kept", lockout.RuleOnUndo(input).Changes[0].KeepReason != "", c.isKept)
	}
}

func TestASecretFileStaysOnlyWithADatabasePassword(t *testing.T) {
	file := undo.Change{Subject: model.UndoTarget{Object: model.PathObject("/srv/env"), HasSecret: true}}
	for _, isPassword := range []bool{true, false} {
		role := undo.Change{Subject: model.UndoTarget{Revokes: true, HasSecret: isPassword}}
		input := undo.LoginPolicyInput{Order: undo.Order{KeepsAccess: true}, Changes: []undo.Change{file, role}}
		expect(t, "the file is kept", lockout.RuleOnUndo(input).Changes[0].KeepReason != "", isPassword)
	}
}

func TestWhatIgnoresPinsAndWhatIsNamedInTheReport(t *testing.T) {
	newSudoers, layer := sudoers, undo.Order{Layer: tested.LayerRest}
	newSudoers.WasAbsent = true
	for _, c := range []struct {
		name                  string
		order                 undo.Order
		change                undo.Change
		endsLockOut, readmits bool
	}{
		{"a layer ignores each pin", layer, motd, true, false},
		{"it names keys that return", layer, keysOfAna, true, true},
		{"and rules of sudo", layer, sudoers, true, true},
		{"but none that it removes", layer, newSudoers, true, false},
		{"another undo does neither", undo.Order{}, sudoers, false, false},
		{"a caller who is locked out gets a gate back", undo.Order{Login: "ana"}, firewall, true, false},
		{"but no command", undo.Order{Login: "ana"}, command, false, false},
	} {
		got := lockout.RuleOnUndo(undo.LoginPolicyInput{Order: c.order, Changes: []undo.Change{c.change}}).Changes[0]
		if got.EndsLockOut != c.endsLockOut || got.Readmits != c.readmits {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}
