package passwd

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// acceptedLogin matches what sshd logs of a login, with the address of the client.
var acceptedLogin = model.Pattern(`(?m)^Accepted \S+ for \S+ from ([\da-f.:]+)\S* port `)

// reach is model.Reach.
type reach struct {
	*Access
	user   string
	groups []string
	keys   []string // the list of from= of each key
}

// NewReach returns from where sshd admits a user. keys has the list of addresses of each key or password, or "*".
func (a *Access) NewReach(user string, groups, keys []string) model.Reach {
	return &reach{a, user, groups, keys}
}

// ListClients searches the same lines as the firewalls do in Python, which a machine may lack.
func (r *reach) ListClients(ctx context.Context) []string {
	pattern := `--grep=^Accepted \S+ for \Q` + r.user + `\E from `
	cmd := r.db.env.System(append(strings.Fields("timeout 2 stdbuf -oL journalctl -qr -n20 -ocat --since=-30d -tsshd -tsshd-session _UID=0"), pattern))
	cmd.Reply, cmd.Timeout = model.MaxReply, queryLimit
	exit, _ := r.db.env.Run(ctx, cmd) // without a journal, no login is known
	clients := strings.Fields(r.client)
	for _, login := range acceptedLogin().FindAllSubmatch(exit.Reply, -1) {
		clients = append(clients, string(login[1]))
	}
	return slices.Compact(clients)
}

func (r *reach) Admits(source string) bool {
	_, err := netip.ParseAddr(source)
	mayHaveName := err == nil && strings.EqualFold(strings.Join(judgeSSHD(r.settings, r.user, r.groups).values["usedns"], ""), "yes")
	isUnknown := func(list string) bool { return mayHaveName && !listOfAddresses().MatchString(list) }
	return slices.ContainsFunc(r.keys, func(list string) bool { return isUnknown(list) || covers(list, source) }) &&
		judgeSSHD(resolveSource(r.settings, source, isUnknown), r.user, r.groups).Excludes == ""
}

func (r *reach) listPatterns() []string {
	lists, values := append([]string{"*"}, r.keys...), judgeSSHD(r.settings, r.user, r.groups).values
	for _, word := range slices.Concat(values["allowusers"], values["denyusers"]) {
		name, list, _ := strings.Cut(word, "@")
		if matchesAny([]string{name}, r.user) {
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
			wasExcepted := func(other string) bool { return other[0] == '!' && covers(had, other[1:]) && covers(other[1:], source) }
			return covers(had, source) && !r.Admits(source) && !slices.ContainsFunc(former, wasExcepted)
		}
		if slices.ContainsFunc(append(r.listPatterns(), had), isLost) {
			return false
		}
	}
	return true
}

// covers reports whether a list of patterns has an address, or all addresses of another pattern.
func covers(list, source string) (found bool) {
	inner := parseNetwork(source)
	for pattern := range strings.SplitSeq(list, ",") {
		pattern, isNegated := strings.CutPrefix(pattern, "!")
		outer := parseNetwork(pattern)
		matches := pattern == "*" || matchesAny([]string{pattern}, source) || outer.Contains(inner.Addr()) && outer.Bits() <= inner.Bits()
		if matches && isNegated {
			return false
		}
		found = found || matches
	}
	return found
}

// parseNetwork takes an address, a network, or a pattern such as 10.1.*. For any other text, the result contains nothing.
func parseNetwork(text string) netip.Prefix {
	address, err := netip.ParseAddr(text)
	if err == nil {
		return netip.PrefixFrom(address, address.BitLen())
	}
	fixed := strings.TrimRight(text, ".*")
	octets := strings.Count(fixed, ".") + 1
	if strings.HasPrefix(text, fixed+".*") && octets < 4 {
		text = fmt.Sprintf("%s%s/%d", fixed, strings.Repeat(".0", 4-octets), 8*octets)
	}
	network, _ := netip.ParsePrefix(text)
	return network
}

// FindExclusion returns the setting of sshd that keeps a user out who comes from the address of the caller, or "".
func (a *Access) FindExclusion(u *User, groups []string) string {
	resolved := Access{settings: resolveHosts(a.settings, a.client)}
	return resolved.JudgeLogin(u, groups).Excludes
}
