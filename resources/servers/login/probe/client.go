package probe

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"

	"github.com/settle-cm/settle/resources/servers/login/sshd"
)

// internet lists the documentation networks that represent internet clients. The first IPv4 client is
// model.DefaultAccessFrom.
var internet = []string{"198.51.100.0/24", "2001:db8:ffff::/64"}

// chooseClient returns the first address in a network that is not in avoided. Unless the network is a single address, it
// also skips the host's own addresses.
func chooseClient(text string, avoided []string) (_ netip.Addr, isFound bool) {
	network := sshd.ParseNetwork(text)
	client := network.Addr()
	var taken []netip.Prefix
	for _, other := range avoided {
		taken = append(taken, sshd.ParseNetwork(other))
	}
	if !network.IsSingleIP() {
		for _, own := range listAddresses(net.InterfaceAddrs) {
			taken = append(taken, netip.PrefixFrom(own, own.BitLen()))
		}
	}
	if client.BitLen()-network.Bits() > 1 { // skip the network address
		client = client.Next()
	}
	for network.Contains(client) {
		at := slices.IndexFunc(taken, func(other netip.Prefix) bool { return other.Contains(client) })
		if at < 0 {
			return client, true
		}
		client = findLast(taken[at]).Next()
	}
	return netip.Addr{}, false
}

func findLast(network netip.Prefix) netip.Addr {
	octets := network.Addr().AsSlice()
	for bit := network.Bits(); bit < 8*len(octets); bit++ {
		octets[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(octets) // the length is valid
	return last
}

// findRouteOfStranger is findRoute for a client that should be refused. If the host has no route to it, the route to an
// admin address in from is used.
func findRouteOfStranger(ctx context.Context, client netip.Addr, from []string) (route, error) {
	r, err := findRoute(ctx, client)
	if err == nil && r.servers[0].IsLinkLocalUnicast() { // a router is advertised, but the host has no global address
		return route{}, errNoRoute
	}
	if !errors.Is(err, errNoRoute) {
		return r, err
	}
	for _, text := range from {
		admin, _ := chooseClient(text, nil)
		if !admin.IsValid() || admin.Is4() != client.Is4() {
			continue
		}
		if r, err := findRoute(ctx, admin); err == nil && r.device != "lo" {
			r.client = client
			return r, nil
		}
	}
	return route{}, errNoRoute
}

// carrierNAT is the address range used by VPNs such as Tailscale.
var carrierNAT = netip.MustParsePrefix("100.64.0.0/10")

// dropInner removes the private addresses of other interfaces, such as a VPN's, which an outside client cannot reach.
func (r route) dropInner() route {
	r.own = slices.DeleteFunc(slices.Clone(r.own), func(own netip.Addr) bool {
		return (own.IsPrivate() || carrierNAT.Contains(own)) && !slices.Contains(r.servers, own)
	})
	return r
}

// listPresentDoors returns the sshd addresses that the client can connect to now, even if sshd would not start at boot.
func (t *tester) listPresentDoors(r route) ([]door, error) {
	d, err := t.daemon()
	if d == nil {
		return nil, err
	}
	return r.listDoors(d.doors)
}
