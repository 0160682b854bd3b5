package addresses

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// addressQueries holds the named queries of the ipaddr filter.
var addressQueries = sync.OnceValue(func() map[string]func(address) py.Value {
	linkLocal, multicast := prefixes("169.254.0.0/16 fe80::/10"), prefixes("224.0.0.0/4 ff00::/8")
	loopback := prefixes("127.0.0.0/8 ::1/128")
	private := append(prefixes("10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.0.0.0/24 192.168.0.0/16 198.18.0.0/15 239.0.0.0/8 fc00::/7 fec0::/10"), linkLocal...)
	all := map[string]func(address) py.Value{
		"":             address.normal,
		"address":      func(a address) py.Value { return textIf(a.isHost() || a.Addr().Is6(), a.Addr()) },
		"host":         func(a address) py.Value { return textIf(a.isHost(), a.Prefix) },
		"host/prefix":  address.hostWithPrefix,
		"net":          func(a address) py.Value { return textIf(a.hostBits() > 0 && a.Addr() == a.network(), a.Prefix) },
		"cidr":         func(a address) py.Value { return textIf(true, a.Prefix) },
		"subnet":       func(a address) py.Value { return textIf(true, a.Masked()) },
		"network":      func(a address) py.Value { return textIf(true, a.network()) },
		"netmask":      func(a address) py.Value { return textIf(true, a.netmask()) },
		"hostmask":     func(a address) py.Value { return textIf(true, a.hostmask()) },
		"broadcast":    func(a address) py.Value { return textIf(a.hostBits() > 1, a.at(-1)) },
		"first_usable": func(a address) py.Value { return a.usable(0, 1) },
		"last_usable":  func(a address) py.Value { return a.usable(-1, -2) },
		"prefix":       func(a address) py.Value { return py.Int(a.Bits()) },
		"version":      func(a address) py.Value { return py.Int(a.version()) },
		"size":         func(a address) py.Value { return py.Arithmetic("**", py.Int(2), py.Int(a.hostBits())) },
		"bool":         func(address) py.Value { return py.Bool(true) },
		"wrap":         address.wrap,
		"private":      func(a address) py.Value { return a.writtenIf(a.isIn(private...)) },
		"loopback":     func(a address) py.Value { return a.writtenIf(a.alone().isIn(loopback...)) },
		"link-local":   func(a address) py.Value { return a.writtenIf(a.alone().isIn(linkLocal...)) },
		"multicast":    func(a address) py.Value { return a.writtenIf(a.isIn(multicast...)) },
		"public": func(a address) py.Value {
			ip := a.alone()
			return a.writtenIf(!ip.isIn(private...) && !ip.isIn(loopback...) && !ip.isIn(multicast...) && readPrefixLength(a.Addr(), a.Addr().String()) < 0)
		},
	}
	for alias, name := range map[string]string{"ip": "address", "network/prefix": "subnet", "network_id": "network", "wildcard": "hostmask", "address/prefix": "host/prefix"} {
		all[alias] = all[name]
	}
	return all
})

func prefixes(texts string) (list []netip.Prefix) {
	for text := range strings.FieldsSeq(texts) {
		list = append(list, netip.MustParsePrefix(text))
	}
	return list
}

// textIf returns text if the condition is true, and None otherwise.
func textIf(holds bool, text fmt.Stringer) py.Value {
	if !holds {
		return py.None{}
	}
	return py.Str(text.String())
}

func (a address) writtenIf(holds bool) py.Value {
	if !holds {
		return py.None{}
	}
	return py.Str(a.written)
}

func (a address) version() int {
	if a.Addr().Is4() {
		return 4
	}
	return 6
}

// normal returns the address in canonical form, with the prefix length if the input had one.
func (a address) normal() py.Value {
	if a.hasPrefix {
		return py.Str(a.String())
	}
	return py.Str(a.Addr().String())
}

func (a address) hostWithPrefix() py.Value {
	if a.hostBits() > 1 && (a.Addr() == a.network() || a.Addr() == a.at(-1)) {
		return py.Bool(false)
	}
	return py.Str(a.String())
}

// usable returns the address at index ofTwo in a two-address network, or at index ofMore in a larger network.
func (a address) usable(ofTwo, ofMore int64) py.Value {
	switch {
	case !a.hasPrefix:
		panic(py.Errorf("want a network, got an address without a prefix"))
	case a.hostBits() == 1:
		return py.Str(a.at(ofTwo).String())
	}
	return textIf(a.hostBits() > 0, a.at(ofMore))
}

func (a address) index(index int64) py.Value {
	switch ip := a.at(index); {
	case a.hostBits() == 0:
		return a.normal()
	case ip.IsValid():
		return py.Str(netip.PrefixFrom(ip, a.Bits()).String())
	}
	return py.Bool(false)
}

// wrap puts an IPv6 address in brackets.
func (a address) wrap() py.Value {
	switch {
	case a.Addr().Is4():
		return py.Str(a.written)
	case a.hasPrefix:
		return py.Str(fmt.Sprintf("[%s]/%d", a.Addr(), a.Bits()))
	}
	return py.Str(fmt.Sprintf("[%s]", a.Addr()))
}
