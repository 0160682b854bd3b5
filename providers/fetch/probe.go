package fetch

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// maxProbed is how many bytes a probe reads of an answer, and of its file of authorities.
const maxProbed = 1 << 20

// Probe is one request that tells whether a site works.
type Probe struct {
	URL      string // may have a user and a password
	Header   http.Header
	Address  string // HOST or HOST:PORT that gets all connections; "" for the hosts of the URLs
	CA       string // path of the only certificates to trust; "" for those of the machine
	Statuses []int  // that pass; nil for any 2xx
	Contains string
	Timeout  time.Duration
	// Read gets the start of an answer that passes, and the host that has given it. It may be nil.
	Read func(host string, body []byte)
}

// CheckProbeURL returns an error when a text is no URL that a probe accepts. The error never holds the text.
func CheckProbeURL(text string) error {
	_, err := parseProbeURL(text)
	return err
}

func parseProbeURL(text string) (*url.URL, error) {
	scheme, _, _ := strings.Cut(strings.ToLower(text), "://")
	if scheme != "http" && scheme != "https" {
		return nil, model.NewAdvice("it is no URL of a web server", "begin it with http:// or https://")
	}
	u, err := url.Parse(escape(text))
	switch {
	case err != nil:
		return nil, model.NewAdvice("it is no URL", "write "+scheme+"://HOST/PATH")
	case u.Hostname() == "":
		return nil, model.NewAdvice("the host is missing", "write "+scheme+"://HOST/PATH")
	case u.Port() != "" && !isPort(u.Port()):
		return nil, model.NewAdvice("the port is out of range", "write a port from 1 to 65535")
	}
	return u, nil
}

// Probe sends a probe over new connections, and returns why it fails. The error has no query and no header.
func (c *Client) Probe(ctx context.Context, p Probe) error {
	u, err := parseProbeURL(p.URL)
	if err != nil {
		return err
	}
	var roots *x509.CertPool
	if p.CA != "" {
		if roots, err = c.readCA(p.CA); err != nil {
			return fmt.Errorf("read ca %s: %w", p.CA, model.WithoutPath(err))
		}
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	v := &visit{probe: p, first: u}
	response, err := v.send(ctx, roots)
	if roots == nil && lacksAuthority(err) {
		response, err = v.send(ctx, readAuthorities())
	}
	if err != nil {
		return v.describeFailure(ctx, err)
	}
	defer response.Body.Close()
	return v.judge(ctx, response)
}

// readCA reads the file for each probe, because a resource of the run may create or replace it.
func (c *Client) readCA(path string) (*x509.CertPool, error) {
	f, _, err := c.openLocal(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxProbed))
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, errNoCertificate
	}
	return pool, nil
}

// visit is a probe on its way through the redirects.
type visit struct {
	probe       Probe
	first, last *url.URL
	hasLeft     bool // a redirect has led to another server, or from https to http
}

func (v *visit) send(ctx context.Context, roots *x509.CertPool) (*http.Response, error) {
	target := *v.first
	target.User = nil
	v.last = &target
	v.hasLeft = false
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return nil, err
	}
	v.setHeader(request)
	transport := newTransport()
	transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	transport.TLSHandshakeTimeout = 0 // the probe has a limit of its own
	transport.Proxy = v.findProxy
	transport.DialContext = v.dial
	return (&http.Client{Transport: escapingLocations{transport}, CheckRedirect: v.follow}).Do(request)
}

// setHeader gives a request its headers. Those of the probe may hold credentials, and stay with the first server.
func (v *visit) setHeader(request *http.Request) {
	request.Header = http.Header{"User-Agent": {"settle"}, "Accept": {"*/*"}}
	request.Host = ""
	if v.hasLeft {
		return
	}
	if user := v.first.User; user != nil {
		password, _ := user.Password()
		request.SetBasicAuth(user.Username(), password)
	}
	for name, values := range v.probe.Header {
		request.Header[name] = values
	}
	request.Host = request.Header.Get("Host")
}

// follow decides about a redirect. Unlike a download it goes from https to http, as the browser of a visitor does.
func (v *visit) follow(next *http.Request, before []*http.Request) error {
	switch {
	case slices.Contains(v.probe.Statuses, next.Response.StatusCode):
		return http.ErrUseLastResponse
	case len(before) > maxRedirects:
		return errRedirects
	}
	losesTLS := v.last.Scheme == "https" && next.URL.Scheme != "https"
	v.hasLeft = v.hasLeft || losesTLS || !isSameServer(next.URL, v.first)
	v.last = next.URL
	v.setHeader(next)
	return nil
}

// judge reads an answer, and returns why it does not pass.
func (v *visit) judge(ctx context.Context, response *http.Response) error {
	if !v.probe.accepts(response.StatusCode) {
		return v.describeStatus(response)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxProbed))
	switch {
	case err != nil:
		return v.describeFailure(ctx, err)
	case strings.Contains(string(body), v.probe.Contains):
		if v.probe.Read != nil {
			v.probe.Read(v.last.Hostname(), body)
		}
		return nil
	case len(body) == maxProbed:
		return fmt.Errorf("the first MiB of the answer from %s lacks the text of contains", v.describePlace())
	}
	return fmt.Errorf("the answer from %s lacks the text of contains", v.describePlace())
}

func (p *Probe) accepts(status int) bool {
	if len(p.Statuses) == 0 {
		return status/100 == 2
	}
	return slices.Contains(p.Statuses, status)
}
