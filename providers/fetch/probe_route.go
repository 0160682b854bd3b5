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

// CheckAddress returns an error when a text is no Probe.Address.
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

// hostName matches a name. A number alone is a port that has lost its host.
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

// route returns where a connection to HOST:PORT goes. The port of the address stands for that of the first URL,
// so a redirect from http to https does not arrive at the port for http.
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

// isNamedInHeader reports whether the header Host says that the server of the first URL has a name. A redirect to that
// name stays with that server: DNS may lead to another machine, which would answer for this one.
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

// findProxy returns the proxy of the environment, unless the request is meant for this machine or for the address.
func (v *visit) findProxy(request *http.Request) (*url.URL, error) {
	if v.probe.Address != "" {
		return nil, nil
	}
	if v.isNamedInHeader(request.URL.Hostname()) { // it takes the way of the first request
		request = request.Clone(request.Context())
		request.URL.Host = v.first.Host
	}
	proxy, err := http.ProxyFromEnvironment(request)
	if proxy == nil || isLoopback(request.Context(), request.URL.Hostname()) {
		return nil, err
	}
	return proxy, nil
}

// isLoopback reports whether a host is this machine, also by a line in /etc/hosts.
func isLoopback(ctx context.Context, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // behind a proxy, no name server may answer
	defer cancel()
	addresses, _ := net.DefaultResolver.LookupIP(ctx, "ip", host) // the proxy may know a name that is unknown here
	return slices.ContainsFunc(addresses, func(ip net.IP) bool { return ip.IsLoopback() || ip.IsUnspecified() })
}
