// Package fetch downloads files over http and https, and copies local ones. It
// follows a bounded number of redirects, sends credentials to the first host
// only, and ends a transfer that stalls.
package fetch

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/settle-cm/settle/model/download"
)

const (
	maxRedirects  = 10
	connectLimit  = 30 * time.Second
	progressEvery = 5 * time.Second
	maxHeader     = 1 << 20 // bytes of response headers
	blockSize     = 256 << 10
)

// Client downloads files. The zero value is ready for use.
type Client struct {
	// StallAfter ends a transfer in which no byte arrives for so long; 0: a minute.
	StallAfter time.Duration
	// Transport carries the requests; nil: one with the proxies of the environment.
	Transport http.RoundTripper
	// ProgressEvery is the time between two calls of Progress; 0: five seconds.
	ProgressEvery time.Duration
	// Open opens the file of a file URL; nil: os.Open.
	Open func(path string) (fs.File, error)

	pauses pauses
}

// Functions returns the functions of a client as a resource type receives them.
func (c *Client) Functions() download.Functions {
	return download.Functions{Check: Check, Get: c.Get}
}

// Get writes the content at a URL to w. See download.Functions.
func (c *Client) Get(ctx context.Context, r download.Request, w io.Writer) (download.Checksum, error) {
	u, err := parse(r.URL)
	if err != nil {
		return download.Checksum{}, err
	}
	if err := c.pauses.wait(ctx, u.String()); err != nil {
		return download.Checksum{}, err
	}
	stall := newStall(ctx, c.StallAfter)
	defer stall.stop()
	body, length, err := c.open(stall.ctx, u, r)
	if err != nil {
		return download.Checksum{}, stall.cause(err)
	}
	defer body.Close()
	h := r.Checksum.New()
	n, err := c.copy(io.MultiWriter(keepHoles(w, body), h), &stallReader{body, stall}, length, r.Progress)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), err == nil && length >= 0 && n != length:
		of := ""
		if length >= 0 {
			of = fmt.Sprintf(" of %d", length)
		}
		return download.Checksum{}, fmt.Errorf("the connection ended after %d%s bytes: %s", n, of, show(u))
	case err != nil:
		return download.Checksum{}, stall.cause(describe(err, u))
	}
	is := r.Checksum.Of(h)
	return is, r.Checksum.Verify(is)
}

// open starts a transfer and returns the content and its announced length.
func (c *Client) open(ctx context.Context, u *url.URL, r download.Request) (io.ReadCloser, int64, error) {
	if u.Scheme == schemeFile {
		return c.openLocal(u.Path)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, 0, describe(err, u)
	}
	request.Header.Set("User-Agent", "settle")
	request.Header.Set("Accept-Encoding", "identity") // without the header, a server may compress (RFC 9110, 12.5.3)
	for _, h := range r.Headers {
		if http.CanonicalHeaderKey(h.Key) == "Host" {
			request.Host = h.Value.Text
			continue
		}
		request.Header.Set(h.Key, h.Value.Text)
	}
	if r.Username != "" || r.Password != "" {
		request.SetBasicAuth(r.Username, r.Password)
	}
	response, err := c.send(request)
	if err != nil {
		return nil, 0, describe(err, u)
	}
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusNonAuthoritativeInfo { // the 200 of some proxies
		_ = response.Body.Close() // its text is for browsers
		return nil, 0, c.pauses.note(u.String(), response, statusError(response, u))
	}
	return response.Body, response.ContentLength, nil
}

// send sends a request and follows its redirects.
func (c *Client) send(request *http.Request) (*http.Response, error) {
	over := func(transport http.RoundTripper) (*http.Response, error) {
		return (&http.Client{Transport: escapingLocations{transport}, CheckRedirect: checkRedirect}).Do(request)
	}
	if c.Transport != nil {
		return over(c.Transport)
	}
	response, err := over(newTransport())
	if !lacksAuthority(err) {
		return response, err
	}
	transport := newTransport()
	transport.TLSClientConfig = &tls.Config{RootCAs: readAuthorities()}
	return over(transport)
}

// newTransport returns a transport that passes contents as they are stored: a
// content that is decompressed on the way would have another checksum.
func newTransport() *http.Transport {
	return &http.Transport{
		Proxy: http.ProxyFromEnvironment, OnProxyConnectResponse: checkConnect,
		DialContext: (&net.Dialer{Timeout: connectLimit}).DialContext, TLSHandshakeTimeout: connectLimit,
		DisableCompression: true, ForceAttemptHTTP2: true, MaxResponseHeaderBytes: maxHeader,
		ReadBufferSize: blockSize, DisableKeepAlives: true, // the transport is for one transfer
	}
}

// openLocal opens the file of a file URL. It goes through the same checks as a download,
// so that a manifest can be tried with local files.
func (c *Client) openLocal(path string) (io.ReadCloser, int64, error) {
	info, err := os.Stat(path) // before opening: a pipe would block
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is no regular file", path)
	}
	if err != nil {
		return nil, 0, err
	}
	if c.Open != nil {
		f, err := c.Open(path)
		return f, info.Size(), err
	}
	f, err := os.Open(path)
	return f, info.Size(), err
}

// copy copies the content and reports the progress. io.Copy would let the kernel copy,
// but the content has to be hashed on its way.
func (c *Client) copy(w io.Writer, r io.Reader, length int64, progress func(done, length int64)) (int64, error) {
	every := c.ProgressEvery
	if every == 0 {
		every = progressEvery
	}
	var done int64
	last := time.Now()
	for block := make([]byte, blockSize); ; {
		n, err := r.Read(block)
		if n > 0 {
			if _, err := w.Write(block[:n]); err != nil {
				return done, err
			}
			done += int64(n)
		}
		if progress != nil && time.Since(last) >= every {
			progress(done, length)
			last = time.Now()
		}
		if errors.Is(err, io.EOF) {
			return done, nil
		}
		if err != nil {
			return done, err
		}
	}
}

// stall cancels a transfer when no byte arrives for some time. A limit for the whole
// transfer would also end slow ones that make progress. Users set that limit with timeout.
type stall struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	after  time.Duration
}

func newStall(ctx context.Context, after time.Duration) *stall {
	if after == 0 {
		after = time.Minute
	}
	s := &stall{after: after}
	s.ctx, s.cancel = context.WithCancelCause(ctx)
	err := fmt.Errorf("stalled: no byte for %s", after)
	s.timer = time.AfterFunc(after, func() { s.cancel(err) })
	return s
}

func (s *stall) stop() {
	s.timer.Stop()
	s.cancel(nil)
}

// cause returns the reason why the transfer was ended, else err itself.
func (s *stall) cause(err error) error {
	if cause := context.Cause(s.ctx); cause != nil {
		return cause
	}
	return err
}

// stallReader gives each read its time. It is also the only place where the copy of a
// local file notices an interrupt.
type stallReader struct {
	r io.Reader
	s *stall
}

func (r *stallReader) Read(p []byte) (int, error) {
	r.s.timer.Reset(r.s.after)
	n, err := r.r.Read(p)
	if cause := context.Cause(r.s.ctx); cause != nil {
		return n, cause // a local file does not know the context
	}
	return n, err
}
