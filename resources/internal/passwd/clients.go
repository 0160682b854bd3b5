package passwd

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// acceptedLogin matches what sshd logs of a login, with the address of the client.
var acceptedLogin = model.Pattern(`(?m)^Accepted \S+ for \S+ from ([\da-f.:]+)\S* port `)

// ListClients returns the addresses of the caller and of the last logins of some users, if a list of sshd names an address.
// The firewalls search the same lines in Python, which a machine may lack.
func (a *Access) ListClients(ctx context.Context, users []string) []string {
	namesAddress := func(s sshdSetting) bool {
		return (s.key == "allowusers" || s.key == "denyusers") && strings.Contains(strings.Join(s.words, " "), "@")
	}
	if len(users) == 0 || !slices.ContainsFunc(a.settings, namesAddress) {
		return nil
	}
	pattern := `--grep=^Accepted \S+ for (\Q` + strings.Join(users, `\E|\Q`) + `\E) from `
	cmd := a.db.env.System(append(strings.Fields("timeout 2 stdbuf -oL journalctl -qr -n20 -ocat --since=-30d -tsshd -tsshd-session _UID=0"), pattern))
	cmd.Reply, cmd.Timeout = model.MaxReply, queryLimit
	exit, _ := a.db.env.Run(ctx, cmd) // without a journal, no login is known
	clients := strings.Fields(a.client)
	for _, login := range acceptedLogin().FindAllSubmatch(exit.Reply, -1) {
		clients = append(clients, string(login[1]))
	}
	return slices.Compact(clients)
}

// AdmitsFrom reports whether the lists of sshd admit a user from one of some addresses.
func (a *Access) AdmitsFrom(user string, groups, clients []string) bool {
	return slices.ContainsFunc(clients, func(client string) bool {
		return judgeSSHD(resolveHosts(a.settings, client), user, groups).Excludes == ""
	})
}

// FindExclusion returns the setting of sshd that keeps a user out who comes from the address of the caller, or "".
func (a *Access) FindExclusion(u *User, groups []string) string {
	resolved := Access{settings: resolveHosts(a.settings, a.client)}
	return resolved.JudgeLogin(u, groups).Excludes
}
