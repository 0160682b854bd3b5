package passwd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// listSudo asks sudo for the rules of a user, or whether they allow a command. It runs none.
func (db *Database) listSudo(ctx context.Context, user string, command ...string) (model.Exit, error) {
	cmd := db.env.System(append([]string{"sudo", "--non-interactive", "--list", "--other-user", user}, command...))
	cmd.Reply, cmd.Timeout = model.MaxReply, queryLimit
	return db.env.Run(ctx, cmd)
}

// ReadSigns returns the sign that the user behind sudo may still log in and use it. Without such a user it starts no process.
func (db *Database) ReadSigns(ctx context.Context) []model.Sign {
	if !db.env.Root {
		return nil
	}
	name := CallerBehindSu()
	if name == "" || name == "root" || name == os.Getenv("DOAS_USER") {
		return nil
	}
	err := db.askSudo(ctx, name)
	if err == nil && findClient() != "" {
		err = db.askSSHD(ctx, name)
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
func (db *Database) askSSHD(ctx context.Context, name string) error {
	groups, err := db.listGroups(ctx, name)
	if err != nil {
		return err
	}
	list := judgeSSHD(resolveHosts(readSSHD("/etc/ssh/sshd_config", "/etc/ssh"), findClient()), name, groups).Excludes
	if list == "" {
		return nil
	}
	return fmt.Errorf("%s cannot log in again: %s in sshd_config keeps %s out", name, list, name)
}

// listGroups returns the groups of a user, or nil when they are not known.
func (db *Database) listGroups(ctx context.Context, name string) ([]string, error) {
	t, err := db.Read(ctx, model.Ask{}, Names{})
	if err != nil {
		return nil, err
	}
	if u := t.User(name); u != nil && !u.Remote { // the directory service knows the other groups
		return append([]string{t.GroupName(u.GID)}, t.Memberships(name)...), nil
	}
	return nil, nil
}

// HasLostSudo reports whether a user is known to be unable to run settle through sudo.
func (c *Change) HasLostSudo(user string) bool {
	return !c.IsBlind() && HasSudo() && user != os.Getenv("DOAS_USER") && c.askSudo(user) != nil
}

// askSudo returns why a user cannot run settle as root through sudo.
func (db *Database) askSudo(ctx context.Context, name string) error {
	err := db.askForCommand(ctx, name)
	if err != nil {
		return err
	}
	db.forget()
	t, err := db.Read(ctx, model.Ask{}, Names{})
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
	if inactive := u.Ageing[InactiveDays]; u.PasswordEnds() != 0 && inactive != Never && today > u.PasswordEnds()+inactive {
		return fmt.Errorf("sudo refuses %s: the password has expired, and its inactive days are over", name)
	}
	if strings.TrimLeft(u.Password, "!*") == u.Password {
		return nil
	}
	exit, err := db.listSudo(ctx, name)
	if ParseGrant(string(exit.Reply)) == GrantWithPassword {
		return fmt.Errorf("sudo asks %s for a password, and the account has none that works", name)
	}
	return err
}

// askForCommand asks whether the rules allow settle, or the command that sudo has started, such as a shell.
func (db *Database) askForCommand(ctx context.Context, name string) error {
	ask := func(command ...string) (model.Exit, error) {
		return db.listSudo(ctx, name, append([]string{"--user", "root", "--"}, command...)...)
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

// IsInSudoers reports whether a rule of sudo may name a group.
func IsInSudoers(group string) bool { return slices.Contains(splitRules(readSudoers()), "%"+group) }

func readSudoers() string {
	files, _ := filepath.Glob("/etc/sudoers.d/*") // the pattern is valid
	return readRules(append([]string{"/etc/sudoers"}, files...)...)
}

// ruleComment matches a comment. #1000 is a uid.
var ruleComment = model.Pattern(`(?m)#([^\d\n].*)?$`)

// readRules returns the text of files of sudo or doas, without comments.
func readRules(files ...string) string {
	var all []byte
	for _, file := range files {
		text, _ := os.ReadFile(file) // sudo cannot read it either
		all = append(append(all, text...), '\n')
	}
	return ruleComment().ReplaceAllString(string(all), "")
}

func splitRules(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t\n,=\"", r) })
}
