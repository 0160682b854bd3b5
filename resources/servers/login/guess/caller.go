package guess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// listSudo returns the output of sudo --list for a user, ignoring failures.
func listSudo(q passwd.Inquiry, user string) sudo.Listing {
	exit, _ := q.Query(sudo.ListCommand(user)...)
	return sudo.Listing(exit.Reply)
}

// FindGrant returns what a user needs to become root. It runs sudo, since rules may come from sources other than local
// files.
func FindGrant(c *passwd.Change, user string) sudo.Grant {
	switch {
	case user == os.Getenv("DOAS_USER"):
		return sudo.FindGrantOfDoas()
	case c.IsBlind():
		return sudo.GrantUnknown
	}
	return listSudo(c.Inquiry, user).Grant()
}

// ReadSigns runs the built-in health check that the user who started settle through sudo can still log in and use sudo.
// Without such a user it runs nothing.
func ReadSigns(ctx context.Context, env *kit.Env, db *passwd.Database) []model.Sign {
	if !env.Root {
		return nil
	}
	name := passwd.CallerBehindSu()
	if name == "" || name == "root" || name == os.Getenv("DOAS_USER") {
		return nil
	}
	err := askSudo(db.Inquire(ctx), name)
	if err == nil && findClient() != "" {
		err = askSSHD(ctx, db, name)
	}
	return []model.Sign{{ID: model.CheckSudo, Account: name, Err: err, IsFinal: true}}
}

// findClient returns the caller's ssh client address, or "".
func findClient() string {
	address, _, _ := strings.Cut(findConnection(), " ")
	return address
}

func findConnection() string { return cmp.Or(os.Getenv("SSH_CONNECTION"), kit.FindConnection()) }

// HasClient reports whether the user who runs settle is logged in over ssh.
func HasClient() bool { return findClient() != "" }

// askSSHD returns an error if AllowUsers, DenyGroups or a similar sshd list excludes the user.
func askSSHD(ctx context.Context, db *passwd.Database, name string) error {
	groups, err := listGroups(ctx, db, name)
	if err != nil {
		return err
	}
	list := sshd.ReadOwn().ResolveClient(findClient()).Judge(name, groups).Excludes
	if list == "" {
		return nil
	}
	return fmt.Errorf("%s cannot log in again: %s in sshd_config keeps %s out", name, list, name)
}

// listGroups returns the groups of a user, or nil when they are not known.
func listGroups(ctx context.Context, db *passwd.Database, name string) ([]string, error) {
	t, err := db.Read(ctx, model.Ask{}, passwd.Names{})
	if err != nil {
		return nil, err
	}
	if u := t.User(name); u != nil && !u.Remote { // a directory user's groups are not all known locally
		return append([]string{t.GroupName(u.GID)}, t.Memberships(name)...), nil
	}
	return nil, nil
}

// HasLostSudo reports whether a user is known to be unable to run settle through sudo.
func HasLostSudo(c *passwd.Change, user string) bool {
	return !c.IsBlind() && sudo.IsInstalled() && user != os.Getenv("DOAS_USER") && askSudo(c.Inquiry, user) != nil
}

// askSudo returns an error if a user cannot run settle as root through sudo.
func askSudo(q passwd.Inquiry, name string) error {
	err := askForCommand(q, name)
	if err != nil {
		return err
	}
	t, err := q.ReadAnew()
	if err != nil {
		return err
	}
	u, today := t.User(name), int(time.Now().Unix()/(24*60*60))
	if u == nil || u.Remote { // no local expiry data to check
		return nil
	}
	if u.Expires > 0 && u.Expires <= today {
		return fmt.Errorf("sudo refuses %s: the account is locked or has expired", name)
	}
	if inactive := u.Ageing[passwd.InactiveDays]; u.PasswordEnds() != 0 && inactive != passwd.Never && today > u.PasswordEnds()+inactive {
		return fmt.Errorf("sudo refuses %s: the password has expired, and its inactive days are over", name)
	}
	if strings.TrimLeft(u.Password, "!*") == u.Password {
		return nil
	}
	exit, err := q.Query(sudo.ListCommand(name)...)
	if sudo.Listing(exit.Reply).Grant() == sudo.GrantWithPassword {
		return fmt.Errorf("sudo asks %s for a password, and the account has none that works", name)
	}
	return err
}

// askForCommand returns an error unless sudo allows the user to run settle, or SUDO_COMMAND (such as a shell).
func askForCommand(q passwd.Inquiry, name string) error {
	ask := func(command ...string) (model.Exit, error) {
		return q.Query(append(sudo.ListCommand(name, "--user", "root", "--"), command...)...)
	}
	self, _ := os.Executable() // on error, SUDO_COMMAND is still tried
	exit, err := ask(self)
	said, _, _ := strings.Cut(exit.Output, "\n") // first query only: SUDO_COMMAND may contain a secret
	if command := strings.Fields(os.Getenv("SUDO_COMMAND")); err == nil && exit.Code != 0 && len(command) > 0 {
		exit, err = ask(command...)
	}
	switch {
	case err != nil:
		return fmt.Errorf("run sudo: %w", err)
	case exit.Signal == "" && exit.Code == 0, strings.Contains(exit.Output, "must have a tty"): // requiretty prevents the query
		return nil
	case strings.Contains(said, "is not allowed to execute"): // sudo-rs wrongly names root in this message
		said = ""
	}
	return errors.New(strings.TrimSuffix("sudo does not let "+name+" run settle as root: "+said, ": "))
}
