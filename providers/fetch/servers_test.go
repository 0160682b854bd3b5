package fetch

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/download"
)

func TestURLsAreSentWithTheirEscapes(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, to, _ := r.BasicAuth(); r.URL.Path == "/moved" { // the password carries the target
			w.Header().Set("Location", to)
			w.WriteHeader(http.StatusFound)
			return
		}
		_, _ = io.WriteString(w, r.RequestURI) // the client notices
	}))
	defer server.Close()
	for written, want := range map[string]string{
		"/group%2Fapp/my app.zip": "/group%2Fapp/my%20app.zip",
		"/a%2Bb/menü.zip":         "/a%2Bb/men%C3%BC.zip",
		"/100%.zip":               "/100%25.zip",
		"/get?name=my app%2F.zip": "/get?name=my%20app%2F.zip",
		"/v1+2/[a]@b.zip":         "/v1+2/[a]@b.zip",
	} {
		for _, request := range []download.Request{{URL: server.URL + written}, {URL: server.URL + "/moved", Password: written}} {
			var got bytes.Buffer
			if _, err := (&Client{}).Get(t.Context(), request, &got); err != nil || got.String() != want {
				t.Errorf("%s: the server got %q, %v; want %q", request.URL, &got, err, want)
			}
		}
	}
}

func TestEachRequestAsksForTheStoredBytes(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Header.Get("Accept-Encoding")) // the client notices
	}))
	defer server.Close()
	moved := httptest.NewServer(http.RedirectHandler(server.URL, http.StatusFound))
	defer moved.Close()
	for _, address := range []string{server.URL, moved.URL} {
		var got bytes.Buffer
		if _, err := (&Client{}).Get(t.Context(), download.Request{URL: address}, &got); err != nil || got.String() != "identity" {
			t.Errorf("%s: the server got %q, %v", address, &got, err)
		}
	}
}

func TestAnInvalidLocationIsShownWithoutItsSecrets(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", r.Header.Get("To"))
		w.WriteHeader(http.StatusFound)
	}))
	defer server.Close()
	for _, location := range []string{"http://127.0.0.1:port/a?s=secret", "/a?s=secret#%zz", "http://u:secret@127.0.0.1:port/a"} {
		request := download.Request{URL: server.URL, Headers: []model.Pair{{Key: "To", Value: model.Value{Text: location}}}}
		_, err := (&Client{}).Get(t.Context(), request, io.Discard)
		if err == nil || !strings.Contains(err.Error(), "Location") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", location, err)
		}
	}
}

func TestDefaultPortsNameTheSameServer(t *testing.T) {
	t.Parallel()
	for pair, want := range map[[2]string]bool{
		{"http://h", "http://h:80"}: true, {"https://H:443", "https://h"}: true, {"http://h", "https://h"}: true,
		{"http://h", "http://h:8080"}: false, {"http://h", "http://h:443"}: false, {"https://h", "https://cdn.h"}: false,
	} {
		first, errFirst := url.Parse(pair[0])
		next, errNext := url.Parse(pair[1])
		if err := errors.Join(errFirst, errNext); err != nil {
			t.Fatal(err)
		}
		request := &http.Request{URL: next, Header: http.Header{"Authorization": {"x"}}}
		if err := checkRedirect(request, []*http.Request{{URL: first}}); err != nil || (request.Header.Get("Authorization") != "") != want {
			t.Errorf("%s: headers %v, %v", pair, request.Header, err)
		}
	}
}

func TestRetryAfterDelaysTheNextAttempt(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.Header().Set("Date", "Mon, 02 Jan 2006 15:00:00 GMT")
		w.Header().Set("Retry-After", r.URL.Query().Get("after"))
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	for after, tt := range map[string]struct {
		says     string
		requests int32
	}{
		"120":                           {"asks to wait 2m0s: with tries", 1},
		"Mon, 02 Jan 2006 15:03:00 GMT": {"asks to wait 3m0s: with tries", 1},
		"3600":                          {"asks to wait 1h0m0s, and settle waits at most 5m0s", 1},
		"soon":                          {"429 Too Many Requests", 2},
	} {
		requests.Store(0)
		c, request := &Client{}, download.Request{URL: server.URL + "/?after=" + after}
		if _, err := c.Get(t.Context(), request, io.Discard); err == nil || !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%s: %v", after, err)
		}
		limit := time.Minute
		if tt.requests == 1 {
			limit = 100 * time.Millisecond // the limit ends the wait
		}
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		_, err := c.Get(ctx, request, io.Discard)
		cancel()
		if requests.Load() != tt.requests {
			t.Errorf("%s: %d requests, %v", after, requests.Load(), err)
		}
	}
}

func TestAnAuthorityThatWasJustInstalledIsTrusted(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	certificate := newCertificate(t, "localhost", time.Now().Add(-time.Hour), time.Now().Add(time.Hour))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	server.StartTLS()
	defer server.Close()
	_, port, err := net.SplitHostPort(server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	moved := httptest.NewServer(http.RedirectHandler("https://localhost:"+port, http.StatusFound))
	defer moved.Close()
	bundle := filepath.Join(t.TempDir(), "bundle.pem")
	t.Setenv("SSL_CERT_FILE", bundle)

	request := download.Request{URL: moved.URL}
	_, err = (&Client{}).Get(t.Context(), request, io.Discard)
	if err == nil || !strings.HasPrefix(err.Error(), "certificate of localhost: signed by an authority") { // not of 127.0.0.1
		t.Errorf("before: %v", err)
	}
	if err := os.WriteFile(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Leaf.Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := (&Client{}).Get(t.Context(), request, io.Discard); err != nil {
		t.Errorf("after: %v", err)
	}
}
