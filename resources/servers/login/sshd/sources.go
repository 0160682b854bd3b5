package sshd

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// listOfAddresses matches a list of IP address patterns without host names or negations.
var listOfAddresses = model.Pattern(`^(([\d.*?/]+|[\da-f]*:[\da-f:.*?/]*)(,|$))+$`)

// HasNames reports whether a pattern list may contain more than IP addresses, such as a host name or a negation.
func HasNames(list string) bool { return !listOfAddresses().MatchString(list) }

// ResolveClient evaluates the USER@ADDRESS patterns in AllowUsers and DenyUsers for a client address. Matching patterns
// become USER, and non-matching ones are blanked.
func (c Config) ResolveClient(client string) Config {
	address, err := netip.ParseAddr(client)
	if err != nil || address.Zone() != "" {
		return c
	}
	return c.ResolveSource(client, HasNames)
}

// ResolveSource is like ResolveClient, but source may be a pattern. Address lists for which isUnknown returns true are left
// unchanged.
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

// Covers reports whether a pattern list matches source. If source is itself a pattern, all its addresses must match.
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

// ParseNetwork parses an address, a CIDR network, or a pattern such as 10.1.*. For anything else it returns an invalid
// prefix.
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
