package guessed_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/guessed"
	"github.com/settle-cm/settle/model"
)

const (
	sudoers = "/etc/sudoers.d/admins"
	sshd    = "/etc/ssh/sshd_config"
)

// parseGrants returns the grants of rules such as "ann ALL; %ops ALL; - Defaults use_pty". The name - stands for a setting.
func parseGrants(file, rules string) (grants []model.Grant) {
	for rule := range strings.SplitSeq(rules, "; ") {
		name, rest, isRule := strings.Cut(rule, " ")
		g := model.Grant{Program: model.FindGrantor(file), User: name, Rule: rule, Denies: rest == "DenyUsers"}
		switch {
		case !isRule:
			continue
		case name == "-":
			g.User, g.Rule = "", " "+rest
		case strings.HasPrefix(name, "%"):
			g.User = model.Anyone
		}
		grants = append(grants, g)
	}
	return grants
}

func edit(file, former, present string) undo.Change {
	return undo.Change{
		Subject: model.UndoTarget{Object: model.PathObject(file)}, IsChanged: true,
		Former: parseGrants(file, former), Present: parseGrants(file, present),
	}
}

func changeAccount(user string, revokes bool) undo.Change {
	return undo.Change{
		Subject: model.UndoTarget{Object: model.UserObject(user), Account: user, Revokes: revokes}, IsChanged: true,
	}
}

func feedWorse(c undo.Change) undo.Change {
	c.RefreshesRegressed = true
	return c
}

var (
	benLeaves    = edit(sudoers, "ann ALL; ben ALL", "ann ALL")
	groupRenamed = edit(sudoers, "%admins ALL", "%ops ALL")
	noAdmin      = []string{model.CheckAdmin}
)

// sharedFiles each ask whether an automatic undo leaves the first change, and for whose sake.
var sharedFiles = []struct {
	name    string
	changes []undo.Change
	order   undo.Order
	want    string
	login   string // the admin who returns
}{
	{name: "a broken site does not give a leaver sudo again", changes: []undo.Change{benLeaves}, want: "ben"},
	{name: "nor does it let him in again", changes: []undo.Change{edit(sshd, "ann AllowUsers; ben AllowUsers", "ann AllowUsers")}, want: "ben"},
	{name: "a denial counts as a rule that is taken", changes: []undo.Change{edit(sshd, "", "ben DenyUsers")}, want: "ben"},
	{name: "a joiner in the leaver's place changes nothing", changes: []undo.Change{edit(sudoers, "ann ALL; ben ALL", "ann ALL; eve ALL")}, want: "ben"},
	{name: "a joiner alone goes back", changes: []undo.Change{edit(sudoers, "ann ALL", "ann ALL; eve ALL")}},
	{name: "a new kind of rule may be the mistake", changes: []undo.Change{edit(sudoers, "ann ALL; ben ALL", "ann ALL; eve ls")}},
	{name: "so may a setting", changes: []undo.Change{edit(sudoers, "ben ALL; - Defaults use_pty", "")}},
	{name: "so may the rule of a group", changes: []undo.Change{edit(sudoers, "ann ALL; %ops ALL", "ann ALL")}},
	{name: "so may the order of the rules", changes: []undo.Change{edit(sudoers, "ann ALL; eve ALL; ben ALL", "eve ALL; ann ALL")}},
	{name: "a user whose rule has moved to another file is no leaver", changes: []undo.Change{benLeaves, edit(sudoers+"2", "", "ben ALL")}},
	{name: "nor is one whom a new rule of a group may cover", changes: []undo.Change{benLeaves, edit(sudoers+"2", "", "%ops ALL")}},
	{name: "nor is the user who is locked out", changes: []undo.Change{benLeaves}, order: undo.Order{Login: "ben"}, login: "ben"},
	{name: "the lock-out of another user leaves the leaver out", changes: []undo.Change{benLeaves}, order: undo.Order{Login: "eve"}, want: "ben", login: "eve"},
	{
		name: "a new name may be a typo when root has given its login to it", order: undo.Order{Login: "root"}, login: "root",
		changes: []undo.Change{edit(sshd, "ben AllowUsers", "anm AllowUsers")},
	},

	{
		name:    "the rule of a renamed group stays, because its members have left the former one",
		changes: []undo.Change{groupRenamed, changeAccount("ann", true)}, want: "those who may have replaced ann",
	},
	{name: "a change of an account that takes nothing keeps no rule", changes: []undo.Change{groupRenamed, changeAccount("ann", false)}},
	{
		name: "unless a new admin has replaced that one", changes: []undo.Change{groupRenamed, changeAccount("ann", false)},
		order: undo.Order{Replaced: []string{"ann"}}, want: "those who may have replaced ann",
	},
	{
		name: "the successor of a leaver in a shared file keeps her rule too", order: undo.Order{Replaced: []string{"ben"}},
		changes: []undo.Change{edit(sshd, "", "eve AllowUsers"), benLeaves}, want: "those who may have replaced ben",
	},
	{name: "a mere setting lets nobody in", changes: []undo.Change{edit(sshd, "", "- Port 2222"), changeAccount("ann", true)}},
	{name: "a new rule goes back when its service has failed", changes: []undo.Change{feedWorse(groupRenamed), changeAccount("ann", true)}},
	{
		name: "it goes back with a wrong port", order: undo.Order{Worse: []string{model.CheckPort}},
		changes: []undo.Change{edit(sshd, "", "eve AllowUsers; - Port 2222"), changeAccount("ann", true)},
	},
	{name: "it goes back after a lock-out", changes: []undo.Change{groupRenamed, changeAccount("ann", true)}, order: undo.Order{Login: "eve"}, login: "eve"},
	{
		name: "it goes back when it has cost an admin whom the run has not named", order: undo.Order{Lost: []string{"eve"}},
		changes: []undo.Change{groupRenamed, changeAccount("ann", true)},
	},

	{
		name: "after a lock-out of all, the admin returns from whom the run has taken the least", login: "ben", want: "ann",
		changes: []undo.Change{edit(sudoers, "ann ALL; %ops ALL", "%ops ALL"), changeAccount("ann", true), changeAccount("ben", true)},
		order:   undo.Order{Worse: noAdmin, Lost: []string{"ann", "ben"}},
	},
}

func TestWhichSharedFileStays(t *testing.T) {
	for _, c := range sharedFiles {
		t.Run(c.name, func(t *testing.T) {
			leavers := guessed.FindLeavers(c.order, c.changes)
			expect(t, "whose access would change", leavers.Kept[0], c.want)
			expect(t, "the admin who returns", leavers.Login, c.login)
		})
	}
}
