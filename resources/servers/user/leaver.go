package user

import (
	"path"
	"slices"
	"strconv"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// closedOn is the expiry day that marks an account that settle disabled instead of removing it. `locked: true` uses day 1.
const closedOn = 2

// closeAccount returns the step that expires an orphaned account that is kept, or whose removal has to be postponed.
func closeAccount(env *kit.Env, db *passwd.Database, left model.Leftover) model.Spec {
	u := &user{env: env, db: db, name: left.Name}
	decide := func(t *passwd.Table, ahead *model.PlannedState, change *passwd.Change) error {
		have := t.User(u.name)
		if have == nil || have.Remote || !left.Found && !passwd.IsProof(left.Proofs, have.UID) {
			return nil
		}
		if t.ShadowErr != nil {
			return t.ShadowErr
		}
		c := &comparison{user: u, Change: change, table: t, ahead: ahead, have: *have}
		if c.isExpired() {
			c.Login.IsClosed = true
			return nil
		}
		c.Login = model.LoginState{LetsIn: c.hasUndeclaredCredentials(), Exempt: c.findExemption()}
		if c.Login.Exempt != "" {
			return nil
		}
		c.set("expiry", formatDay(have.Expires), "now", "--expiredate", strconv.Itoa(closedOn))
		c.Prepare = func() error { return passwd.NoteLeaver(env, have) }
		c.runUsermod()
		c.noteReversal()
		return nil
	}
	return (&passwd.Spec{DB: db, Account: left.Object, Decide: decide}).Drive()
}

// findExemption returns why an orphaned account must not be expired, or "".
func (c *comparison) findExemption() string {
	switch {
	case c.have.UID == 0:
		return "root never expires"
	case passwd.IsSystemUID(c.have.UID) && c.findRemains() == "":
		return "a system account does not expire"
	case c.isCaller() && !c.hasHandedOver():
		return c.name + " runs settle; let another admin apply this"
	}
	return ""
}

// hasUndeclaredCredentials reports whether an orphaned account has a password, or keys that no resource manages.
func (c *comparison) hasUndeclaredCredentials() bool {
	if isHash(c.have.Password) {
		return true
	}
	home := path.Clean(c.have.Home)
	if c.findOwner(KeyList(c.name)) != "" || c.findOwner(model.PathObject(path.Join(home, keyDirectory, keyFile))) != "" {
		return false
	}
	s, err := (&user{env: c.env, hasKeys: true}).readHome(home)
	return err != nil || len(s.lines) > 0
}

// findRemains returns an orphaned path (no longer declared, but kept) that the user owns outside the home, or "".
func (c *comparison) findRemains() string {
	for _, at := range c.Departure().Remains {
		found, _ := c.env.Disk.Look(at) // a missing path yields uid 0
		if home := path.Clean(c.have.Home); found.UID == c.have.UID && (home == "/" || !disk.IsWithin(at, home)) {
			return at
		}
	}
	return ""
}

// reopen restores the previous expiry of an account that closeAccount expired and that is declared again. With `locked:
// true`, it stays expired. The day alone marks such an account, because the state may have been lost.
func (c *comparison) reopen() {
	if c.have.Expires != closedOn {
		return
	}
	leavers := passwd.ListLeavers(c.env)
	at := slices.IndexFunc(leavers, func(l passwd.Leaver) bool { return l.Name == c.name && l.Expires != closedOn })
	switch {
	case c.locked != nil && *c.locked: // otherwise removing `locked` later would enable the account
		c.have.Expires = 1
	case at >= 0:
		c.have.Expires = leavers[at].Expires
	default:
		c.have.Expires = passwd.Never
	}
	c.set("expiry", "expired as a leaver", formatDay(c.have.Expires), "--expiredate", strconv.Itoa(c.have.Expires))
}

// reclaimIDs gives a pruned user who is declared again the previous uid, if it is free. It returns the previous gid if that
// can be reused too.
func (c *comparison) reclaimIDs() *uint32 {
	leavers := passwd.ListLeavers(c.env)
	at := slices.IndexFunc(leavers, func(l passwd.Leaver) bool { return l.Name == c.name })
	if at < 0 {
		return nil
	}
	was := leavers[at]
	if !c.system {
		c.Note(c.name + " was pruned, and gets only the password and the groups that the manifest gives; " +
			"if that was a mistake, undo the runs back to that one")
	}
	isFree := c.table.UserOf(was.UID) == nil && !c.db.IsReserved("uid", was.UID) &&
		!slices.ContainsFunc(leavers[:at], func(l passwd.Leaver) bool { return l.UID == was.UID })
	if c.uid == nil && c.formerUID == nil && isFree && c.system == passwd.IsSystemUID(was.UID) {
		c.flags, c.formerUID = append(c.flags, "--uid", passwd.FormatID(was.UID)), &was.UID
	}
	if c.formerUID == nil || *c.formerUID != was.UID || c.table.GroupOf(was.GID) != nil || c.db.IsReserved("gid", was.GID) {
		return nil
	}
	return &was.GID
}
