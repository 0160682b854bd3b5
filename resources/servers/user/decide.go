package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

func (u *user) decide(t *passwd.Table, ahead *model.PlannedState, change *passwd.Change) error {
	c := &comparison{user: u, Change: change, table: t, ahead: ahead}
	defer c.noteReversal()
	have := t.User(u.name)
	if have != nil {
		c.have = *have
	}
	switch {
	case u.absent:
		c.Traces = []model.Trace{{Object: c.Account, How: model.TraceGone}}
		if have == nil {
			return nil
		}
		_, isDeclared := u.db.DeclaredGroup(u.name)
		return c.delete(isDeclared)
	case have == nil:
		return c.create()
	}
	return c.modify()
}

func (c *comparison) create() error {
	c.Create()
	c.have = passwd.User{Password: noPassword, Expires: passwd.Never, Ageing: passwd.NoLimits}
	c.flags = []string{"--password", noPassword}
	if c.system {
		c.set("system", "", "true", "--system")
	}
	proof, err := c.chooseGroup()
	if err != nil {
		return err
	}
	c.compareFields()
	if err := cmp.Or(c.compareUID(), c.compareGroups()); err != nil {
		return err
	}
	defaults := passwd.ReadDefaults()
	if defaults.Ages && !isHash(c.password) { // on expiry, sshd would force a password change that the user cannot make
		c.flags = append(c.flags, "--key", "PASS_MAX_DAYS=-1")
	}
	home, err := c.planNewHome(defaults)
	if err != nil {
		return err
	}
	gid := c.reclaimIDs()
	c.Run(slices.Concat([]string{"useradd"}, c.flags, c.spareIDs(gid), []string{c.name})...)
	if c.flags = nil; c.compareLogin() {
		c.Programs = append(c.Programs, c.setPassword())
	}
	c.runUsermod()
	c.compareAgeing(true)
	c.notePassword()
	c.leave(home)
	c.Traces = append([]model.Trace{{Object: c.Account, How: model.TraceCreated, Proof: cmp.Or(proof, passwd.UnknownID)}}, c.given...)
	c.Finish = func(ctx context.Context, t *passwd.Table, effect *model.Effect) error {
		if made := t.User(c.name); made != nil {
			effect.Traces = append([]model.Trace{{Object: c.Account, How: model.TraceCreated, Proof: passwd.FormatID(made.UID) + proof}}, c.given...)
		}
		return c.finishHome(ctx, t, effect)
	}
	return c.compareHome(home)
}

// spareIDs returns the flags that stop useradd from taking reserved ids, or that make it reuse formerGID.
func (c *comparison) spareIDs(formerGID *uint32) (flags []string) {
	uid := cmp.Or(c.uid, c.formerUID)
	if uid == nil {
		uid = new(uint32)
		*uid, flags = c.db.SpareUID(c.table, c.system)
	}
	if formerGID != nil {
		prefix := map[bool]string{true: "SYS_"}[c.system]
		return []string{"--key", prefix + "GID_MIN=" + passwd.FormatID(*formerGID), "--key", prefix + "GID_MAX=" + passwd.FormatID(*formerGID)}
	}
	return append(flags, c.db.SpareGID(c.table, c.system, uid)...)
}

func (c *comparison) modify() error {
	if c.table.ShadowErr != nil && c.needsShadow() {
		return c.table.ShadowErr
	}
	c.compareFields()
	if err := cmp.Or(c.refuseDynamic(), c.compareUID(), c.comparePrimaryGroup(), c.compareGroups()); err != nil {
		return err
	}
	c.reopen()
	newPassword := c.compareLogin()
	if c.runUsermod(); newPassword {
		c.Programs = append(c.Programs, c.setPassword())
	}
	c.compareAgeing(newPassword || slices.Contains(c.flags, "--password"))
	c.judgeRemovedPassword()
	c.notePassword()
	home := cmp.Or(c.home, path.Clean(c.have.Home))
	if err := c.compareHome(home); err != nil {
		if !c.changes("locked") || !c.wantsLock() {
			return err
		}
		// A user must not be able to prevent the lock by tampering with the home. Lock first; writeHome then reports the
		// error.
		c.Warn(err.Error())
	}
	c.Traces = append(c.listFound(), c.given...)
	switch {
	case c.Action == model.NoAction:
		return nil
	case c.changes("uid"):
		c.Traces = append(c.Traces, model.Trace{Object: c.Account, How: model.TraceChanged, Proof: passwd.FormatID(*c.uid)})
		c.Leaves = append(c.Leaves, model.Outcome{Object: model.PathObject(home), Unknown: true}) // usermod chowns the home
	}
	c.leave(home)
	c.Finish = c.finishHome
	if err := cmp.Or(c.refuseRemote(), c.protectCaller(), c.protectRoot(), c.protectLastAdmin()); err != nil || !c.changes("uid") && !c.changes("home") {
		return err
	}
	return c.refuseBusy("change the uid or home of")
}

func (c *comparison) needsShadow() bool {
	return c.password != "" || c.locked != nil || c.ageing != ageing{}
}

func (c *comparison) runUsermod() {
	if len(c.flags) > 0 {
		c.Run(slices.Concat([]string{"usermod"}, c.flags, []string{c.name})...)
	}
}

// leave records the account's planned state for later resources in the plan.
func (c *comparison) leave(home string) {
	values := map[string]string{"home": home}
	if c.uid != nil {
		values["uid"] = passwd.FormatID(*c.uid)
	}
	if c.changes("group") {
		values["group"] = cmp.Or(c.group, c.name)
	}
	c.describeLogin(values)
	c.Leaves = append(c.Leaves, model.Outcome{Object: c.Account, Values: values})
}

func (c *comparison) compareUID() error {
	if c.uid == nil || c.Action != model.ActionCreate && *c.uid == c.have.UID {
		return nil
	}
	uid := passwd.FormatID(*c.uid)
	c.set("uid", passwd.FormatID(c.have.UID), uid, "--uid", uid)
	if other := c.table.UserOf(*c.uid); other != nil {
		if outcome, _ := c.ahead.Of(model.UserObject(other.Name)); !outcome.Absent && cmp.Or(outcome.Values["uid"], uid) == uid {
			return c.RefuseID("uid "+uid, model.UserObject(other.Name))
		}
	}
	return nil
}

func (c *comparison) compareFields() {
	if c.shell != "" && c.shell != c.have.Shell {
		c.set("shell", c.have.Shell, c.shell, "--shell", c.shell)
		c.needShell()
	}
	if c.home != "" && c.home != path.Clean(c.have.Home) {
		c.set("home", c.have.Home, c.home, "-d", c.home)
	}
	if c.comment != nil && *c.comment != c.have.Comment {
		c.set("comment", c.have.Comment, *c.comment, "--comment", *c.comment)
	}
}

// needShell adds an error to c.Obstacles if the shell is missing: useradd only warns, and sshd then refuses the user.
// nologin is exempt, since refusal is its purpose and minimal systems lack it.
func (c *comparison) needShell() {
	if path.Base(c.shell) == "nologin" {
		return
	}
	outcome, foreseen := c.ahead.Of(model.PathObject(c.shell))
	if _, err := os.Stat(c.shell); foreseen && outcome.Absent || !foreseen && os.IsNotExist(err) {
		missing := fs.ErrNotExist // a plan hides this error if any dependency changes first
		if !c.Early && c.ahead.Doubt() == "" {
			missing = errors.New("file does not exist")
		}
		c.Obstacles = append(c.Obstacles, fmt.Errorf("shell %s: %w; require the package that installs it", c.shell, missing))
	}
}
