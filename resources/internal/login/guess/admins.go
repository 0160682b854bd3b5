package guess

import (
	"cmp"
	"context"
	"errors"
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/login/sshd"
	"github.com/settle-cm/settle/resources/internal/login/sudo"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

// Access is the rules of sshd and sudo at one moment.
type Access struct {
	*passwd.Table
	Refusal error // why sshd would not start

	db       *passwd.Database
	config   sshd.Config
	client   string // see findClient
	rules    *sudo.Rules
	listings map[string]sudo.Listing // by the words that name a user
}

// ReadAccess returns nil where the local files do not tell who the admins are: without root, without sshd, or with a directory service.
func ReadAccess(ctx context.Context, env *kit.Env, db *passwd.Database) *Access {
	if !env.Root || hasDirectoryService() {
		return nil
	}
	refusal := sshd.Check(ctx, env)
	_, err := os.Stat(sshd.ConfigFile)
	if err != nil && refusal == nil { // there is no sshd, or it has its files elsewhere
		return nil
	}
	t, err := db.Inquire(ctx).ReadAnew()
	if err != nil || t.ShadowErr != nil {
		return nil
	}
	config := sshd.ReadOwn()
	return &Access{
		Table: t, Refusal: cmp.Or(refusal, config.CheckListenAddresses()), db: db, config: config, client: findClient(),
		rules: sudo.ReadRules(), listings: map[string]sudo.Listing{},
	}
}

// JudgeLogin returns the settings of sshd for a user.
func (a *Access) JudgeLogin(u *passwd.User, groups []string) sshd.Login {
	return a.config.Judge(u.Name, groups).JudgeLogin(u.UID)
}

// directorySource matches a source of users other than files. RHEL names sss also where it is not set up.
var directorySource = model.Pattern(`(?m)^passwd:[^#\n]*\b(ldap|winbind|nis|oslogin|aad|authd|himmelblau|kanidm)\b`)

func hasDirectoryService() bool {
	sources, _ := os.ReadFile("/etc/nsswitch.conf") // files are the default
	_, err := os.Stat("/etc/sssd/sssd.conf")
	return err == nil || directorySource().Match(sources)
}

// JudgeSudo returns why a user cannot become root through sudo or doas. It asks sudo once for all users that the rules name alike.
func (a *Access) JudgeSudo(ctx context.Context, u *passwd.User, groups []string, hasPassword func(*passwd.User) bool) error {
	names := []string{u.Name, "#" + passwd.FormatID(u.UID)}
	for _, group := range groups {
		names = append(names, "%"+group, ":"+group)
	}
	if a.rules.IsInDoas(names) {
		return nil
	}
	key := strings.Join(a.rules.SelectNamed(names), " ")
	listing, isKnown := a.listings[key]
	if !isKnown && sudo.IsInstalled() {
		listing = listSudo(a.db.Inquire(ctx), u.Name).Unwrap()
		a.listings[key] = listing
	}
	switch {
	case !a.rules.GivesShell(listing):
		return errors.New("sudo does not let " + u.Name + " become root")
	case a.rules.AsksForRoot(names):
		root := a.User("root")
		if root != nil && !hasPassword(root) && !strings.Contains(string(listing), "NOPASSWD:") {
			return errors.New("sudo asks " + u.Name + " for the password of root, which has none that works")
		}
	case !hasPassword(u) && listing.Grant() == sudo.GrantWithPassword:
		return errors.New("sudo asks " + u.Name + " for a password, and the account has none that works")
	}
	return nil
}
