package guess

import (
	"cmp"
	"context"
	"errors"
	"os"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// Access is a snapshot of the accounts and the sshd and sudo configuration.
type Access struct {
	*passwd.Table
	Refusal error // why sshd would not start

	db       *passwd.Database
	config   sshd.Config
	client   string // the caller's ssh client address
	rules    *sudo.Rules
	listings map[string]sudo.Listing // cache, keyed by the user's names that occur in sudoers
}

// ReadAccess reads the local files. It returns nil if they cannot show who the admins are: without root, without sshd, or
// with a directory service.
func ReadAccess(ctx context.Context, env *kit.Env, db *passwd.Database) *Access {
	if !env.Root || hasDirectoryService() {
		return nil
	}
	refusal := sshd.Check(ctx, env)
	_, err := os.Stat(sshd.ConfigFile)
	if err != nil && refusal == nil { // no sshd, or its configuration is elsewhere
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

// directorySource matches a directory service in nsswitch.conf. It omits sss, which RHEL lists even when unconfigured.
var directorySource = model.Pattern(`(?m)^passwd:[^#\n]*\b(ldap|winbind|nis|oslogin|aad|authd|himmelblau|kanidm)\b`)

func hasDirectoryService() bool {
	sources, _ := os.ReadFile("/etc/nsswitch.conf") // if unreadable, the default is local files
	_, err := os.Stat("/etc/sssd/sssd.conf")
	return err == nil || directorySource().Match(sources)
}

// JudgeSudo returns an error if a user cannot become root through sudo or doas. Users who match the same rules share one
// sudo query.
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
