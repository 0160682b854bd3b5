package user

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/guess"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// description is the undo snapshot of a user. It is stored on disk, so its JSON keys must not change. Groups are stored by
// name, since a user's gid changes with the group's. For a directory user, only local groups are stored.
type description struct {
	IsRemote    bool          `json:"remote,omitempty"`
	UID         uint32        `json:"uid"`
	Group       string        `json:"group"`
	Groups      []string      `json:"groups"`
	Comment     string        `json:"comment"`
	Home        string        `json:"home"`
	Shell       string        `json:"shell"`
	Password    string        `json:"password"`
	PasswordSet int           `json:"password_set"`
	Expires     int           `json:"expires"`
	Ageing      passwd.Ageing `json:"ageing"`
	SubUIDs     []string      `json:"subuids,omitempty"` // ids that own the files of rootless containers
	SubGIDs     []string      `json:"subgids,omitempty"`
}

func describe(t *passwd.Table, name string) (d *description, err error) {
	u, groups := t.User(name), slices.Compact(slices.Sorted(slices.Values(t.Memberships(name))))
	switch {
	case u == nil:
	case u.Remote:
		d = &description{IsRemote: true, Groups: groups}
	default:
		d, err = &description{
			UID: u.UID, Group: t.GroupName(u.GID), Groups: groups, Comment: u.Comment, Home: u.Home, Shell: u.Shell,
			Password: u.Password, PasswordSet: u.PasswordSet, Expires: u.Expires, Ageing: u.Ageing,
			SubUIDs: passwd.ListRanges("/etc/subuid", name), SubGIDs: passwd.ListRanges("/etc/subgid", name),
		}, t.ShadowErr
	}
	return d, err
}

// Reverser returns the functions that snapshot and restore users for undo.
func Reverser(env *kit.Env, db *passwd.Database) model.Reverser {
	return model.Reverser{
		Describe: func(ctx context.Context, s model.UndoTarget, _ string) (model.Snapshot, error) {
			if s.Part == partPair {
				return model.Snapshot{}, nil
			}
			return passwd.Describe(ctx, db, passwd.Names{Users: []string{s.Name}}, func(t *passwd.Table) (*description, error) { return describe(t, s.Name) })
		},
		Return: func(r model.Return) model.Spec {
			switch {
			case r.Part == partPair:
				return keep(db, r, "other machines may trust the generated key")
			case r.Former.IsAbsent:
				return removeCreated(env, db, r)
			}
			var former description
			err := json.Unmarshal(r.Former.State, &former) // passwd.Return reports the error
			if err == nil && !former.IsRemote {
				db.Regroup(r.Name, append([]string{former.Group}, former.Groups...))
			}
			return passwd.Return(db, r, passwd.Names{Users: []string{r.Name}}, func(
				d *description, t *passwd.Table, ahead *model.PlannedState, change *passwd.Change,
			) error {
				u := &user{env: env, db: db, name: r.Name, group: d.Group, groups: d.Groups, onlyGroups: true, shell: d.Shell}
				return (&comparison{user: u, Change: change, table: t, ahead: ahead}).restore(d, r)
			})
		},
	}
}

// removeCreated returns the undo step that removes a user whom the run created.
func removeCreated(env *kit.Env, db *passwd.Database, r model.Return) model.Spec {
	db.Depart(r.Object, r.Proofs)
	if slices.ContainsFunc(r.Proofs, func(proof string) bool { return strings.HasSuffix(proof, ownGroup) }) {
		db.Depart(model.GroupObject(r.Name), []string{""}) // the group's gid was not recorded, so match any
	}
	decide := prune(env, db, model.Leftover{ID: r.ID, Object: r.Object, Proofs: r.Proofs, IsStep: true})
	compare := func(t *passwd.Table, ahead *model.PlannedState, c *passwd.Change) error {
		have := t.User(r.Name)
		if outcome, _ := ahead.Of(r.Object); outcome.Absent || have == nil {
			return nil
		}
		if reason := findUse(have); reason != "" {
			c.Leave(reason)
			return nil
		}
		noteHome(env, c, have)
		return decide(t, ahead, c)
	}
	return (&passwd.Spec{DB: db, Account: r.Object, Decide: compare}).Drive()
}

// noteHome adds a note that a removed user's home is kept.
func noteHome(env *kit.Env, c *passwd.Change, u *passwd.User) {
	if found, _ := env.Disk.Look(u.Home); found.UID == u.UID {
		c.Note("the home " + u.Home + " stays")
	}
}

// findUse returns why an account cannot be removed, or "".
func findUse(u *passwd.User) string {
	if u.Name == passwd.CallerBehindSu() {
		return guess.ExplainLockOut(u.Name)
	}
	return findProcesses(u)
}

func findProcesses(u *passwd.User) string {
	if list := passwd.Processes(u.UID); len(list) > 0 {
		return u.Name + " still runs " + model.ListPaths(list)
	}
	return ""
}

// restore plans the rollback of the account to the snapshot d, either completely or not at all.
func (c *comparison) restore(d *description, r model.Return) error {
	have := c.table.User(c.name)
	if have != nil {
		c.have = *have
	}
	var reason string
	switch {
	case d.IsRemote != c.have.Remote:
		reason = "a directory service has gained or lost the account"
	case d.IsRemote:
		c.restoreGroups()
	case c.table.ShadowErr != nil:
		return c.table.ShadowErr
	default:
		reason = c.restoreLocal(d, have == nil)
		c.restoreGivenGID(r.Detail, d)
	}
	// An automatic undo skips the lockout check, since it restores an account only if its login was lost.
	if reason == "" && c.Action == model.ActionChange && !r.IsAutomatic && c.locksOut(d) {
		reason = guess.ExplainLockOut(c.name)
	}
	if reason != "" {
		c.Leave(reason)
	} else if c.Action != model.NoAction {
		c.leave(d.Home)
		c.Reentries = c.listReentries(d, r.Account, have)
	}
	return nil
}

// listReentries returns the access that restoring an account gives back: its login, its password, or its groups, since any group may
// grant root. person is "" for a service account.
func (c *comparison) listReentries(d *description, person string, have *passwd.User) (reentries []model.Reentry) {
	former := &passwd.User{Remote: d.IsRemote, Shell: d.Shell, Password: d.Password, PasswordSet: d.PasswordSet, Expires: d.Expires, Ageing: d.Ageing}
	if person == "" || ExplainClosed(former) != "" {
		return nil
	}
	if have == nil || ExplainClosed(have) != "" {
		return []model.Reentry{{Account: person}}
	}
	if isHash(d.Password) && d.Password != have.Password {
		reentries = append(reentries, model.Reentry{Account: person, IsPassword: true})
	}
	for _, group := range d.Groups {
		if !slices.Contains(c.table.Memberships(c.name), group) {
			reentries = append(reentries, model.Reentry{Account: person, Group: group})
		}
	}
	return reentries
}

// restoreLocal adds the commands that restore a local account. It returns why that is impossible, or "".
func (c *comparison) restoreLocal(d *description, isMissing bool) string {
	program := "usermod"
	if isMissing {
		c.Create()
		program, c.have = "useradd", passwd.User{Expires: passwd.Never}
		c.flags = []string{"--no-create-home", "--no-log-init", "--key", "SUB_UID_COUNT=0", "--key", "SUB_GID_COUNT=0"}
		c.flags = append(c.flags, "--key", "PASS_MIN_DAYS="+strconv.Itoa(d.Ageing[passwd.MinDays]))
	}
	if reason := c.freeUID(d.UID); reason != "" {
		return reason
	}
	if _, exists := c.findGroup(d.Group); !exists && (isMissing || c.table.GroupName(c.have.GID) != d.Group) {
		return "its group " + d.Group + " no longer exists"
	}
	c.restoreFields(d)
	if !isMissing && (c.changes("uid") || c.changes("home")) {
		if running := findProcesses(&c.have); running != "" {
			return running
		}
	}
	c.restoreGroups()
	if len(c.flags) > 0 {
		c.Run(slices.Concat([]string{program}, c.flags, []string{c.name})...)
	}
	c.restorePassword(d)
	if isMissing {
		c.restoreRanges("--add-subuids", d.SubUIDs)
		c.restoreRanges("--add-subgids", d.SubGIDs)
	}
	return ""
}

// freeUID plans the removal of the user who now has uid, if the undo would remove that user anyway. It returns why uid
// cannot be freed, or "".
func (c *comparison) freeUID(uid uint32) string {
	holder := c.table.UserOf(uid)
	if holder == nil || c.Action != model.ActionCreate && c.have.UID == uid {
		return ""
	}
	other := model.UserObject(holder.Name)
	if outcome, _ := c.ahead.Of(other); outcome.Absent || cmp.Or(outcome.Values["uid"], passwd.FormatID(uid)) != passwd.FormatID(uid) {
		return ""
	}
	reason := fmt.Sprintf("its uid %d now belongs to the user %s", uid, holder.Name)
	if !c.db.Departs(other, uid) {
		return reason
	}
	if use := findUse(holder); use != "" {
		return reason + ", and " + use
	}
	c.Displace(other)
	noteHome(c.env, c.Change, holder)
	c.Run("userdel", holder.Name)
	return ""
}

// restoreFields compares the fields that usermod sets. Unlike in a manifest, an empty value is applied.
func (c *comparison) restoreFields(d *description) {
	c.uid = &d.UID
	for _, f := range []struct{ property, flag, have, want string }{
		{"uid", "--uid", passwd.FormatID(c.have.UID), passwd.FormatID(d.UID)},
		{"group", "--gid", c.table.GroupName(c.have.GID), d.Group},
		{"shell", "--shell", c.have.Shell, d.Shell},
		{"home", "-d", c.have.Home, d.Home},
		{"comment", "--comment", c.have.Comment, d.Comment},
	} {
		if c.Action == model.ActionCreate && f.want == "" {
			c.flags = append(c.flags, f.flag, "")
		} else if c.Action == model.ActionCreate || f.have != f.want {
			c.set(f.property, f.have, f.want, f.flag, f.want)
		}
	}
	if d.Expires != c.have.Expires {
		c.Differs("expiry", formatDay(c.have.Expires), formatDay(d.Expires))
	}
	if d.Expires != c.have.Expires || c.Action == model.ActionCreate { // useradd may have a default expiry
		c.flags = append(c.flags, "--expiredate", strconv.Itoa(d.Expires))
	}
}

func formatDay(day int) string {
	if day == passwd.Never {
		return "none"
	}
	return time.Unix(0, 0).UTC().AddDate(0, 0, day).Format(time.DateOnly)
}

// restoreGroups restores the memberships. A group that no longer exists causes only a warning.
func (c *comparison) restoreGroups() {
	have := slices.Compact(slices.Sorted(slices.Values(c.table.Memberships(c.name))))
	var want []string
	for _, name := range c.groups {
		if _, exists := c.findGroup(name); exists {
			want = append(want, name)
		} else {
			c.Warn(fmt.Sprintf("%s does not return to the group %s, which no longer exists", c.name, name))
		}
	}
	if slices.Equal(have, want) {
		return
	}
	c.Differs("groups", strings.Join(have, ","), strings.Join(want, ","))
	if c.have.Remote {
		c.changeMemberships(have, want)
	} else {
		c.flags = append(c.flags, "--groups", strings.Join(want, ","))
	}
}

// restorePassword restores the hash and lock, and then the password age, which chpasswd resets.
func (c *comparison) restorePassword(d *description) {
	isNew, before := c.Action == model.ActionCreate, len(c.Causes)
	if isNew || d.Password != c.have.Password {
		if strings.TrimLeft(d.Password, "!") != strings.TrimLeft(c.have.Password, "!") {
			c.Differs("password", "", "")
		} else {
			c.Differs("lock of the password", strconv.FormatBool(strings.HasPrefix(c.have.Password, "!")), strconv.FormatBool(strings.HasPrefix(d.Password, "!")))
		}
		c.Programs = append(c.Programs, kit.Program{Argv: []string{"chpasswd", "--encrypted"}, Stdin: []byte(c.name + ":" + d.Password + "\n")})
	}
	argv := []string{"chage", "--lastday", strconv.Itoa(d.PasswordSet)}
	for i, field := range ageingFields {
		if i == passwd.MinDays && (isNew || d.Ageing[i] == c.have.Ageing[i]) {
			continue // chage in shadow 4.20 lacks --mindays; the field is already correct
		}
		argv = append(argv, field.flag, strconv.Itoa(d.Ageing[i]))
		if !isNew && d.Ageing[i] != c.have.Ageing[i] {
			c.Differs(field.property, strconv.Itoa(c.have.Ageing[i]), strconv.Itoa(d.Ageing[i]))
		}
	}
	if !isNew && d.PasswordSet != c.have.PasswordSet {
		c.Differs("last change of the password", formatDay(c.have.PasswordSet), formatDay(d.PasswordSet))
	}
	if len(c.Causes) > before {
		c.Run(append(argv, c.name)...)
	}
}

func (c *comparison) restoreRanges(flag string, ranges []string) {
	for _, ids := range ranges {
		c.Run("usermod", flag, ids, c.name)
	}
}

// locksOut reports whether restoring the snapshot d would lock out the user who runs settle.
func (c *comparison) locksOut(d *description) bool {
	if !d.IsRemote {
		former := passwd.User{PasswordSet: d.PasswordSet, Ageing: d.Ageing}
		stops := d.PasswordSet == 0 || d.Expires >= 0 && int64(d.Expires) <= today() || former.PasswordEnds() != 0 && int64(former.PasswordEnds()) < today()
		c.expires = stops && !c.isExpired()
		if !isHash(d.Password) {
			c.password = noPassword
		}
	}
	if !c.isCaller() {
		return c.protectRoot() != nil
	}
	losesGrant := slices.ContainsFunc(c.table.Memberships(c.name), func(group string) bool {
		return !slices.Contains(d.Groups, group) && sudo.ReadRules().NamesGroup(group)
	})
	return (losesGrant || c.protectCaller() != nil) && !guess.HasLostSudo(c.Change, c.name) && !c.regainsLogin(d)
}

// regainsLogin reports whether sshd admits the user with the snapshot's groups, but not with the current ones.
func (c *comparison) regainsLogin(d *description) bool {
	return !d.IsRemote && c.isAdmitted(d.Group, d.Groups) && !c.isAdmitted(c.table.GroupName(c.have.GID), c.table.Memberships(c.name))
}

func (c *comparison) isAdmitted(primary string, groups []string) bool {
	return c.SSHD(c.name, append([]string{primary}, groups...)).Excludes == ""
}
