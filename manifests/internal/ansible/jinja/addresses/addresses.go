// Package addresses implements the Jinja filters for IP addresses, matching the ansible.utils collection with netaddr 0.8.
// Package filters registers them through Filters.
package addresses

import (
	"math/big"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// Filters returns the filters by their short and fully qualified names.
func Filters() map[string]py.Method {
	ofVersion := func(version int) py.Method {
		return py.Define("query", func(v py.Value, p py.Params) py.Value {
			if !py.Is[py.Str](v) && !py.Is[*py.List](v) && !py.Is[py.Int](py.Numeric(v)) {
				panic(py.Want("a string or a list", v))
			}
			return queryAddress(v, py.Text(p.Or(0, py.Str(""))), version)
		})
	}
	wrap := py.Define("", func(v py.Value, _ py.Params) py.Value { return wrapAddresses(v) })
	all := map[string]py.Method{}
	for name, method := range map[string]py.Method{"ipaddr": ofVersion(0), "ipv4": ofVersion(4), "ipv6": ofVersion(6), "ipwrap": wrap} {
		all[name], all["ansible.utils."+name], all["ansible.netcommon."+name] = method, method, method
	}
	return all
}

// address is an IP address with its prefix length.
type address struct {
	netip.Prefix
	written   string
	hasPrefix bool // the input included a prefix length or mask
}

// shortAddress matches abbreviations that netaddr expands to an address, such as 10.1 and 167772161, and numbers with a
// leading zero. They are rejected, because they are rarely meant as addresses.
var shortAddress = model.Pattern(`^\s*\d+(\.\d+){0,2}\s*(/.*)?$|^(\d+\.)*0\d[\d.]*(/.*)?$|^\s[\d.\s/]+$|^[\d./]+\s+$`)

// readAddress parses v. ok is false if v is not an IP address.
func readAddress(v py.Value) (a address, ok bool) {
	if !py.Truth(v) || py.Is[py.Bool](v) || py.IsMap(v) {
		return a, false
	}
	a.written = py.Text(v)
	if shortAddress().MatchString(a.written) {
		panic(py.Errorf("the form of the address %q is not supported", a.written).Suggest("write four numbers without leading zeros"))
	}
	host, length, hasPrefix := strings.Cut(a.written, "/")
	ip, err := netip.ParseAddr(host)
	if err != nil || ip.Zone() != "" {
		return a, false
	}
	if strings.HasPrefix(ip.StringExpanded(), strings.Repeat("0000:", 6)) && ip.AsSlice()[12]|ip.AsSlice()[13] != 0 { // netaddr would print it in dotted form
		panic(py.Errorf("the IPv4-compatible address %s is not supported", host).Suggest("write it as IPv4, or after ::ffff:"))
	}
	bits := ip.BitLen()
	if a.hasPrefix = hasPrefix; hasPrefix {
		bits = readPrefixLength(ip, length)
	}
	a.Prefix = netip.PrefixFrom(ip, bits)
	return a, a.IsValid()
}

// readPrefixLength reads a number, a netmask or a hostmask. It returns -1 for anything else.
func readPrefixLength(ip netip.Addr, text string) int {
	if bits, err := strconv.Atoi(text); err == nil {
		return bits
	}
	mask, _ := netip.ParseAddr(text)
	for _, maskOf := range []func(address) netip.Addr{address.netmask, address.hostmask} {
		for bits := range ip.BitLen() + 1 {
			if maskOf(address{Prefix: netip.PrefixFrom(ip, bits)}) == mask {
				return bits
			}
		}
	}
	return -1
}

func (a address) hostBits() int { return a.Addr().BitLen() - a.Bits() }

func (a address) size() *big.Int { return new(big.Int).Lsh(big.NewInt(1), uint(a.hostBits())) }

// fromNumber converts n to an address of the same IP version as a.
func (a address) fromNumber(n *big.Int) netip.Addr {
	ip, _ := netip.AddrFromSlice(n.FillBytes(make([]byte, a.Addr().BitLen()/8)))
	return ip
}

func (a address) hostmask() netip.Addr {
	return a.fromNumber(new(big.Int).Sub(a.size(), big.NewInt(1)))
}

func (a address) netmask() netip.Addr {
	all := address{Prefix: netip.PrefixFrom(a.Addr(), 0)}.size()
	return a.fromNumber(all.Sub(all, a.size()))
}

func (a address) network() netip.Addr { return a.Masked().Addr() }

// at returns the network's address at index; a negative index counts from the end. It returns the zero Addr if index is out
// of range.
func (a address) at(index int64) netip.Addr {
	n := big.NewInt(index)
	if index < 0 {
		n.Add(n, a.size())
	}
	if n.Sign() < 0 || n.Cmp(a.size()) >= 0 {
		return netip.Addr{}
	}
	return a.fromNumber(n.Add(n, new(big.Int).SetBytes(a.network().AsSlice())))
}

// isHost reports whether a is a host address rather than a network address.
func (a address) isHost() bool {
	return a.hostBits() == 0 || a.Addr() != a.network() || a.Addr().Is4() && a.hostBits() == 1
}

// isIn reports whether a's whole network is contained in one of networks.
func (a address) isIn(networks ...netip.Prefix) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Bits() <= a.Bits() && n.Contains(a.Addr()) })
}

func (a address) alone() address {
	a.Prefix = netip.PrefixFrom(a.Addr(), a.Addr().BitLen())
	return a
}

// queryAddress evaluates an ipaddr query. For a list, it returns the truthy results of the items.
func queryAddress(v py.Value, query string, version int) py.Value {
	if list, ok := v.(*py.List); ok {
		answers := py.NewList()
		for _, item := range list.Items {
			if answer := queryAddress(item, query, version); py.Truth(answer) {
				answers.Items = append(answers.Items, answer)
			}
		}
		return answers
	}
	a, ok := readAddress(v)
	if !ok || version != 0 && a.version() != version {
		return py.Bool(false)
	}
	if answer := addressQueries()[query]; answer != nil {
		return answer(a)
	}
	if index, err := strconv.ParseInt(query, 10, 64); err == nil {
		return a.index(index)
	}
	if network, ok := readAddress(py.Str(query)); ok {
		return a.writtenIf(a.isIn(network.Prefix))
	}
	panic(py.Errorf("the query %q is not supported", query).Suggest("use address, network, netmask, prefix, host, net, subnet, broadcast, an index or a network"))
}

// wrapAddresses puts IPv6 addresses in brackets, and leaves other values unchanged.
func wrapAddresses(v py.Value) py.Value {
	wrap := func(v py.Value) py.Value {
		if a, ok := readAddress(v); ok {
			return a.wrap()
		}
		return v
	}
	list, isList := py.Defined(v).(*py.List)
	if !isList {
		if a, ok := readAddress(v); ok {
			return wrap(a.normal())
		}
		return v
	}
	wrapped := py.NewList()
	for _, item := range list.Items {
		wrapped.Items = append(wrapped.Items, wrap(item))
	}
	return wrapped
}
