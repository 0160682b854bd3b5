package fetch

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// CheckAddress returns an error if text is not a valid Probe.Address.
func CheckAddress(text string) error {
	host, port := splitAddress(text)
	_, err := netip.ParseAddr(host)
	isHost := err == nil || hostName().MatchString(host)
	if !isHost || (port != "" && !isPort(port)) {
		return model.NewAdvice("want an IP address or a name, with or without a port",
			"write 127.0.0.1 or 127.0.0.1:8443, without a scheme or a path")
	}
	return nil
}

// hostName matches a host name. It requires a letter, because a bare number is probably a port.
var hostName = model.Pattern(`^[\w.-]*[A-Za-z][\w.-]*$`)

func isPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return err == nil && port > 0
}

// splitAddress returns the host and the port, which may be "". An IPv6 address without a port needs no brackets.
func splitAddress(address string) (host, port string) {
	if host, port, err := net.SplitHostPort(address); err == nil {
		return host, port
	}
	return strings.TrimSuffix(strings.TrimPrefix(address, "["), "]"), ""
}

func (v *visit) dial(ctx context.Context, network, target string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, v.route(target))
}

// route returns the address to dial for target, a HOST:PORT. The port in Probe.Address replaces only the first URL's port,
// so that a redirect to https does not reach the http port.
func (v *visit) route(target string) string {
	name, port := splitAddress(target)
	switch {
	case v.probe.Address == "" && v.isNamedInHeader(name):
		return net.JoinHostPort(v.first.Hostname(), port)
	case v.probe.Address == "":
		return target
	}
	host, otherPort := splitAddress(v.probe.Address)
	if port == portOf(v.first) {
		port = cmp.Or(otherPort, port)
	}
	return net.JoinHostPort(host, port)
}

// isNamedInHeader reports whether name matches the probe's Host header. A redirect to that name goes to the first server
// again, because DNS may point to another machine.
func (v *visit) isNamedInHeader(name string) bool {
	host, _ := splitAddress(v.probe.Header.Get("Host"))
	return host != "" && strings.EqualFold(host, name)
}

func portOf(u *url.URL) string {
	if u.Scheme == "https" {
		return cmp.Or(u.Port(), "443")
	}
	return cmp.Or(u.Port(), "80")
}

// findProxy returns the proxy configured in the environment, or nil if Probe.Address is set or the host is local.
func (v *visit) findProxy(request *http.Request) (*url.URL, error) {
	if v.probe.Address != "" {
		return nil, nil
	}
	if v.isNamedInHeader(request.URL.Hostname()) { // use the same proxy as for the first request
		request = request.Clone(request.Context())
		request.URL.Host = v.first.Host
	}
	proxy, err := http.ProxyFromEnvironment(request)
	if proxy == nil || isLoopback(request.Context(), request.URL.Hostname()) {
		return nil, err
	}
	return proxy, nil
}

// isLoopback reports whether host resolves to a loopback or unspecified address, including through /etc/hosts.
func isLoopback(ctx context.Context, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // behind a proxy, DNS may be unreachable
	defer cancel()
	addresses, _ := net.DefaultResolver.LookupIP(ctx, "ip", host) // the name may resolve only on the proxy
	return slices.ContainsFunc(addresses, func(ip net.IP) bool { return ip.IsLoopback() || ip.IsUnspecified() })
}
