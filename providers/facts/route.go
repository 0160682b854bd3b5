package facts

import (
	"encoding/binary"
	"encoding/hex"
	"io"
	"io/fs"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/shirou/gopsutil/v4/net"
)

// Route flags, and the mask for an IPv6 address that is temporary, duplicate, deprecated or tentative.
const (
	routeIsUp      = 0x1
	routeRejects   = 0x200
	addressIsUnfit = 0x01 | 0x08 | 0x20 | 0x40
)

// readText returns up to 1 MiB of a file with surrounding whitespace trimmed, or "" if it cannot be read. The limit matters
// because a router's routing table can be hundreds of megabytes.
func readText(root fs.FS, name string) string {
	const limit = 1 << 20
	f, err := root.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()                // opened read-only
	data, _ := io.ReadAll(io.LimitReader(f, limit)) // a partial read is good enough
	return strings.TrimSpace(string(data))
}

// route is a default route.
type route struct {
	device        string
	gateway       netip.Addr
	flags, metric uint64
}

// bestRoute returns the usable route with the lowest metric, or the zero value.
func bestRoute(routes []route) (best route) {
	for _, r := range routes {
		if r.flags&routeIsUp != 0 && r.flags&routeRejects == 0 && (best.device == "" || r.metric < best.metric) {
			best = r
		}
	}
	return best
}

func parseNumber(text string, base int) uint64 {
	n, _ := strconv.ParseUint(text, base, 32) // kernel output is well-formed
	return n
}

// defaultIPv4 returns this machine's address on its default route, "" without one.
func defaultIPv4(root fs.FS, interfaces net.InterfaceStatList) string {
	var routes []route
	for line := range strings.Lines(readText(root, "proc/net/route")) {
		if f := strings.Fields(line); len(f) > 7 && f[1] == "00000000" && f[7] == "00000000" {
			gateway := binary.NativeEndian.AppendUint32(nil, uint32(parseNumber(f[2], 16)))
			routes = append(routes, route{f[0], netip.AddrFrom4([4]byte(gateway)), parseNumber(f[3], 16), parseNumber(f[6], 10)})
		}
	}
	best, first := bestRoute(routes), ""
	at := slices.IndexFunc(interfaces, func(i net.InterfaceStat) bool { return i.Name == best.device })
	if at < 0 {
		return ""
	}
	for _, a := range interfaces[at].Addrs {
		switch prefix, err := netip.ParsePrefix(a.Addr); {
		case err != nil || !prefix.Addr().Is4():
		case prefix.Contains(best.gateway):
			return prefix.Addr().String()
		case first == "" && prefix.Addr().IsGlobalUnicast():
			first = prefix.Addr().String()
		}
	}
	return first
}

// defaultIPv6 returns a stable IPv6 address of the default route's interface, or "". It prefers a public address to a
// private one.
func defaultIPv6(root fs.FS) string {
	var routes []route
	for line := range strings.Lines(readText(root, "proc/net/ipv6_route")) {
		if f := strings.Fields(line); len(f) > 9 && f[1] == "00" {
			routes = append(routes, route{device: f[9], flags: parseNumber(f[8], 16), metric: parseNumber(f[5], 16)})
		}
	}
	device := bestRoute(routes).device
	var addresses []netip.Addr
	for line := range strings.Lines(readText(root, "proc/net/if_inet6")) {
		if f := strings.Fields(line); len(f) > 5 && f[5] == device && parseNumber(f[4], 16)&addressIsUnfit == 0 {
			data, _ := hex.DecodeString(f[0]) // kernel output is well-formed
			if a, ok := netip.AddrFromSlice(data); ok && a.IsGlobalUnicast() {
				addresses = append(addresses, a)
			}
		}
	}
	if len(addresses) == 0 {
		return ""
	}
	return slices.MinFunc(addresses, netip.Addr.Compare).String() // public 2000::/3 sorts before private fc00::/7; file order varies
}
