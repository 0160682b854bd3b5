package sshd

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// listOfAddresses matches patterns of addresses. It matches no host name, and no negation.
var listOfAddresses = model.Pattern(`^(([\d.*?/]+|[\da-f]*:[\da-f:.*?/]*)(,|$))+$`)

// HasNames reports whether a list of patterns may have more than addresses, such as a name or a negation.
func HasNames(list string) bool { return !listOfAddresses().MatchString(list) }

// ResolveClient decides the patterns USER@ADDRESS of AllowUsers and DenyUsers for a client.
func (c Config) ResolveClient(client string) Config {
	address, err := netip.ParseAddr(client)
	if err != nil || address.Zone() != "" {
		return c
	}
	return c.ResolveSource(client, HasNames)
}

// ResolveSource is ResolveClient for an address or a pattern. It leaves the lists that are unknown.
func (c Config) ResolveSource(source string, isUnknown func(list string) bool) Config {
	settings := slices.Clone(c)
	for n := range settings {
		s := &settings[n]
		s.words = slices.Clone(s.words)
		for i := 0; (s.Key == "allowusers" || s.Key == "denyusers") && i < len(s.words); i++ {
			switch user, hosts, _ := strings.Cut(s.words[i], "@"); {
			case hosts == "" || isUnknown(hosts):
			case Covers(hosts, source):
				s.words[i] = user
			default:
				s.words[i] = ""
			}
		}
	}
	return settings
}

// Covers reports whether a list of patterns has an address, or all addresses of another pattern.
func Covers(list, source string) (found bool) {
	inner := ParseNetwork(source)
	for pattern := range strings.SplitSeq(list, ",") {
		pattern, isNegated := strings.CutPrefix(pattern, "!")
		outer := ParseNetwork(pattern)
		matches := pattern == "*" || MatchesAny([]string{pattern}, source) || outer.Contains(inner.Addr()) && outer.Bits() <= inner.Bits()
		if matches && isNegated {
			return false
		}
		found = found || matches
	}
	return found
}

// ParseNetwork takes an address, a network, or a pattern such as 10.1.*. For any other text, the result contains nothing.
func ParseNetwork(text string) netip.Prefix {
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
