package guess

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// DescribeClosedLogin formats the note for a plan that would break the controller's ssh login.
func DescribeClosedLogin(cause string) string {
	return "this closes the present login: " + cause + "; with undo: auto, the apply is rolled back unless --next-login names the new login"
}

// ForeseeClosedLogin returns a note if applying the declared sshd settings would break the controller's ssh login.
func ForeseeClosedLogin(
	ctx context.Context, env *kit.Env, db *passwd.Database, d sshd.Declaration, ahead *model.PlannedState,
) []string {
	user := env.Login
	if user == "" {
		return nil
	}
	left := sshd.Foresee(sshd.Dir, ahead)
	if _, changes := left[d.File]; !changes {
		return nil
	}
	now, next := sshd.ReadOwn(), left.Read(sshd.ConfigFile, sshd.Dir)
	declares := func(keywords ...string) bool { return d.Declares(slices.Concat(now, next), keywords...) }
	groups := listLastingGroups(ctx, db, user, ahead)
	keyword := findExcludingKeyword(next, user, groups)
	if declares(strings.ToLower(keyword)) && findExcludingKeyword(now, user, groups) == "" {
		return []string{DescribeClosedLogin(keyword + " keeps " + user + " out")}
	}
	connection := findConnection()
	port := connection[strings.LastIndexByte(connection, ' ')+1:]
	if declares("port", "listenaddress") && now.HasPort(port) && !next.HasPort(port) {
		return []string{DescribeClosedLogin("sshd leaves port " + port)}
	}
	return nil
}

// listLastingGroups returns a user's groups, or nil if they are unknown or the plan changes the account.
func listLastingGroups(ctx context.Context, db *passwd.Database, user string, ahead *model.PlannedState) []string {
	if _, changes := ahead.Of(model.UserObject(user)); changes {
		return nil
	}
	groups, _ := listGroups(ctx, db, user) // on error, AllowGroups and DenyGroups are ignored
	return groups
}

// findExcludingKeyword returns the sshd keyword that would reject user from the caller's client address, or "".
func findExcludingKeyword(config sshd.Config, user string, groups []string) string {
	s := config.ResolveClient(findClient()).Judge(user, groups)
	if user == "root" && s.RefusesRoot() {
		return "PermitRootLogin"
	}
	return s.Excludes
}
