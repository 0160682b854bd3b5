package user

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// SingleKeys provides the lockout checks of `ssh_keys` to types that manage individual keys, such as `authorized_key`.
type SingleKeys struct {
	Env *kit.Env
	DB  *passwd.Database
}

// KeyList returns the object that represents a user's authorized keys. `ssh_keys` owns all of it, and a single-key resource
// a part. Unlike a path, it does not depend on the home.
func KeyList(name string) model.Object { return model.Object{Kind: "the key list of", Name: name} }

// AssumeHome returns a user's conventional home: /root or /home/NAME.
func AssumeHome(name string) string { return (&user{name: name}).assumeHome() }

// Order adds dependencies so that an account's keys are added before any are revoked, and root's keys are revoked only
// after other admins are set up.
func (s SingleKeys) Order(b *model.Body, name string, revokes bool) {
	given := model.Object{Kind: "the keys given to " + name} // dependencies on a nameless object never create a cycle
	if revokes {
		b.Needs(given)
		if name == "root" {
			waitForAdmins(b)
		}
		return
	}
	b.Provides(given)
	if name != "root" {
		b.Provides(passwd.Everyone())
	}
	s.DB.GetsKeys.Store(name, true)
}

// KeyVerdict is the effect of an authorized_keys change on the account's logins.
type KeyVerdict struct {
	EndsLogin       bool  // the account loses its last key
	Refusal         error // set if the change would lock out the user who runs settle
	Notes, Warnings []string
	Unmet           []string
}

// Judge checks how an authorized_keys change affects the user's logins. file has the new content.
func (s SingleKeys) Judge(ctx context.Context, ask model.Ask, name string, file kit.File, revokes bool) (v KeyVerdict, err error) {
	spec := &passwd.Spec{DB: s.DB, Account: model.UserObject(name), Names: passwd.Names{Users: []string{name}}}
	spec.Decide = func(t *passwd.Table, ahead *model.PlannedState, change *passwd.Change) error {
		have := t.User(name)
		if have == nil {
			return nil
		}
		c := &comparison{user: &user{env: s.Env, db: s.DB, name: name}, Change: change, table: t, ahead: ahead, have: *have}
		if !revokes {
			c.checkKeyFile(file)
		} else if v.EndsLogin = c.losesLastKey(file); v.EndsLogin {
			c.Differs("ssh_keys", "", "")
			v.Refusal = cmp.Or(c.protectCaller(), c.protectRoot())
		}
		v.Notes, v.Warnings, v.Unmet = c.Notes(), c.Warnings(), c.Unmet
		return nil
	}
	_, err = spec.Drive().Check(ctx, ask)
	return v, err
}

// losesLastKey reports whether sshd reads file, and would find no key that gives a shell there or in the user's other key
// files.
func (c *comparison) losesLastKey(file kit.File) bool {
	server := c.readSSHD()
	paths := server.KeyFilesOf(c.name, c.have.Home, c.have.UID)
	if !server.Varies && !slices.Contains(paths, file.Path) {
		return false
	}
	lines := sshkeys.Lines(file.Text)
	for _, at := range paths {
		if at != file.Path {
			other, _ := c.env.ReadFile(c.ahead, at) // an unreadable file has no keys
			lines = append(lines, sshkeys.Lines(other.Text)...)
		}
	}
	return !slices.ContainsFunc(lines, func(line string) bool { return givesShell(line, &sshd.Login{}) })
}

// checkKeyFile adds an unmet difference if sshd would ignore the keys in file.
func (c *comparison) checkKeyFile(file kit.File) {
	server := c.readSSHD()
	if !server.Varies && !slices.Contains(server.KeyFilesOf(c.name, c.have.Home, c.have.UID), file.Path) {
		text := fmt.Sprintf("sshd does not read %s: its AuthorizedKeysFile is %s", file.Path, strings.Join(server.KeyFiles, " "))
		if file.Path == path.Join(c.have.Home, keyDirectory, keyFile) {
			c.addUnmet(text + "; set path")
		} else { // a declared path may be for another server, such as dropbear
			c.Note(text)
		}
		return
	}
	if _, isDue := c.ahead.Of(model.PathObject(file.Path)); isDue || file.State.Kind == disk.Missing {
		file.State.UID, file.State.Mode = c.have.UID, fileMode
	}
	if err := c.judgeKeyFiles([]kit.File{file}, sshd.Login{Settings: server}); err != nil {
		c.addUnmet(err.Error())
	}
}

// getsKeys reports whether this resource or another one gives the user a key.
func (u *user) getsKeys() bool {
	_, isGiven := u.db.GetsKeys.Load(u.name)
	return isGiven || len(u.keys) > 0
}

// RunsSettle reports whether the named user started this run, through sudo or as root over ssh.
func RunsSettle(name string) bool {
	return name == passwd.CallerBehindSu() || name == "root" && passwd.IsRootOverSSH()
}
