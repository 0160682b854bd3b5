//go:build unix

package fetch

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/settle-cm/settle/model/download"
	"github.com/settle-cm/settle/testdata/loopback"
)

const throughProxy = "SETTLE_FETCH_TEST_USES_A_PROXY"

// proxy is a proxy that leads to one server, whatever the name of the asked one is.
type proxy struct {
	*httptest.Server
	target string // address of the https server
	mu     sync.Mutex
	asked  []string
}

func newProxy(t *testing.T, target string) *proxy {
	p := &proxy{target: target}
	p.Server = httptest.NewServer(p)
	t.Cleanup(p.Close)
	return p
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.asked = append(p.asked, r.Method+" "+strings.TrimPrefix(r.URL.String(), "//"))
	p.mu.Unlock()
	user := r.Header.Get("Proxy-Authorization")
	switch {
	case strings.Contains(r.URL.Host, "members") && user == "":
		w.WriteHeader(http.StatusProxyAuthRequired)
	case strings.Contains(r.URL.Host, "blocked"):
		w.WriteHeader(http.StatusForbidden)
	case r.Method == http.MethodConnect:
		p.connect(w)
	default:
		_, _ = io.WriteString(w, "from the proxy") // the client notices
	}
}

// connect passes the bytes between the client and the server.
func (p *proxy) connect(w http.ResponseWriter) {
	server, err := net.Dial("tcp", p.target)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer server.Close()
	client, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer client.Close()
	// Answered before the takeover, the client could already send, and net/http would read its first byte.
	if _, err := io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n"); err != nil {
		return
	}
	go func() { _, _ = io.Copy(server, client) }() // ends with the connections
	_, _ = io.Copy(client, server)
}

// The proxies of the environment are read once in a process, so each case has its own.
func TestProxiesOfTheEnvironment(t *testing.T) {
	if url := os.Getenv(throughProxy); url != "" {
		var content bytes.Buffer
		_, err := (&Client{}).Get(t.Context(), download.Request{URL: url}, &content)
		fmt.Printf("got %q, %v\n", content.String(), err)
		return
	}
	t.Parallel()
	now := time.Now()
	certificate := newCertificate(t, "releases.test", now.AddDate(0, 0, -1), now.AddDate(0, 0, 1))
	authority := filepath.Join(t.TempDir(), "authority.pem")
	block := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]})
	if err := os.WriteFile(authority, block, 0o600); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "from the server") // the client notices
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	server.StartTLS()
	t.Cleanup(server.Close)
	closed := fmt.Sprint("127.0.0.1:", loopback.Port(t))
	for name, tt := range map[string]struct {
		url, environment string // ADDRESS stands for the address of the proxy
		asked, want      string
	}{
		"http":               {"http://releases.test/x", "http_proxy=http://ADDRESS", "GET http://releases.test/x", `got "from the proxy", <nil>`},
		"https":              {"https://releases.test/x", "https_proxy=http://ADDRESS", "CONNECT releases.test:443", `got "from the server", <nil>`},
		"upper case":         {"https://releases.test/x", "HTTPS_PROXY=http://ADDRESS", "CONNECT releases.test:443", `got "from the server", <nil>`},
		"excepted host":      {"http://releases.invalid/x", "http_proxy=http://ADDRESS no_proxy=other,.invalid", "", "releases.invalid"},
		"http is refused":    {"http://blocked.test/x?token=hidden", "http_proxy=http://ADDRESS", "GET http://blocked.test/x?token=hidden", "403 Forbidden: http://blocked.test/x (through the proxy ADDRESS)"},
		"https is refused":   {"https://blocked.test/x", "https_proxy=http://u:hidden@ADDRESS", "CONNECT blocked.test:443", "the proxy ADDRESS refuses to connect to blocked.test:443: 403 Forbidden"},
		"http needs a user":  {"http://members.test/x", "http_proxy=http://ADDRESS", "GET http://members.test/x", "put the proxy's user and password into http_proxy"},
		"https needs a user": {"https://members.test/x", "https_proxy=http://ADDRESS", "CONNECT members.test:443", "put the proxy's user and password into https_proxy"},
		"it has a user":      {"http://members.test/x", "http_proxy=http://u:hidden@ADDRESS", "GET http://members.test/x", `got "from the proxy", <nil>`},
		"nothing listens":    {"https://releases.test/x", "https_proxy=http://" + closed, "", "connect to the proxy of https_proxy: dial tcp " + closed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProxy(t, server.Listener.Addr().String())
			replace := strings.NewReplacer("ADDRESS", p.Listener.Addr().String())
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestProxiesOfTheEnvironment$")
			cmd.Env = append([]string{throughProxy + "=" + tt.url, "SSL_CERT_FILE=" + authority, "GOCOVERDIR=" + t.TempDir()},
				strings.Fields(replace.Replace(tt.environment))...)
			out, err := cmd.CombinedOutput()
			if err != nil || !strings.Contains(string(out), replace.Replace(tt.want)) || strings.Contains(string(out), "hidden") {
				t.Errorf("%v: want %s\n%s", err, tt.want, out)
			}
			if asked := strings.Join(p.asked, ", "); asked != tt.asked {
				t.Errorf("the proxy was asked for %q, not %q", asked, tt.asked)
			}
		})
	}
}
