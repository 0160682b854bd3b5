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

// Flags of a route, and of an IPv6 address that is temporary, in conflict, deprecated or tentative.
const (
	routeIsUp      = 0x1
	routeRejects   = 0x200
	addressIsUnfit = 0x01 | 0x08 | 0x20 | 0x40
)

// readText returns the beginning of a file without the space around it, "" when it cannot be read.
// The routing table of a router has hundreds of megabytes.
func readText(root fs.FS, name string) string {
	const limit = 1 << 20
	f, err := root.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()                // only read
	data, _ := io.ReadAll(io.LimitReader(f, limit)) // the part that could be read is enough
	return strings.TrimSpace(string(data))
}

// route is a default route.
type route struct {
	device        string
	gateway       netip.Addr
	flags, metric uint64
}

// bestRoute returns the usable route with the lowest metric, the zero value for none.
func bestRoute(routes []route) (best route) {
	for _, r := range routes {
		if r.flags&routeIsUp != 0 && r.flags&routeRejects == 0 && (best.device == "" || r.metric < best.metric) {
			best = r
		}
	}
	return best
}

func parseNumber(text string, base int) uint64 {
	n, _ := strconv.ParseUint(text, base, 32) // the kernel has written it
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

// defaultIPv6 returns a lasting address of the device of the default route, a public one before a
// private one. It returns "" without one.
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
			data, _ := hex.DecodeString(f[0]) // the kernel has written it
			if a, ok := netip.AddrFromSlice(data); ok && a.IsGlobalUnicast() {
				addresses = append(addresses, a)
			}
		}
	}
	if len(addresses) == 0 {
		return ""
	}
	return slices.MinFunc(addresses, netip.Addr.Compare).String() // 2000::/3 is below fc00::/7, and the file has no fixed order
}
