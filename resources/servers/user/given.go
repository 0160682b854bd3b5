package user

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// Group memberships, keys and the password get their own ownership records, so that they end with their declaration.

func keysOf(name string) model.Object { return model.Object{Kind: model.ObjectKeys, Name: name} }

func passwordOf(name string) model.Object {
	return model.Object{Kind: model.ObjectPassword, Name: name}
}

// findAccess implements model.Usage.Access.
func findAccess(left model.Leftover) model.AccessRule {
	if left.Kind == model.ObjectUser {
		return model.AccessRule{Ends: model.EndsByClosing, IncludesFound: true}
	}
	return model.AccessRule{Ends: model.EndsByRemoval, IncludesFound: true}
}

// claimAccess declares ownership of the user's memberships, keys and password.
func (u *user) claimAccess(b *model.Body) {
	b.Prune.LacksCredentials = len(u.keys) == 0 && !isHash(u.password)
	if u.hasKeys {
		b.Owns("ssh_keys", keysOf(u.name), model.Whole)
	}
	if u.password != "" {
		b.Owns("password", passwordOf(u.name), model.Whole)
	}
	for _, group := range slices.Compact(slices.Sorted(slices.Values(u.groups))) {
		b.Owns("groups", passwd.Membership(u.name, group), model.Whole)
	}
	if u.onlyGroups && !b.Off {
		u.db.ExactGroups.Store(u.name, true)
	}
}

// listFound returns ownership records for an existing account and its existing declared memberships.
func (c *comparison) listFound() []model.Trace {
	proof := passwd.FormatID(c.have.UID)
	if c.table.GroupName(c.have.GID) == c.name {
		proof += ownGroup
	}
	proof = cmp.Or(c.FindProof(c.Account), proof) // prefer the stored fingerprint, which records who created the group
	traces := []model.Trace{{Object: c.Account, How: model.TraceFound}, {Object: c.Account, How: model.TraceSeen, Proof: proof}}
	for _, name := range c.groups {
		if g := c.table.Group(name); g != nil && slices.Contains(g.Members, c.name) {
			traces = append(traces, model.Trace{Object: passwd.Membership(c.name, name), How: model.TraceSeen})
		}
	}
	return traces
}

// noteMemberships adds ownership records for the declared groups that the user is about to join.
func (c *comparison) noteMemberships(have []string) {
	for _, name := range c.groups {
		if g, _ := c.findGroup(name); (g == nil || !slices.Contains(have, g.Name)) && !c.isPrimary(name, g) {
			c.given = append(c.given, model.Trace{Object: passwd.Membership(c.name, name), How: model.TraceCreated})
		}
	}
}

// noteKeys adds the ownership record with the digests of the declared keys.
func (c *comparison) noteKeys(isChanged bool) {
	var digests []string
	for _, key := range c.keys {
		digests = append(digests, proveKey(key))
	}
	trace := model.Trace{Object: keysOf(c.name), How: model.TraceSeen, Proof: strings.Join(digests, ",")}
	switch {
	case len(digests) == 0:
		trace.How = model.TraceGone
	case isChanged:
		trace.How = model.TraceCreated
	}
	c.given = append(c.given, trace)
}

func proveKey(line string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(sshkeys.KeyOf(line))))
}

// notePassword adds the ownership record with a digest of the declared hash.
func (c *comparison) notePassword() {
	trace := model.Trace{Object: passwordOf(c.name), How: model.TraceSeen, Proof: provePassword(c.password)}
	switch c.password {
	case "":
		return
	case noPassword:
		trace.How, trace.Proof = model.TraceGone, ""
	}
	c.given = append(c.given, trace)
}

// provePassword returns a short digest of the salted hash. The state does not have the salt, so the digest does not
// help to guess the password.
func provePassword(hash string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.TrimLeft(hash, "!"))))
}

// revokePassword removes the password if it is still the one that the manifest declared. A password that the user has
// chosen since then stays.
func (c *comparison) revokePassword(proofs []string) error {
	switch {
	case c.table.ShadowErr != nil:
		return c.table.ShadowErr
	case !slices.Contains(proofs, provePassword(c.have.Password)):
	case c.have.UID == 0:
		c.Leave(`it may be the only way in; to remove it, declare root with password: "*"`)
	case c.have.PasswordEnds() != 0 && c.findOwner(c.Account) != "":
		c.Leave(`its maximum age would also end logins with a key; write password: "*" and password_max_days: -1`)
	default:
		c.password = noPassword
		c.Differs("password", "", "")
		c.Programs = append(c.Programs, c.setPassword())
	}
	return nil
}

// revoke returns the step that prunes a group membership, ssh keys or a password. They are kept if removing them would lock
// out the user who runs settle.
func revoke(env *kit.Env, db *passwd.Database, left model.Leftover) model.Spec {
	name, group := passwd.SplitMembership(left.Object)
	spec := &passwd.Spec{DB: db, Account: model.UserObject(name), Names: passwd.Names{Users: []string{name}}}
	spec.Decide = func(t *passwd.Table, ahead *model.PlannedState, change *passwd.Change) (err error) {
		have := t.User(name)
		if outcome, _ := ahead.Of(spec.Account); have == nil || outcome.Absent {
			return nil
		}
		c := &comparison{user: &user{env: env, db: db, name: name}, Change: change, table: t, ahead: ahead, have: *have}
		switch left.Kind {
		case model.ObjectKeys:
			err = c.revokeKeys(strings.Join(left.Proofs, ","))
		case model.ObjectPassword:
			err = c.revokePassword(left.Proofs)
		default:
			c.leaveGroup(group)
		}
		if err != nil || c.Action == model.NoAction {
			return err
		}
		if refusal := cmp.Or(c.protectCaller(), c.protectRoot()); refusal != nil {
			c.Leave(refusal.Error())
			return nil
		}
		c.noteReversal()
		c.Action, c.Closes = model.ActionRemove, !passwd.IsSystemUID(have.UID)
		return nil
	}
	return spec.Drive()
}

// leaveGroup removes the user from a group, unless `only_groups` handles that, or the manifest still declares the
// membership by name or gid.
func (c *comparison) leaveGroup(name string) {
	g, _ := c.findGroup(name)
	have := c.table.Memberships(c.have.Name)
	if _, isExact := c.db.ExactGroups.Load(c.name); isExact || g == nil || !slices.Contains(have, g.Name) {
		return
	}
	for _, spelling := range []string{g.Name, passwd.FormatID(g.GID)} {
		if c.findOwner(passwd.Membership(c.name, spelling)) != "" {
			return
		}
	}
	primary, rest := c.table.GroupName(c.have.GID), slices.DeleteFunc(slices.Clone(have), func(other string) bool { return other == g.Name })
	if c.isCaller() && (sudo.ReadRules().NamesGroup(g.Name) || c.isAdmitted(primary, have) && !c.isAdmitted(primary, rest)) && !c.hasHandedOver() {
		c.Leave(passwd.RefuseForCaller("take " + c.name + " out of " + g.Name).Error())
		return
	}
	c.onlyGroups, c.groups = true, rest
	c.Differs("groups", strings.Join(have, ","), strings.Join(c.groups, ","))
	c.changeMemberships(have, c.groups)
	c.Leaves = append(c.Leaves, model.Outcome{Object: passwd.Membership(c.name, name), Absent: true})
}

// revokeKeys removes the keys whose digests are in proofs from the user's authorized_keys, unless another resource declares
// them now.
func (c *comparison) revokeKeys(proofs string) error {
	c.hasKeys = true
	home := path.Clean(c.have.Home)
	file := path.Join(home, keyDirectory, keyFile)
	s, err := c.readHome(home)
	c.keys = slices.DeleteFunc(slices.Clone(s.lines), func(key string) bool {
		return strings.Contains(proofs, proveKey(key)) && !c.isKeyDeclared(file, key)
	})
	switch heir := c.findOtherManifest(file); {
	case err != nil || len(c.keys) == len(s.lines):
	case c.have.UID == 0:
		c.Leave("they may be the only way in; to revoke them, declare root with ssh_keys")
	case heir != "":
		c.Leave(heir + " has taken over " + file)
		c.IsTakenOver = true
	default:
		c.compareKeys(path.Join(home, keyDirectory), s)
		c.Finish = c.finishHome
	}
	return err
}

func (c *comparison) findOwner(o model.Object) string {
	if c.Owner == nil {
		return ""
	}
	return c.Owner(o)
}

// isKeyDeclared reports whether an `authorized_key`, `file`, `line` or `block` declares a line of the user's key file.
func (c *comparison) isKeyDeclared(file, key string) bool {
	for _, holder := range []string{c.name, c.name + " " + file} {
		if c.findOwner(model.Object{Kind: "authorized_key", Name: holder + " " + sshkeys.Fingerprint(key)}) != "" {
			return true
		}
	}
	return c.db.WritesKey != nil && c.db.WritesKey(file, key)
}

// findOtherManifest returns another manifest that writes file with a type whose keys are not known here, or "".
func (c *comparison) findOtherManifest(file string) string {
	heir := c.findOwner(model.PathObject(file))
	if _, isResource := model.ParseRef(heir); isResource || c.findOwner(KeyList(c.name)) != "" {
		return ""
	}
	return heir
}
