package probe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// route is the host's route to a client. The test assumes that the client's packets arrive the same way.
type route struct {
	client  netip.Addr
	device  string
	servers []netip.Addr // the interface's addresses, the route's source address first
	own     []netip.Addr // all addresses of the machine
	// neighbour is the next hop if it needs ICMPv6 neighbour discovery, which a firewall can block.
	neighbour netip.Addr
}

// maxServers limits how many addresses of an interface are tried.
const maxServers = 8

const errNoRoute = refusal("the machine has no route to this address")

func findRoute(ctx context.Context, client netip.Addr) (route, error) {
	out, err := run(ctx, "", "ip", "-json", "route", "get", client.String())
	if failed, ok := errors.AsType[failure](err); ok && strings.Contains(failed.said, "RTNETLINK answers") {
		return route{}, errNoRoute
	}
	if err != nil {
		return route{}, err
	}
	var found []struct {
		Dev     string     `json:"dev"`
		Prefsrc netip.Addr `json:"prefsrc"`
		Gateway netip.Addr `json:"gateway"`
	}
	if json.Unmarshal([]byte(out), &found) != nil || len(found) == 0 || !found[0].Prefsrc.IsValid() {
		return route{}, fmt.Errorf("ip names no source for the route: %s", model.FirstLine(out))
	}
	r := route{client: client, device: found[0].Dev, servers: []netip.Addr{found[0].Prefsrc}, own: listAddresses(net.InterfaceAddrs)}
	return r.addDevice(cmp.Or(found[0].Gateway, client))
}

// addDevice fills in the interface's other addresses and the IPv6 next hop.
func (r route) addDevice(nextHop netip.Addr) (route, error) {
	device, err := net.InterfaceByName(r.device)
	if err != nil {
		return route{}, err
	}
	if r.client.Is6() && device.Flags&net.FlagBroadcast != 0 {
		r.neighbour = nextHop
	}
	for _, address := range listAddresses(device.Addrs) {
		if address.Is4() == r.client.Is4() && address.IsGlobalUnicast() && address != r.servers[0] {
			r.servers = append(r.servers, address)
		}
	}
	r.servers = r.servers[:min(len(r.servers), maxServers)]
	return r, nil
}

func listAddresses(read func() ([]net.Addr, error)) (addresses []netip.Addr) {
	list, _ := read() // on error, only the route's source address is used
	for _, a := range list {
		if network, err := netip.ParsePrefix(a.String()); err == nil {
			addresses = append(addresses, network.Addr())
		}
	}
	return addresses
}

// listDoors returns the sshd addresses that the client can connect to, with wildcards expanded to the host's addresses.
func (r route) listDoors(all []door) (doors []door, _ error) {
	var names []string
	for _, d := range all {
		names = append(names, d.at.String())
		for _, server := range r.listServers(d.at.Addr()) {
			doors = addDoor(doors, door{netip.AddrPortFrom(server, d.at.Port()), d.options})
		}
	}
	if len(doors) == 0 {
		return nil, refusal("sshd listens only on " + strings.Join(names, ", ") + ", which this address cannot reach")
	}
	return doors, nil
}

// listServers returns the addresses at which the client can reach a listening socket.
func (r route) listServers(listening netip.Addr) []netip.Addr {
	switch {
	case listening.Is4() != r.client.Is4():
		return nil
	case listening.IsUnspecified():
		return r.servers
	case listening.IsLoopback() && r.client.IsLoopback():
		return []netip.Addr{listening}
	case listening.IsGlobalUnicast() && slices.Contains(r.own, listening):
		return []netip.Addr{listening}
	}
	return nil
}
