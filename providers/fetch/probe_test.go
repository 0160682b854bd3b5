//go:build unix

package fetch

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

const probedURL, probedAddress = "SETTLE_FETCH_TEST_PROBES", "SETTLE_FETCH_TEST_ADDRESS"

// The proxies of the environment are read once in a process, so each case has its own.
func TestAProbeOfThisMachineIgnoresTheProxy(t *testing.T) {
	if url := os.Getenv(probedURL); url != "" {
		p := Probe{URL: url, Address: os.Getenv(probedAddress), Contains: "from the server", Timeout: time.Minute}
		fmt.Println("got", (&Client{}).Probe(t.Context(), p))
		return
	}
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "from the server") // the client notices
	}))
	t.Cleanup(server.Close)
	_, port := splitAddress(server.Listener.Addr().String())
	proxy := newProxy(t, "")
	for _, row := range []struct{ situation, url, address, want string }{
		{
			"another host, for which Go asks no name server",
			"http://blocked.onion/", "", "got status 403 from http://blocked.onion/ through the proxy",
		},
		{"an address", "http://blocked.test/", "127.0.0.1:" + port, "got <nil>"},
		{"a name of loopback that net/http does not know", "http://LOCALHOST:" + port, "", "got <nil>"},
	} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
		cmd.Env = []string{
			probedURL + "=" + row.url, probedAddress + "=" + row.address, "http_proxy=" + proxy.URL, "GOCOVERDIR=" + t.TempDir(),
		}
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), row.want) {
			t.Errorf("%s: %v: want %s\n%s", row.situation, err, row.want, out)
		}
	}
}

func TestARedirectToTheNameInHostStaysWithTheServer(t *testing.T) {
	t.Parallel()
	const name = "shop.onion" // Go asks no name server for it
	var port string
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" {
			http.Redirect(w, r, "http://"+name+":"+port+"/health", http.StatusFound)
			return
		}
		_, _ = io.WriteString(w, "this machine") // the client notices
	}))
	_, port = splitAddress(server.Listener.Addr().String())
	server.Start()
	t.Cleanup(server.Close)
	p := Probe{URL: server.URL, Header: http.Header{"Host": {name}}, Contains: "this machine", Timeout: time.Minute}
	if err := (&Client{}).Probe(t.Context(), p); err != nil {
		t.Error(err)
	}
}
