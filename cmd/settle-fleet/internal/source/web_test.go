package source

import (
	"bytes"
	"context"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	web := Web(strings.Replace(server.URL, "//", "//me:hunter2@", 1), NewClient(ca))
	var got bytes.Buffer
	if err := web.Fetch(t.Context(), &release.Release{Name: "web"}, &got); err != nil || got.String() != "stored" {
		t.Errorf("%q, %v", &got, err)
	}
	server.Close()
	if _, err := web.Look(t.Context(), "web"); err == nil || strings.Contains(err.Error(), "me:") {
		t.Errorf("without a server: %v", err)
	}
}

// The server sends for longer than the limit, and then nothing. The clock is that of synctest.
func TestADownloadEndsOnlyWhenItStalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		go func() { // the client compares what arrives
			_, _ = far.Read(make([]byte, 4096))
			_, _ = io.WriteString(far, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")
			for range 3 {
				<-time.After(stallLimit - time.Second)
				_, _ = io.WriteString(far, "x")
			}
		}()
		client := &http.Client{Transport: &http.Transport{DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return near, nil }}}
		var got bytes.Buffer
		err := Web("https://127.0.0.1", client).Fetch(t.Context(), &release.Release{Name: "web"}, &got)
		if got.String() != "xxx" || err == nil || !strings.Contains(err.Error(), "has sent nothing for 1m") {
			t.Errorf("%q, %v", &got, err)
		}
	})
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
