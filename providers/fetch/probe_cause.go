package fetch

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
)

// maxListedStatuses is the most expected status codes that an error lists. A longer list is omitted, because it would
// obscure the actual status.
const maxListedStatuses = 4

var errNoCertificate = errors.New("it holds no certificate in PEM format")

// describePlace formats the last requested URL for an error, with any address override and redirect.
func (v *visit) describePlace() string {
	place := show(v.last)
	if v.probe.Address != "" {
		place += " at " + v.route(net.JoinHostPort(v.last.Hostname(), portOf(v.last)))
	}
	if show(v.last) != show(v.first) {
		place += " (redirected from " + show(v.first) + ")"
	}
	return place
}

func (v *visit) describeStatus(response *http.Response) error {
	text := fmt.Sprintf("status %d from %s", response.StatusCode, v.describePlace())
	if proxy, _ := v.findProxy(response.Request); proxy != nil { // the status may come from the proxy, if the server is down
		text += " through the proxy " + proxy.Host
	}
	var expected []string
	for _, status := range v.probe.Statuses {
		expected = append(expected, strconv.Itoa(status))
	}
	if len(expected) > 0 && len(expected) <= maxListedStatuses {
		text += ", expected " + strings.Join(expected, " or ")
	}
	hasCredentials := v.first.User != nil || len(v.probe.Header) > 0
	if response.StatusCode == http.StatusUnauthorized && v.hasLeft && hasCredentials {
		text += "; headers and credentials do not follow that redirect"
	}
	return errors.New(text)
}

// describeFailure returns the error for a probe that got no complete response.
func (v *visit) describeFailure(ctx context.Context, err error) error {
	cause := v.describeCause(err)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		cause = "timed out after " + v.probe.Timeout.String()
	}
	if v.first.RawQuery != "" { // hide the query, since the error may quote a server that echoed the request
		cause = strings.ReplaceAll(cause, "?"+v.first.RawQuery, "")
	}
	return errors.New(v.describePlace() + ": " + cause)
}

func (v *visit) describeCause(err error) string {
	if connection, ok := errors.AsType[*net.OpError](err); ok && connection.Op == "proxyconnect" {
		return describe(err, v.last).Error()
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return v.describeLookup(lookup)
	}
	if mismatch, ok := errors.AsType[x509.HostnameError](err); ok {
		return describeMismatch(mismatch)
	}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET):
		return "the server closed the connection before its answer was complete"
	case lacksAuthority(err) && v.probe.CA != "":
		return "the certificate is not signed by one in " + v.probe.CA
	case lacksAuthority(err):
		return "this machine does not trust the certificate; write ca: with the file of the certificate or of its authority"
	}
	if wrapped, ok := errors.AsType[*url.Error](err); ok { // drop its URL, which may be the target of a redirect that was not followed
		err = wrapped.Err
	}
	return describe(err, v.last).Error()
}

func (v *visit) describeLookup(err *net.DNSError) string {
	text := "cannot resolve " + err.Name + ": " + err.Err
	if v.probe.Address == "" {
		text += "; to ask this machine for that name, write address: 127.0.0.1"
	}
	return text
}

// describeMismatch describes a certificate that does not match the URL's host.
func describeMismatch(err x509.HostnameError) string {
	names := append([]string(nil), err.Certificate.DNSNames...)
	for _, ip := range err.Certificate.IPAddresses {
		names = append(names, ip.String())
	}
	if len(names) == 0 {
		return "the certificate names no host; create it with a subjectAltName"
	}
	return "the certificate is for " + strings.Join(names, ", ") +
		"; write one of these names in url, and address: 127.0.0.1 to ask this machine"
}
