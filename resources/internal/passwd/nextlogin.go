package passwd

import (
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// DescribeClosedLogin returns the note of a plan that closes the login by which the operator has come.
func DescribeClosedLogin(cause string) string {
	return "this closes the present login: " + cause + "; with undo: auto, the apply goes back unless --next-login names the new login"
}

// ForeseeClosedLogin returns a note if a declared setting of sshd closes the operator's login once a plan is applied.
func (db *Database) ForeseeClosedLogin(ctx context.Context, d SSHDDeclaration, ahead *model.Foresight) []string {
	user := db.env.Login
	if user == "" {
		return nil
	}
	left := foreseeSSHD(sshdDir, ahead)
	if _, changes := left[d.File]; !changes {
		return nil
	}
	now, next := readSSHD(sshdConfig, sshdDir), left.readSSHD(sshdConfig, sshdDir, nil, 0)
	own := selectOwn(slices.Concat(now, next), d.File, d.Text)
	declares := func(keywords ...string) bool {
		return slices.ContainsFunc(own, func(s sshdSetting) bool { return slices.Contains(keywords, s.key) })
	}
	groups := db.listLastingGroups(ctx, user, ahead)
	keyword := findExcludingKeyword(next, user, groups)
	if declares(strings.ToLower(keyword)) && findExcludingKeyword(now, user, groups) == "" {
		return []string{DescribeClosedLogin(keyword + " keeps " + user + " out")}
	}
	connection := findConnection()
	port := connection[strings.LastIndexByte(connection, ' ')+1:]
	if declares("port", "listenaddress") && hasPort(now, port) && !hasPort(next, port) {
		return []string{DescribeClosedLogin("sshd leaves port " + port)}
	}
	return nil
}

// listLastingGroups returns the groups of a user, or nil when they are not known or a plan changes the account.
func (db *Database) listLastingGroups(ctx context.Context, user string, ahead *model.Foresight) []string {
	if _, changes := ahead.Of(model.UserObject(user)); changes {
		return nil
	}
	groups, _ := db.listGroups(ctx, user) // without them, no list of groups keeps the user out
	return groups
}

// findExcludingKeyword returns the setting that keeps the caller out as a user, or "".
func findExcludingKeyword(settings []sshdSetting, user string, groups []string) string {
	l := Login{SSHD: judgeSSHD(resolveHosts(settings, findClient()), user, groups)}
	if user == "root" && l.refusesRoot() {
		return "PermitRootLogin"
	}
	return l.Excludes
}

func hasPort(settings []sshdSetting, port string) bool {
	if !slices.ContainsFunc(settings, func(s sshdSetting) bool { return s.key == "port" }) {
		settings = append(slices.Clip(settings), sshdSetting{key: "port", words: []string{"22"}})
	}
	return slices.ContainsFunc(listAddresses(settings), func(a netip.AddrPort) bool { return strconv.Itoa(int(a.Port())) == port })
}
