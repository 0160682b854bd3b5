package source

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

func TestABundleArrivesAsItIsStored(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "hunter2" {
			w.WriteHeader(http.StatusForbidden)
		}
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write([]byte("stored")) // the client compares it
	}))
	defer server.Close()
	client, roots := NewClient(), x509.NewCertPool()
	roots.AddCert(server.Certificate())
	client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots}
	web := Web(strings.Replace(server.URL, "//", "//me:hunter2@", 1), client)
	var got bytes.Buffer
	if err := web.Fetch(t.Context(), &release.Release{Name: "web"}, &got); err != nil || got.String() != "stored" {
		t.Errorf("%q, %v", &got, err)
	}
	server.Close()
	if _, err := web.Look(t.Context(), "web"); err == nil || strings.Contains(err.Error(), "me:") {
		t.Errorf("without a server: %v", err)
	}
}

func TestRedact(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"nats://a:4222,nats://b":        "nats://a:4222,nats://b",
		"nats://token@a":                "nats://***@a",
		"me:p@ss/w,rd@a":                "***@a",
		"tls://me:one@a,tls://me:two@b": "tls://***@b",
	} {
		if got := Redact(address); got != want {
			t.Errorf("%s is shown as %s", address, got)
		}
	}
}
