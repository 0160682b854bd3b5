package fold_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/report/fold"
	"github.com/settle-cm/settle/model"
)

type report = model.ResourceReport

// part returns a resource of the instance site#a that an apply has changed.
func part(id string, action model.Action, causes ...model.Cause) report {
	ref, _ := model.ParseRef(id)
	return report{
		ID: id, Type: ref.Type, Name: ref.Name,
		Status: model.Changed, Action: action, Causes: causes,
		Brief: model.Brief{Role: model.RoleInstance{ID: "site#a"}},
	}
}

func newFile(path string) report {
	return part("file#"+path, model.ActionCreate, model.Cause{Kind: model.CauseMissing, Object: model.PathObject(path)})
}

func differs(property, from string) model.Cause {
	return model.Cause{Kind: model.CauseDiffers, Property: property, From: from}
}

func edit(o report, change func(*report)) report {
	change(&o)
	return o
}

func refreshed(by ...string) report {
	o := part("service#nginx", model.ActionChange, model.Cause{Kind: model.CauseRefresh, To: "reload"})
	o.RefreshedBy = by
	return o
}

var (
	missing     = model.Cause{Kind: model.CauseMissing}
	sameOutcome = model.Cause{Kind: model.CauseSameOutcome}
	newPackage  = part("package#nginx", model.ActionCreate, missing)
	firstStart  = part("service#shop", model.ActionCreate, differs("enable", "disabled"), differs("ensure", "inactive"))
)

// Each resource stands beside the new file /etc/site.conf of the same role.
func TestWhatARoleOnlyAddsIsCounted(t *testing.T) {
	for name, o := range map[string]report{
		"a new file":           newFile("/etc/nginx/a.conf"),
		"a new file in a plan": edit(newFile("/a"), func(o *report) { o.Status = model.WouldRun }),
		"a new file that an earlier package may bring": edit(newFile("/a"), func(o *report) {
			o.Status = model.MayRun
			o.Causes = append(o.Causes, sameOutcome)
		}),
		"a file whose name only contains ssh":             newFile("/etc/fail2ban/jail.d/nossh"),
		"a new package":                                   newPackage,
		"a service whose unit is new":                     part("service#shop", model.ActionCreate),
		"a service that settle starts for the first time": firstStart,
		"a refresh that a new file causes":                refreshed("file#/etc/site.conf"),
		"a refresh that a new file may cause":             edit(refreshed("file#/etc/site.conf"), func(o *report) { o.Status = model.MayRun }),
		"a new file's refresh of a known service":         edit(refreshed("file#/etc/site.conf"), func(o *report) { o.Brief.IsKnown = true }),
		"the new object of the role's own program":        part("site#a", model.ActionCreate, missing),
	} {
		if fold.Find([]report{o, newFile("/etc/site.conf")}, nil)[0] == nil {
			t.Errorf("%s keeps its row", name)
		}
	}
}

func TestEveryOtherRowStays(t *testing.T) {
	for name, o := range map[string]report{
		"a replaced file":                        part("file#/a", model.ActionChange, differs("content", "")),
		"a changed mode":                         part("file#/a", model.ActionChange, differs("mode", "0600")),
		"a new tree that replaces an entry":      part("file#/a", model.ActionCreate, missing, differs("content", "")),
		"a removed file":                         part("file#/a", model.ActionRemove, model.Cause{Kind: model.CauseUnwanted}),
		"a file that was deleted by hand":        part("file#/a", model.ActionCreate, missing, model.Cause{Kind: model.CauseChangedOutside}),
		"a file whose creation is not certain":   edit(newFile("/a"), func(o *report) { o.Status = model.MayRun }),
		"a file that has failed":                 edit(newFile("/a"), func(o *report) { o.Status = model.Failed }),
		"a file with a note":                     edit(newFile("/a"), func(o *report) { o.Warnings = []model.Problem{{Note: true}} }),
		"a file that the manifest declares":      edit(newFile("/a"), func(o *report) { o.Brief = model.Brief{} }),
		"a rule of sudo":                         newFile("/etc/sudoers.d/admins"),
		"a setting of sshd":                      newFile("/etc/ssh/sshd_config.d/a.conf"),
		"a drop-in of sshd's unit":               newFile("/etc/systemd/system/ssh.socket.d/port.conf"),
		"a file of keys":                         newFile("/root/.ssh/authorized_keys"),
		"a file of PAM":                          newFile("/etc/pam.d/sshd-extra"),
		"a setting of a module of PAM":           newFile("/etc/security/access.d/a.conf"),
		"a package that upgrades another":        edit(newPackage, func(o *report) { o.Brief.Alters = true }),
		"a new admin":                            part("user#ana", model.ActionCreate, missing),
		"an opened port":                         part("ufw_rule#site#a/http", model.ActionCreate, missing),
		"a command":                              part("exec#site#a/init", model.ActionCreate, missing),
		"a command that a new file refreshes":    edit(part("exec#a", model.NoAction), func(o *report) { o.RefreshedBy = []string{"file#/etc/site.conf"} }),
		"a service that was stopped by hand":     edit(firstStart, func(o *report) { o.Brief.IsKnown = true }),
		"a package that was removed by hand":     edit(newPackage, func(o *report) { o.Brief.IsKnown = true }),
		"a service that has failed":              part("service#shop", model.ActionCreate, differs("enable", "disabled"), differs("ensure", "failed")),
		"a service that fails to start":          edit(firstStart, func(o *report) { o.Status = model.Failed }),
		"a service of a role that adds nothing":  edit(firstStart, func(o *report) { o.Brief.Role.ID = "site#b" }),
		"a refresh that has a second cause":      refreshed("file#/etc/site.conf", "file#/changed"),
		"a refresh that an earlier run owes":     refreshed(),
		"a refresh beside a change of the unit":  edit(refreshed("file#/etc/site.conf"), func(o *report) { o.Causes = append(o.Causes, differs("enable", "enabled")) }),
		"the role's own program with a diff":     edit(part("site#a", model.ActionCreate, missing), func(o *report) { o.Diff = "+build" }),
		"the role's own program with a remark":   part("site#a", model.ActionCreate, missing, model.Cause{Kind: model.CauseInitial, To: "commit 1"}),
		"the role's own program, when it alters": part("site#a", model.ActionChange, differs("url", "a")),
	} {
		if fold.Find([]report{o, newFile("/etc/site.conf")}, nil)[0] != nil {
			t.Errorf("%s is counted", name)
		}
	}
}

func TestOnlyAMayRunRowWithNothingElseToSayIsCounted(t *testing.T) {
	inSync := edit(part("file#/a", model.NoAction, model.Cause{Kind: model.CauseUpstream}), func(o *report) {
		o.Status = model.MayRun
		o.Brief.IsInSync = true
	})
	if !fold.IsInSync(&inSync) {
		t.Error("a file that needs no change now keeps its row")
	}
	for name, change := range map[string]func(*report){
		"another doubt":  func(o *report) { o.Brief.IsInSync = false },
		"a failure":      func(o *report) { o.Status = model.Failed },
		"a command":      func(o *report) { o.Type = "exec" },
		"a note":         func(o *report) { o.Warnings = []model.Problem{{Note: true}} },
		"a guard":        func(o *report) { o.Guards = []model.GuardResult{{Property: "onlyif"}} },
		"a diff":         func(o *report) { o.Diff = "-a" },
		"a second cause": func(o *report) { o.Causes = append(o.Causes, model.Cause{Kind: model.CauseOwed}) },
	} {
		if o := edit(inSync, change); fold.IsInSync(&o) {
			t.Errorf("a row with %s is counted", name)
		}
	}
}

func TestASharedServiceFollowsTheRoleThatRefreshesIt(t *testing.T) {
	second := edit(newFile("/b.conf"), func(o *report) { o.Brief.Role.ID = "site#b" })
	roles := fold.Find([]report{refreshed("file#/b.conf"), second}, nil)
	if roles[0] == nil || roles[0] != roles[1] || roles[0].ID != "site#b" {
		t.Errorf("the roles are %+v", roles)
	}
}

func TestARowThatIsWrittenIsNotCountedAgain(t *testing.T) {
	roles := fold.Find([]report{firstStart, newFile("/a")}, []bool{true})
	if roles[0] != nil || len(roles[1].Members()) != 1 {
		t.Errorf("the roles are %+v", roles)
	}
}

func TestARowShowsOnlyValuesThatAreDisclosedAnyway(t *testing.T) {
	withMode := func(status model.Status, mode string) report {
		return edit(newFile("/srv/shop/conf"), func(o *report) {
			o.Status = status
			o.Diff = `+ExecStart="cd /srv\nrm \"old\"" hunter2`
			o.Causes = append(o.Causes, model.Cause{Kind: model.CauseInitial, Property: "mode", To: mode})
		})
	}
	for _, tt := range []struct {
		name, value string
		file        report
		isShown     bool
	}{
		{"a part of a path", "/srv/shop", withMode(model.Changed, "0600"), true},
		{"a switch", "false", withMode(model.Changed, "0600"), true},
		{"a secret, which is redacted", "***", withMode(model.Changed, "0600"), true},
		{"a command that a file escapes", "cd /srv\nrm \"old\"", withMode(model.WouldRun, "0644"), true},
		{"the content of a private file, in a plan", "hunter2", withMode(model.WouldRun, "0600"), true},
		{"the content of a public file, in an apply", "hunter2", withMode(model.Changed, "0644"), true},
		{"the content of a private file, in an apply", "hunter2", withMode(model.Changed, "0640"), false},
		{"a part of a word", "hunter", withMode(model.WouldRun, "0644"), false},
		{"a value that no row has", "swordfish", withMode(model.WouldRun, "0644"), false},
		{"a value without a word", "!@#$%^", withMode(model.WouldRun, "0644"), false},
		{"a value with one word that no row has", "/srv/shop password=swordfish", withMode(model.WouldRun, "0644"), false},
	} {
		tt.file.Brief.Role.Given = []model.Given{{Name: "a", Value: tt.value}}
		resources := []report{tt.file}
		if got := fold.Find(resources, nil)[0].ListGiven(resources)[0].Value; (got == tt.value) != tt.isShown {
			t.Errorf("%s is shown as %q", tt.name, got)
		}
	}
}
