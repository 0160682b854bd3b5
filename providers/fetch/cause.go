package fetch

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// statusError describes a response without a content. The request of the response is the
// one after the last redirect.
func statusError(r *http.Response, u *url.URL) error {
	text := fmt.Sprintf("%d %s: %s", r.StatusCode, http.StatusText(r.StatusCode), show(u))
	// A proxy answers in the place of an http server, so both may have sent the status.
	if proxy, err := http.ProxyFromEnvironment(r.Request); err == nil && proxy != nil && r.Request.URL.Scheme == "http" {
		text += " (through the proxy " + proxy.Host + ")"
	}
	switch {
	case r.StatusCode == http.StatusProxyAuthRequired:
		text += "; put the proxy's user and password into http_proxy"
	case r.StatusCode != http.StatusUnauthorized:
	case !isSameServer(r.Request.URL, u):
		text += "; it leads to " + r.Request.URL.Host + ", which gets no credentials"
	case strings.HasPrefix(r.Request.Header.Get("Authorization"), "Basic "):
		text += "; the server refused the user or the password"
	case r.Request.Header.Get("Authorization") != "":
		text += "; the server refused the header Authorization"
	default:
		text += "; set username and password, or headers"
	}
	return errors.New(text)
}

// checkConnect returns an error when a proxy refuses to connect to an https server. The
// error of net/http is the text of the status alone.
func checkConnect(_ context.Context, proxy *url.URL, request *http.Request, r *http.Response) error {
	if r.StatusCode == http.StatusOK {
		return nil
	}
	text := fmt.Sprintf("the proxy %s refuses to connect to %s: %s", proxy.Host, request.URL.Opaque, r.Status)
	if r.StatusCode == http.StatusProxyAuthRequired {
		text += "; put the proxy's user and password into https_proxy"
	}
	return errors.New(text)
}

// describe returns an error of a transfer in plain words and without the URL's
// query. The text of url.Error has the whole URL, with any token in it.
func describe(err error, u *url.URL) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
		if last, err := url.Parse(wrapped.URL); err == nil && last.Host != "" {
			u = last // the target of a redirect
		}
	}
	var connection *net.OpError
	if errors.As(err, &connection) && connection.Op == "proxyconnect" {
		return fmt.Errorf("connect to the proxy of %s_proxy: %w", u.Scheme, connection.Err)
	}
	if text := describeCertificate(err, u.Hostname()); text != "" {
		return errors.New(text)
	}
	var record tls.RecordHeaderError
	if errors.As(err, &record) || errors.Is(err, http.ErrSchemeMismatch) {
		return fmt.Errorf("%s does not speak TLS on this port: write http:// if that is meant", u.Host)
	}
	return err
}

// describeCertificate describes why a certificate was refused, "" for another error.
func describeCertificate(err error, host string) string {
	var unknown x509.UnknownAuthorityError
	var invalid x509.CertificateInvalidError
	var name x509.HostnameError
	var verification *tls.CertificateVerificationError
	switch {
	case errors.As(err, &name):
		names := strings.Join(name.Certificate.DNSNames, ", ")
		if names == "" {
			names = name.Certificate.Subject.CommonName
		}
		return fmt.Sprintf("certificate of %s: it is for %s", name.Host, names)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		if time.Now().Before(invalid.Cert.NotBefore) {
			return fmt.Sprintf("certificate of %s: not valid before %s; look at the clock of this machine", host, invalid.Cert.NotBefore.Format(time.DateOnly))
		}
		return fmt.Sprintf("certificate of %s: expired on %s", host, invalid.Cert.NotAfter.Format(time.DateOnly))
	case errors.As(err, &unknown):
		return fmt.Sprintf("certificate of %s: signed by an authority that this machine does not trust; install the authority's certificate", host)
	case errors.As(err, &verification):
		return fmt.Sprintf("certificate of %s: %s", host, verification.Err)
	}
	return ""
}
