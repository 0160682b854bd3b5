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
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

// readAdmins is model.Type.ReadAdmins.
func readAdmins(ctx context.Context, env *kit.Env, db *passwd.Database) (admins []model.Admin) {
	access := db.ReadAccess(ctx)
	if access == nil {
		return nil
	}
	someoneLogsIn := false
	for _, u := range access.Users() {
		c := &comparison{user: &user{env: env, db: db, name: u.Name}, Change: &passwd.Change{}, table: access.Table, have: *u, isAsFound: true}
		admin := model.Admin{Name: u.Name, HasSu: u.UID == 0 && isHash(u.Password)}
		admin.IsClosed, admin.Err = c.judgeLogin(access)
		someoneLogsIn = someoneLogsIn || admin.Err == nil
		if admin.Err == nil && u.UID != 0 {
			admin.Err = access.JudgeSudo(ctx, u, c.listGroups(), isHash(u.Password))
		}
		admins = append(admins, admin)
	}
	for i := range admins {
		admins[i].HasSu = admins[i].HasSu && someoneLogsIn
	}
	return admins
}

// judgeLogin returns why sshd refuses the user, and whether the account itself is closed.
func (c *comparison) judgeLogin(access *passwd.Access) (isClosed bool, _ error) {
	u := &c.have
	if c.isClosedByEntry() {
		return true, errors.New("the account of " + u.Name + " is closed")
	}
	sshd := access.JudgeLogin(u, c.listGroups())
	keys := c.readShellKeys(sshd.KeyFilesOf(u.Name, u.Home, u.UID))
	hasKey, hasPassword := len(keys) > 0 || sshd.HasOtherKeys, isHash(u.Password) && sshd.TakesPasswords
	_, shellErr := os.Stat(cmp.Or(u.Shell, "/bin/sh"))
	// The configuration may name other files than those with the keys.
	isClosed = !hasKey && !hasPassword && c.readShellKeys([]string{path.Join(u.Home, keyDirectory, keyFile)}) == nil
	switch {
	case access.Refusal != nil:
		return isClosed, access.Refusal
	case sshd.Excludes != "":
		return isClosed, fmt.Errorf("%s in sshd_config keeps %s out", sshd.Excludes, u.Name)
	case !hasKey && !hasPassword:
		return isClosed, errors.New("sshd finds no key of " + u.Name + ", and takes no password")
	case shellErr != nil:
		return false, fmt.Errorf("%s, the shell of %s, is missing", u.Shell, u.Name)
	case sshd.NeedsPassword && !isHash(u.Password):
		return false, errors.New("AuthenticationMethods in sshd_config demands a password, and " + u.Name + " has none")
	case hasPassword:
		return false, nil
	case !sshd.TakesKeys:
		return false, errors.New("PubkeyAuthentication in sshd_config keeps " + u.Name + " out")
	}
	return false, c.judgeKeyFiles(keys, sshd)
}

func (c *comparison) isClosedByEntry() bool {
	return refusesLogin(c.have.Shell) || c.isExpired() || isShutOut(c.have, isHash(c.have.Password))
}

// readShellKeys returns the files with a key that gives a shell. A cloud's key for root only prints which user to take.
func (c *comparison) readShellKeys(paths []string) (files []kit.File) {
	for _, at := range paths {
		f, _ := c.env.ReadFile(nil, at) // sshd may not read it either
		if slices.ContainsFunc(sshkeys.Lines(f.Text), func(line string) bool { return sshkeys.Check(line) == nil && !strings.Contains(line, `command="`) }) {
			files = append(files, f)
		}
	}
	return files
}

// judgeKeyFiles returns why sshd takes none of the files, because of their owners and modes.
func (c *comparison) judgeKeyFiles(files []kit.File, sshd passwd.Login) (err error) {
	const readable, writableByOthers = 0o044, 0o002
	for _, f := range files {
		fault, isOwn := c.findFaultOfHome(path.Dir(f.Path), sshd.SSHD), f.State.UID == c.have.UID
		if disk.IsWithin(f.Path, c.have.Home) {
			fault = cmp.Or(fault, c.findFaultOfHome(c.have.Home, sshd.SSHD))
		}
		if !isOwn && f.State.Mode&readable == 0 || sshd.StrictModes && (!isOwn && f.State.UID != 0 || f.State.Mode&writableByOthers != 0) {
			fault = cmp.Or(fault, "sshd ignores "+f.Path+" because of its owner or mode")
		}
		if fault == "" || sshd.HasOtherKeys {
			return nil
		}
		err = errors.New(fault)
	}
	return err
}
