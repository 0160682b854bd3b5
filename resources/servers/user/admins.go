package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/guess"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// readAdmins implements model.Type.ReadAdmins.
func readAdmins(ctx context.Context, env *kit.Env, db *passwd.Database) (admins []model.Admin) {
	access := guess.ReadAccess(ctx, env, db)
	if access == nil {
		return nil
	}
	hasLogin := false
	for _, u := range access.Users() {
		c := &comparison{user: &user{env: env, db: db, name: u.Name}, Change: &passwd.Change{}, table: access.Table, have: *u, isAsFound: true}
		admin := model.Admin{Name: u.Name, IsExpired: c.isExpired(), HasSu: u.UID == 0 && isHash(u.Password)}
		admin.IsClosed, admin.Err = c.judgeLogin(access)
		admin.Excludes = access.FindExclusion(u, c.listGroups())
		if admin.Err == nil {
			admin.Reach, hasLogin = c.findReach(access), true
		}
		if admin.Err == nil && u.UID != 0 {
			admin.Err = access.JudgeSudo(ctx, u, c.listGroups(), func(u *passwd.User) bool { return isHash(u.Password) })
		}
		admins = append(admins, admin)
	}
	for i := range admins {
		admins[i].HasSu = admins[i].HasSu && hasLogin
	}
	return admins
}

// findReach returns the client addresses from which the user can log in.
func (c *comparison) findReach(access *guess.Access) model.Reach {
	u := &c.have
	server := access.JudgeLogin(u, c.listGroups())
	var lists []string
	if server.HasOtherKeys || isHash(u.Password) && server.TakesPasswords {
		lists = []string{"*"}
	}
	for _, f := range c.readShellKeys(server.KeyFilesOf(u.Name, u.Home, u.UID), &server) {
		for _, line := range sshkeys.Lines(f.Text) {
			if givesShell(line, &server) {
				lists = append(lists, sshkeys.FindSources(line))
			}
		}
	}
	return access.NewReach(u.Name, c.listGroups(), lists)
}

// judgeLogin returns an error if sshd would refuse the user. isClosed means that the account is disabled or has no
// credentials.
func (c *comparison) judgeLogin(access *guess.Access) (isClosed bool, _ error) {
	u := &c.have
	if c.isClosedByEntry() {
		return true, errors.New("the account of " + u.Name + " is closed")
	}
	server := access.JudgeLogin(u, c.listGroups())
	keys := c.readShellKeys(server.KeyFilesOf(u.Name, u.Home, u.UID), &server)
	// Also look in the default key file: if sshd_config merely ignores that file or its key types, the account is not
	// disabled.
	isClosed = keys == nil && !server.HasOtherKeys && (!isHash(u.Password) || !server.TakesPasswords) &&
		c.readShellKeys([]string{path.Join(u.Home, keyDirectory, keyFile)}, &sshd.Login{}) == nil
	return isClosed, cmp.Or(access.Refusal, c.explainRefusal(server, keys))
}

// explainRefusal returns an error if sshd's settings reject the user. keys lists the user's files with usable keys.
func (c *comparison) explainRefusal(server sshd.Login, keys []kit.File) error {
	u := &c.have
	hasKey, hasPassword := len(keys) > 0 || server.HasOtherKeys, isHash(u.Password) && server.TakesPasswords
	_, shellErr := os.Stat(cmp.Or(u.Shell, "/bin/sh"))
	switch {
	case server.Excludes != "":
		return fmt.Errorf("%s in sshd_config keeps %s out", server.Excludes, u.Name)
	case !hasKey && !hasPassword:
		return errors.New("sshd takes no key and no password of " + u.Name)
	case server.SkipsPAM && strings.HasPrefix(u.Password, "!"):
		return errors.New("without UsePAM yes in sshd_config, sshd takes no key of " + u.Name + ", whose password is locked")
	case shellErr != nil:
		return fmt.Errorf("%s, the shell of %s, is missing", u.Shell, u.Name)
	case server.NeedsPassword && !isHash(u.Password):
		return errors.New("AuthenticationMethods in sshd_config demands a password, and " + u.Name + " has none")
	case hasPassword:
		return nil
	case !server.TakesKeys:
		return errors.New("PubkeyAuthentication in sshd_config keeps " + u.Name + " out")
	}
	return c.judgeKeyFiles(keys, server)
}

func (c *comparison) isClosedByEntry() bool {
	return refusesLogin(c.have.Shell) || c.isExpired() || isShutOut(c.have, isHash(c.have.Password))
}

// ExplainClosed returns why an account's passwd or shadow entry prevents all logins, or "".
func ExplainClosed(u *passwd.User) string {
	switch {
	case refusesLogin(u.Shell):
		return "the shell is " + u.Shell
	case u.Remote: // no local expiry data to check
		return ""
	case IsExpired(u):
		return "the account is locked or has expired"
	case isShutOut(*u, HasPassword(u)), u.PasswordSet == 0 && !HasPassword(u):
		return "the password has expired, and the user cannot change it"
	}
	return ""
}

// IsExpired reports whether a local account has expired, as with `locked: true`.
func IsExpired(u *passwd.User) bool { return (&comparison{have: *u}).isExpired() }

// HasPassword reports whether a local account has a password that works.
func HasPassword(u *passwd.User) bool { return isHash(u.Password) }

// readShellKeys returns the files that contain a key without a forced command. On cloud images, root's key often only
// prints which user to log in as.
func (c *comparison) readShellKeys(paths []string, server *sshd.Login) (files []kit.File) {
	for _, at := range paths {
		f, _ := c.env.ReadFile(nil, at) // an unreadable file has no keys
		if slices.ContainsFunc(sshkeys.Lines(f.Text), func(line string) bool { return givesShell(line, server) }) {
			files = append(files, f)
		}
	}
	return files
}

func givesShell(line string, server *sshd.Login) bool {
	keyType, _, _ := strings.Cut(sshkeys.KeyOf(line), " ")
	return sshkeys.CheckFirst(line) == nil && !strings.Contains(line, `command="`) && server.TakesType(keyType)
}

// judgeKeyFiles returns an error if sshd would ignore all the files because of ownership or permissions.
func (c *comparison) judgeKeyFiles(files []kit.File, server sshd.Login) (err error) {
	const readable, writableByOthers = 0o044, 0o002
	for _, f := range files {
		fault, isOwn := c.findFaultOfHome(path.Dir(f.Path), server.Settings), f.State.UID == c.have.UID
		if disk.IsWithin(f.Path, c.have.Home) {
			fault = cmp.Or(fault, c.findFaultOfHome(c.have.Home, server.Settings))
		}
		if !isOwn && f.State.Mode&readable == 0 || server.StrictModes && (!isOwn && f.State.UID != 0 || f.State.Mode&writableByOthers != 0) {
			fault = cmp.Or(fault, "sshd ignores "+f.Path+" because of its owner or mode; set them with file")
		}
		if fault == "" || server.HasOtherKeys {
			return nil
		}
		err = errors.New(fault)
	}
	return err
}
