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
	"github.com/settle-cm/settle/resources/internal/login/sshd"
	"github.com/settle-cm/settle/resources/internal/login/sudo"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

// listSudo returns the rules of a user. A sudo that fails lists none.
func listSudo(q passwd.Inquiry, user string) sudo.Listing {
	exit, _ := q.Query(sudo.ListCommand(user)...)
	return sudo.Listing(exit.Reply)
}

// FindGrant asks sudo about a user, because only sudo knows all sources of its rules.
func FindGrant(c *passwd.Change, user string) sudo.Grant {
	switch {
	case user == os.Getenv("DOAS_USER"):
		return sudo.FindGrantOfDoas()
	case c.IsBlind():
		return sudo.GrantUnknown
	}
	return listSudo(c.Inquiry, user).Grant()
}

// ReadSigns returns the sign that the user behind sudo may still log in and use it. Without such a user it starts no process.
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

// findClient returns the address from which the caller has logged in over ssh, or "".
func findClient() string {
	address, _, _ := strings.Cut(findConnection(), " ")
	return address
}

func findConnection() string { return cmp.Or(os.Getenv("SSH_CONNECTION"), kit.FindConnection()) }

// HasClient reports whether the caller has logged in over ssh.
func HasClient() bool { return findClient() != "" }

// askSSHD returns why the lists of users and groups in the configuration of sshd keep a user out.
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
	if u := t.User(name); u != nil && !u.Remote { // the directory service knows the other groups
		return append([]string{t.GroupName(u.GID)}, t.Memberships(name)...), nil
	}
	return nil, nil
}

// HasLostSudo reports whether a user is known to be unable to run settle through sudo.
func HasLostSudo(c *passwd.Change, user string) bool {
	return !c.IsBlind() && sudo.IsInstalled() && user != os.Getenv("DOAS_USER") && askSudo(c.Inquiry, user) != nil
}

// askSudo returns why a user cannot run settle as root through sudo.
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
	if u == nil || u.Remote { // the directory service judges its accounts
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

// askForCommand asks whether the rules allow settle, or the command that sudo has started, such as a shell.
func askForCommand(q passwd.Inquiry, name string) error {
	ask := func(command ...string) (model.Exit, error) {
		return q.Query(append(sudo.ListCommand(name, "--user", "root", "--"), command...)...)
	}
	self, _ := os.Executable() // the other command remains
	exit, err := ask(self)
	said, _, _ := strings.Cut(exit.Output, "\n") // about the other command it could show a secret
	if command := strings.Fields(os.Getenv("SUDO_COMMAND")); err == nil && exit.Code != 0 && len(command) > 0 {
		exit, err = ask(command...)
	}
	switch {
	case err != nil:
		return fmt.Errorf("run sudo: %w", err)
	case exit.Signal == "" && exit.Code == 0, strings.Contains(exit.Output, "must have a tty"): // requiretty hides the answer
		return nil
	case strings.Contains(said, "is not allowed to execute"): // sudo-rs blames root
		said = ""
	}
	return errors.New(strings.TrimSuffix("sudo does not let "+name+" run settle as root: "+said, ": "))
}
