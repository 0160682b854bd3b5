package fetch

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// maxProbed limits how many bytes a probe reads from a response body or a CA file.
const maxProbed = 1 << 20

// Probe is an HTTP request that serves as a health check.
type Probe struct {
	URL      string // may include a user and password
	Header   http.Header
	Address  string // if set, the HOST or HOST:PORT to connect to instead, also after redirects
	CA       string // path of the only CA certificates to trust; "" for the system's
	Statuses []int  // accepted status codes; nil for any 2xx
	Contains string
	Timeout  time.Duration
	// Read, if not nil, receives the host and the start of the body of a successful response.
	Read func(host string, body []byte)
}

// CheckProbeURL returns an error if text is not a valid Probe.URL. The error never includes text.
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

// Probe sends the request p over new connections, and returns an error if the health check fails. The error omits the URL's
// query and the headers.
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

// readCA reads a CA file. It is not cached, because a resource may create or replace the file during the run.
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

// visit is the state of one probe as it follows redirects.
type visit struct {
	probe       Probe
	first, last *url.URL
	hasLeft     bool // a redirect went to another server, or from https to http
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
	transport.TLSHandshakeTimeout = 0 // Probe.Timeout applies instead
	transport.Proxy = v.findProxy
	transport.DialContext = v.dial
	return (&http.Client{Transport: escapingLocations{transport}, CheckRedirect: v.follow}).Do(request)
}

// setHeader sets a request's headers. The probe's own headers may contain credentials, so only the first server receives
// them.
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
	maps.Copy(request.Header, v.probe.Header)
	request.Host = request.Header.Get("Host")
}

// follow is the http.Client's CheckRedirect. Unlike a download, a probe follows redirects from https to http, as a browser
// does.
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

// judge reads a response, and returns an error if its status or body fails the probe.
func (v *visit) judge(ctx context.Context, response *http.Response) error {
	if !v.probe.accepts(response.StatusCode) {
		return v.describeStatus(response)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxProbed))
	switch encoding := response.Header.Get("Content-Encoding"); {
	case err != nil:
		return v.describeFailure(ctx, err)
	case strings.Contains(string(body), v.probe.Contains):
		if v.probe.Read != nil {
			v.probe.Read(v.last.Hostname(), body)
		}
		return nil
	case encoding != "" && !strings.EqualFold(encoding, "identity"):
		return fmt.Errorf("the answer from %s lacks the text of contains: it has Content-Encoding %.40q, which settle does not decode",
			v.describePlace(), encoding)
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
