package guess

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// acceptedLogin matches sshd's log line for a successful login, and captures the client address.
var acceptedLogin = model.Pattern(`(?m)^Accepted \S+ for \S+ from ([\da-f.:]+)\S* port `)

// reach implements model.Reach.
type reach struct {
	*Access
	user   string
	groups []string
	keys   []string // each key's from= address list
}

// NewReach returns the client addresses from which sshd admits a user. keys has the allowed address list, or "*", for each
// key or password.
func (a *Access) NewReach(user string, groups, keys []string) model.Reach {
	return &reach{a, user, groups, keys}
}

// ListClients returns the caller's address and the addresses of the user's recent logins. The firewall types run the same
// journal search in Python, which may not be installed.
func (r *reach) ListClients(ctx context.Context) []string {
	pattern := `--grep=^Accepted \S+ for \Q` + r.user + `\E from `
	argv := append(strings.Fields("timeout 2 stdbuf -oL journalctl -qr -n20 -ocat --since=-30d -tsshd -tsshd-session _UID=0"), pattern)
	exit, _ := r.db.Inquire(ctx).Query(argv...) // without a journal, no logins are found
	clients := strings.Fields(r.client)
	for _, login := range acceptedLogin().FindAllSubmatch(exit.Reply, -1) {
		clients = append(clients, string(login[1]))
	}
	return slices.Compact(clients)
}

func (r *reach) Admits(source string) bool {
	_, err := netip.ParseAddr(source)
	mayHaveName := err == nil && strings.EqualFold(r.config.Judge(r.user, r.groups).Get("usedns"), "yes")
	isUnknown := func(list string) bool { return mayHaveName && sshd.HasNames(list) }
	return slices.ContainsFunc(r.keys, func(list string) bool { return isUnknown(list) || sshd.Covers(list, source) }) &&
		r.config.ResolveSource(source, isUnknown).Judge(r.user, r.groups).Excludes == ""
}

func (r *reach) listPatterns() []string {
	lists, settings := append([]string{"*"}, r.keys...), r.config.Judge(r.user, r.groups)
	for _, word := range slices.Concat(settings.ListWords("allowusers"), settings.ListWords("denyusers")) {
		name, list, _ := strings.Cut(word, "@")
		if sshd.MatchesAny([]string{name}, r.user) {
			lists = append(lists, list)
		}
	}
	return strings.FieldsFunc(strings.Join(lists, ","), func(c rune) bool { return c == ',' || c == '!' })
}

func (r *reach) ListSources() []string {
	sources := r.listPatterns()
	for i, source := range sources {
		if !r.Admits(source) {
			sources[i] = "!" + source
		}
	}
	return sources
}

func (r *reach) Keeps(former []string) bool {
	for _, had := range former {
		isLost := func(source string) bool {
			wasExcepted := func(other string) bool {
				return other[0] == '!' && sshd.Covers(had, other[1:]) && sshd.Covers(other[1:], source)
			}
			return sshd.Covers(had, source) && !r.Admits(source) && !slices.ContainsFunc(former, wasExcepted)
		}
		if slices.ContainsFunc(append(r.listPatterns(), had), isLost) {
			return false
		}
	}
	return true
}

// FindExclusion returns the sshd keyword that would reject the user from the caller's client address, or "".
func (a *Access) FindExclusion(u *passwd.User, groups []string) string {
	return a.config.ResolveClient(a.client).Judge(u.Name, groups).JudgeLogin(u.UID).Excludes
}
