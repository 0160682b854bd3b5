package source

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/providers/bounded"
)

// userPart matches the credentials in a URL or in a list of NATS addresses.
var userPart = regexp.MustCompile(`^([a-z]+://)?.*@`)

// Redact returns a URL, or a list of them, without user names, passwords and tokens.
func Redact(address string) string { return userPart.ReplaceAllString(address, "${1}***@") }

// stallLimit is how long a download may receive no data. There is no limit on its total time.
const stallLimit = time.Minute

// Web returns a release source that reads from an https URL.
func Web(address string, client *http.Client) *Files {
	base := strings.TrimSuffix(address, "/")
	return &Files{Redact(base), func(ctx context.Context, name string) (io.ReadCloser, error) {
		ctx, cancel := context.WithCancelCause(ctx)
		body := &watchedBody{cancel: cancel}
		body.stall = time.AfterFunc(stallLimit, func() { cancel(fmt.Errorf("the server has sent nothing for %v", stallLimit)) })
		var err error
		if body.from, err = get(ctx, client, base+"/"+name); err != nil {
			body.stop()
			return nil, err
		}
		return body, nil
	}}
}

// get fetches a URL and returns the response body. Its errors omit the URL, which may contain a password.
func get(ctx context.Context, client *http.Client, address string) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, errors.New("the URL is not valid: write special characters of a password as %XX")
	}
	response, err := client.Do(request)
	if failure, ok := errors.AsType[*url.Error](err); ok {
		err = failure.Err
	}
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return nil, fmt.Errorf("%w: for a private authority, set ca in fleet.yaml", err)
	}
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	_ = response.Body.Close()
	if response.StatusCode == http.StatusNotFound {
		return nil, bundle.ErrMissing
	}
	return nil, fmt.Errorf("the server answers %s", response.Status)
}

// watchedBody is a response body that cancels the download if it stalls.
type watchedBody struct {
	from   io.ReadCloser
	stall  *time.Timer
	cancel context.CancelCauseFunc
}

func (b *watchedBody) Read(p []byte) (int, error) {
	b.stall.Reset(stallLimit)
	return b.from.Read(p)
}

func (b *watchedBody) Close() error {
	defer b.stop()
	return b.from.Close()
}

func (b *watchedBody) stop() {
	b.stall.Stop()
	b.cancel(nil)
}

// transport is an http.RoundTripper that also trusts the CA file at this path. It rereads the file for each request, so
// that renewals take effect and a missing file does not stop the agent from applying.
type transport string

// RoundTrip uses a new connection for each request, because the agent polls minutes apart.
func (ca transport) RoundTrip(request *http.Request) (*http.Response, error) {
	roots, err := ca.roots()
	if err != nil {
		return nil, err
	}
	return (&http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		TLSClientConfig:       &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		TLSHandshakeTimeout:   5 * time.Second,
		ResponseHeaderTimeout: 5 * time.Second,
		DisableKeepAlives:     true,
		DisableCompression:    true, // a server may label a bundle as gzip, but the digest covers the compressed bytes
	}).RoundTrip(request)
}

// roots returns the system CAs plus the CA file, or nil (the default CAs) if there is no file.
func (ca transport) roots() (roots *x509.CertPool, err error) {
	if ca == "" {
		return roots, nil
	}
	text, err := bounded.ReadFile(string(ca), bounded.Text)
	if err != nil {
		return nil, fmt.Errorf("read ca: %w", err)
	}
	if roots, err = x509.SystemCertPool(); err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("read ca %s: it has no certificate in PEM format", ca)
	}
	return roots, nil
}

// NewClient returns a client that times out on an unresponsive server and follows only https redirects. ca is a file of
// additional trusted CAs, or "".
func NewClient(ca string) *http.Client {
	return &http.Client{
		Transport: transport(ca),
		CheckRedirect: func(request *http.Request, via []*http.Request) error {
			if request.URL.Scheme != "https" || len(via) > 3 {
				return errors.New("a redirect leaves https, or there are more than three")
			}
			return nil
		},
	}
}
