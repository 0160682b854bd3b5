//go:build unix

package resources_test

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"log" //nolint:depguard // it silences the test server
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/resources"
	"github.com/settle-cm/settle/testdata/loopback"
)

// serveSite answers as a site with several kinds of pages. A page tells what its request had.
func serveSite(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/go":
		http.Redirect(w, r, r.URL.Query().Get("to"), http.StatusMovedPermanently)
	case "/loop":
		http.Redirect(w, r, "/loop", http.StatusFound)
	case "/hang":
		<-r.Context().Done()
	case "/cut":
		w.Header().Set("Content-Length", "100")
	case "/gzip":
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write([]byte("\x1f\x8b"))
	case "/endless":
		for r.Context().Err() == nil {
			_, _ = w.Write(make([]byte, 1<<16))
		}
	default:
		if status, err := strconv.Atoi(r.URL.Path[1:]); err == nil {
			w.WriteHeader(status)
		}
		_, password, _ := r.BasicAuth()
		fmt.Fprintf(w, "host=%s; key=%s; password=%s;", r.Host, r.Header.Get("X-Key"), password)
		if r.TLS != nil {
			fmt.Fprintf(w, " sni=%s;", r.TLS.ServerName)
		}
	}
}

// startSites starts the site with and without TLS, and writes ca.pem. The certificate is for example.com and
// 127.0.0.1. The replacer puts addresses in the place of PLAIN, SECURE and CLOSED.
func startSites(t *testing.T, dir string) *strings.Replacer {
	t.Helper()
	plain := httptest.NewServer(http.HandlerFunc(serveSite))
	t.Cleanup(plain.Close)
	secure := httptest.NewUnstartedServer(http.HandlerFunc(serveSite))
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	t.Cleanup(secure.Close)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})
	for name, text := range map[string][]byte{"ca.pem": certificate, "empty.pem": nil} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return strings.NewReplacer("PLAIN", plain.Listener.Addr().String(), "SECURE", secure.Listener.Addr().String(),
		"CLOSED", fmt.Sprintf("127.0.0.1:%d", loopback.Port(t)), "DIR", dir)
}

// urlCases have a check, and the beginning of its error. A check without one passes.
var urlCases = []struct{ situation, check, want string }{
	{"a bare URL", `"http://PLAIN/204"`, ""},
	{"a bare URL from a variable", `"${var.site}/502"`, "status 502 from http://PLAIN/502"},
	{
		"a redirect leads to a broken page", `{url: "http://PLAIN/go?to=/502"}`,
		"status 502 from http://PLAIN/502 (redirected from http://PLAIN/go)",
	},
	{"a listed redirect is not followed", `{url: "http://PLAIN/go?to=/502", status: 301}`, ""},
	{"another redirect is followed", `{url: "http://PLAIN/go?to=/401", status: [302, 401]}`, ""},
	{"a list replaces the default", `{url: "http://PLAIN/", status: [401, 403]}`, "status 200 from http://PLAIN/, expected 401 or 403"},
	{"redirects without an end", `"http://PLAIN/loop"`, "http://PLAIN/loop: more than 10 redirects"},
	{"the wrong page", `{url: "http://PLAIN/", contains: shop}`, "the answer from http://PLAIN/ lacks the text"},
	{
		"a compressed page", `{url: "http://PLAIN/gzip", contains: shop}`,
		`the answer from http://PLAIN/gzip lacks the text of contains: it has Content-Encoding "gzip"`,
	},
	{"a compressed page without contains", `"http://PLAIN/gzip"`, ""},
	{"a page without an end", `{url: "http://PLAIN/endless", contains: shop}`, "the first MiB"},
	{"a page that is cut", `"http://PLAIN/cut"`, "http://PLAIN/cut: the server closed the connection"},
	{"a site that hangs", `{url: "http://PLAIN/hang", timeout: 50ms}`, "http://PLAIN/hang: timed out after 50ms"},
	{"a site that is down, with secrets", `"http://ana:horse@CLOSED/?token=x"`, "http://CLOSED/: connection refused"},
	{
		"headers follow a redirect on their server",
		`{url: "http://ana:horse@PLAIN/go?to=http://PLAIN/", header: {host: shop, X-Key: "a $b"},
		  contains: "host=shop; key=a $b; password=horse;"}`, "",
	},
	{
		"headers do not follow to another server",
		`{url: "http://ana:horse@PLAIN/go?to=https://SECURE/", ca: ca.pem, header: {Host: shop, X-Key: abcd},
		  contains: "host=SECURE; key=; password=;"}`, "",
	},
	{"a redirect from https to http", `{url: "https://SECURE/go?to=http://PLAIN/", ca: ca.pem}`, ""},
	{
		"a public name at an address",
		`{url: "https://example.com/", address: "SECURE", ca: ca.pem, contains: "host=example.com; key=; password=; sni=example.com;"}`, "",
	},
	{
		"a redirect to another name goes to the address",
		`{url: "http://a.invalid/go?to=http://b.invalid/", address: "PLAIN", header: {X-Key: abcd}, contains: "host=b.invalid; key=;"}`, "",
	},
	{"a redirect keeps another port", `{url: "http://a.invalid/go?to=https://SECURE/", address: "PLAIN", ca: ca.pem}`, ""},
	{"an unknown authority", `"https://SECURE/"`, "https://SECURE/: this machine does not trust the certificate; write ca:"},
	{
		"a certificate for another name", `{url: "https://a.invalid/", address: "SECURE", ca: ca.pem}`,
		"https://a.invalid/ at SECURE: the certificate is for example.com",
	},
	{"a file of authorities is missing", `{url: "https://SECURE/", ca: none.pem}`, "read ca DIR/none.pem: no such file"},
	{"a file without a certificate", `{url: "https://SECURE/", ca: empty.pem}`, "read ca DIR/empty.pem: it holds no certificate"},
	{"https on a port for http", `"https://PLAIN/"`, "https://PLAIN/: PLAIN does not speak TLS"},
}

func TestAURLIsAsked(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addresses := startSites(t, dir)
	for _, row := range urlCases {
		text := addresses.Replace("vars: {site: 'http://PLAIN'}\nchecks: {a: " + strings.ReplaceAll(row.check, "\t", "") + "}")
		check, want := loadCheck(t, resources.World{}, dir, text), addresses.Replace(row.want)
		for _, err := range []error{check.Read(t.Context()).Err, restoreCheck(t, check).Read(t.Context()).Err} {
			if (err == nil) != (want == "") || (err != nil && !strings.HasPrefix(err.Error(), want)) {
				t.Errorf("%s:\ngot  %v\nwant %s", row.situation, err, want)
			}
		}
	}
}

func TestALongListOfStatusesIsNotRepeated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	addresses := startSites(t, dir)
	text := addresses.Replace(`checks: {a: {url: "http://PLAIN/502", status: [200, 204, 301, 302, 401]}}`)
	err := loadCheck(t, resources.World{}, dir, text).Read(t.Context()).Err
	if want := addresses.Replace("status 502 from http://PLAIN/502"); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestTheFileOfAuthoritiesMayAppearAfterTheLoad(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	check := loadCheck(t, resources.World{}, dir, startSites(t, dir).Replace(`checks: {a: {url: "https://SECURE/", ca: new.pem}}`))
	if check.Read(t.Context()).Err == nil {
		t.Error("the check passes without the file")
	}
	if err := os.Rename(filepath.Join(dir, "ca.pem"), filepath.Join(dir, "new.pem")); err != nil {
		t.Fatal(err)
	}
	if err := check.Read(t.Context()).Err; err != nil {
		t.Error(err)
	}
}

func TestASensitiveCheckShowsNoURL(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	check := loadCheck(t, resources.World{}, dir, startSites(t, dir).Replace(`checks: {a: {url: "http://PLAIN/502", sensitive: true}}`))
	if err := check.Read(t.Context()).Err; err == nil || err.Error() != "status 502 from ***" || formOf(check) != nil {
		t.Errorf("got %v, and the form %s", err, formOf(check))
	}
}

func TestTheFormOfAURLIsEqualInEachCopyOfTheProject(t *testing.T) {
	t.Parallel()
	const text = "checks: {a: {url: 'https://localhost/', ca: ca.pem}}"
	first := formOf(loadCheck(t, resources.World{Site: copiedSite{copy: "/one"}}, "/one", text))
	second := formOf(loadCheck(t, resources.World{Site: copiedSite{copy: "/two"}}, "/two", text))
	if !bytes.Equal(first, second) {
		t.Errorf("\n%s\n%s", first, second)
	}
}
