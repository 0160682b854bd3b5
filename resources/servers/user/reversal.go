package user

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/guess"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// partPair is the model.UndoTarget.Part of a generated private key.
const partPair = "key pair"

// noteReversal lists the objects to snapshot for undo. The user's own group comes first, since it must be restored before
// the user.
func (c *comparison) noteReversal() {
	if !c.NeedsReversal() {
		return
	}
	account, isRemoved := passwd.Subject(c.Account), c.Action == model.ActionRemove
	account.HasSecret = isHash(c.have.Password) && (isRemoved || c.Action == model.ActionChange && c.changes("password"))
	c.Reversal = &model.Reversal{}
	if g := c.table.GroupOf(c.have.GID); isRemoved && g != nil && g.Name == c.name {
		c.addSubject(passwd.Subject(model.GroupObject(g.Name)))
	}
	account.Detail = c.findGivenGID()
	c.addSubject(account)
	c.noteReversalOfHome(isRemoved)
	if c.Action != model.ActionCreate && c.hasNoLogin() {
		for i := range c.Reversal.Targets {
			c.Reversal.Targets[i].Account = ""
		}
	}
}

// hasNoLogin reports whether this is a service account without a password or keys. Restoring such an account gives no
// person access.
func (c *comparison) hasNoLogin() bool {
	if c.have.UID == 0 || c.have.UID >= firstHuman || c.have.Password == "" || isHash(c.have.Password) {
		return false
	}
	s, err := (&user{env: c.env, hasKeys: true}).readHome(path.Clean(c.have.Home))
	return err == nil && len(s.lines) == 0
}

// noteReversalOfHome adds the home and keys to the objects to snapshot, and records any change to them that cannot be
// rolled back.
func (c *comparison) noteReversalOfHome(isRemoved bool) {
	home := path.Clean(cmp.Or(c.home, c.have.Home, path.Join(passwd.ReadDefaults().Homes, c.name)))
	if isRemoved {
		home = path.Clean(c.have.Home)
	}
	s, err := (&user{env: c.env, hasKeys: true}).readHome(home)
	switch {
	case c.Action == model.ActionCreate && s.home.Kind == disk.Missing: // undo keeps a new home and its contents, as pruning does
		return
	case isRemoved && c.removeHome && s.home.Kind != disk.Missing:
		c.Reversal.Lasting, c.Reversal.Advice = "it removes the files in "+home, "drop remove_home"
	case c.Action == model.ActionChange && s.home.Kind == disk.Directory && c.mixesOwners(home):
		c.Reversal.Lasting = "it changes the owners of the files in " + home
	}
	c.addHome(home, s, isRemoved && c.removeHome && err == nil)
}

// findGivenGID returns the new gid that usermod will set on the files in the home, or "".
func (c *comparison) findGivenGID() string {
	g, _ := c.findGroup(c.group)
	if c.Action != model.ActionChange || !c.changes("group") || g == nil {
		return ""
	}
	if home, err := c.lookAtHome(path.Clean(c.have.Home)); err != nil || home.Kind != disk.Directory || home.UID != c.have.UID {
		return ""
	}
	return passwd.FormatID(g.GID)
}

// restoreGivenGID changes files in the home from the gid given back to the previous group. usermod misses them if the undo
// has already renumbered the group.
func (c *comparison) restoreGivenGID(given string, d *description) {
	if gid, ok := passwd.ParseID(given); ok && c.Action == model.ActionChange && c.changes("group") && c.table.GroupOf(gid) == nil {
		c.Run("chown", "--recursive", "--no-dereference", "--from=:"+given, ":"+d.Group, d.Home)
	}
}

// mixesOwners reports whether usermod's chown of the home would be irreversible. That is the case if the home path also
// changes, or if a file already has the new id.
func (c *comparison) mixesOwners(home string) (isMixed bool) {
	if !c.changes("uid") && !c.changes("group") {
		return false
	}
	g, _ := c.findGroup(c.group)
	err := filepath.WalkDir(home+"/", func(at string, _ fs.DirEntry, err error) error {
		found, _ := c.env.Disk.Look(path.Clean(at)) // WalkDir reports unreadable paths
		isMixed = c.changes("home") || c.changes("uid") && found.UID == *c.uid || c.changes("group") && g != nil && found.GID == g.GID
		if isMixed {
			return fs.SkipAll
		}
		return err
	})
	return isMixed || err != nil
}

// addHome adds the home, .ssh and key files to the objects to snapshot, if the change writes them. With isRemoved, it also
// adds the existing paths that sshd needs.
func (c *comparison) addHome(home string, s keyState, isRemoved bool) {
	isWritten := func(at string) bool {
		return slices.ContainsFunc(c.Leaves, func(o model.Outcome) bool { return o.Object == model.PathObject(at) && o.Values != nil })
	}
	found := []disk.State{s.home, s.directory, s.file}
	for i, at := range []string{home, path.Join(home, keyDirectory), path.Join(home, keyDirectory, keyFile)} {
		if isWritten(at) || isRemoved && found[i].Kind != disk.Missing {
			subject := kit.PathSubject(at)
			if path.Base(at) == keyFile && len(s.lines) == 0 && len(c.keys) > 0 {
				subject.Reverser = FirstKeys
				if c.Action == model.ActionChange && c.changes("home") {
					subject.Detail = inNewHome
				}
			}
			c.addSubject(subject)
		}
	}
	if c.keyPair != "" && isWritten(c.pairPath(home)) {
		c.Reversal.Targets = append(c.Reversal.Targets, model.UndoTarget{
			Object: model.PathObject(c.pairPath(home)), Part: partPair, Reverser: model.ObjectUser,
		})
	}
}

// revokes reports whether the change disables the user's logins or removes the user from a group.
func (c *comparison) revokes() bool {
	leavesGroup := func(cause model.Cause) bool {
		stays := strings.Split(cause.To, ",")
		return cause.Property == "groups" && slices.ContainsFunc(strings.Split(cause.From, ","), func(g string) bool { return g != "" && !slices.Contains(stays, g) })
	}
	return c.Action == model.ActionRemove || c.Action == model.ActionChange &&
		(c.findLockOut() != "" || c.changes("expiry") || c.changes("group") || slices.ContainsFunc(c.Causes, leavesGroup))
}

// addSubject adds an object to snapshot, marked as affecting the user's login.
func (c *comparison) addSubject(s model.UndoTarget) {
	s.Account, s.IsGate, s.Revokes = c.name, true, c.revokes()
	c.Reversal.Targets = append(c.Reversal.Targets, s)
}

// FirstKeys is the name of the undo handler for an authorized_keys file that previously had no keys.
const FirstKeys = "first keys"

// FirstKeysReverser wraps the reverser for paths, so that a manual undo does not remove the only keys of the user who runs
// settle.
func FirstKeysReverser(db *passwd.Database, paths model.Reverser) model.Reverser {
	return model.Reverser{Describe: paths.Describe, Return: func(r model.Return) model.Spec {
		if !r.IsAutomatic && RunsSettle(r.Account) {
			return keep(db, r, guess.ExplainLockOut(r.Account))
		}
		if r.Detail == inNewHome {
			return &movedKeys{paths.Return(r), db, r.Account}
		}
		return paths.Return(r)
	}}
}

// inNewHome is the model.UndoTarget.Detail for keys written because the home changed.
const inNewHome = "new home"

// movedKeys is the undo step that removes keys from a new home, unless the old home cannot be restored.
type movedKeys struct {
	model.Spec
	db   *passwd.Database
	user string
}

// Check keeps the keys if the user has running processes, since usermod then cannot restore the old home.
func (k *movedKeys) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	t, err := k.db.Read(ctx, model.Ask{}, passwd.Names{})
	if err != nil {
		return model.Decision{}, err
	}
	if u := t.User(k.user); u != nil {
		if running := findProcesses(u); running != "" {
			return model.Decision{Keep: running}, nil
		}
	}
	return k.Spec.Check(ctx, ask)
}

// keep returns an undo step that changes nothing and reports reason.
func keep(db *passwd.Database, r model.Return, reason string) model.Spec {
	decide := func(_ *passwd.Table, _ *model.PlannedState, c *passwd.Change) error {
		c.Leave(reason)
		return nil
	}
	return (&passwd.Spec{DB: db, Account: r.Object, Decide: decide}).Drive()
}
