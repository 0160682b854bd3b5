//go:build linux

package pkg_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
)

// server serves /share/www on loopback, and counts the requests for each path.
type server struct {
	*httptest.Server
	mu       sync.Mutex
	requests map[string]int
}

func (h *host) serve() *server {
	s := &server{requests: map[string]int{}}
	files := http.FileServer(http.Dir(h.Share + "/www"))
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.requests[r.URL.Path]++
		s.mu.Unlock()
		r.Header.Del("If-Modified-Since") // the tests publish more than once in a second
		r.URL.Path = strings.ReplaceAll(r.URL.Path, "/./", "/")
		files.ServeHTTP(w, r)
	}))
	h.t.Cleanup(s.Close)
	return s
}

// count returns the requests since the last call whose paths have a suffix.
func (s *server) count(suffix string) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for path, requests := range s.requests {
		if strings.HasSuffix(path, suffix) {
			n += requests
		}
	}
	clear(s.requests)
	return n
}

// An installed present package causes no update. Updates are recorded in files named settle-* below /var/lib/apt or /var/cache/dnf. A package counts
// as adding a repository if its source names the sources, is a URL that is not downloaded yet, or if its name has -release, -repo, -apt-source or
// -apt-config. A component or architecture that apt skips is an error only for a declared repository.
// For another source, the package that updates the index names a missing component in its result.
func (h *host) testUpdates() {
	web := h.serve()
	updates := func(want int, after string) {
		h.t.Helper()
		if got := web.count("InRelease"); got != want {
			h.t.Errorf("%d updates after %s, want %d", got, after, want)
		}
	}
	publish := func(version string) {
		h.Shell(h.t, debTools+`repo=/share/www/vendor; rm -rf $repo; for p in lib mta; do build $p `+version+` '' '' ''; done; publish`)
	}
	h.Shell(h.t, reset+"apt-get -q update")
	publish("2")
	source := fmt.Sprintf("\n  - file:\n      - /etc/apt/sources.list.d/vendor.list: {content: 'deb [trusted=yes] %s/vendor ./'}", web.URL)
	resources := []string{"dpkg: {}" + source + "\n  - package:", "lib: {require: file#/etc/apt/sources.list.d/vendor.list}"}
	h.exits(0, "apply updates the index first, and the result may differ", "plan --out /root/plan.json", resources...)
	updates(0, "a plan")
	h.exits(0, "2 changed", "apply --plan /root/plan.json", resources...)
	h.expect("lib", "2 ii")
	updates(1, "a new source")

	publish("3")
	h.fails("404", "mta: {update: never}")
	h.converges("mta: {}")
	h.expect("mta", "3 ii")
	updates(1, "a failed download")

	publish("4")
	h.Shell(h.t, "find /var/lib/apt/lists -exec touch -h -d '25 hours ago' {} +; mv /share/www/vendor /share/www/away")
	h.converges("lib: {}")
	updates(0, "a converged run")
	h.exits(0, "reading the index failed", "apply", "dpkg: {ensure: latest}", "mta: {ensure: latest}")
	updates(1, "a day")
	h.Shell(h.t, "mv /share/www/away /share/www/vendor")
	h.converges("lib: {ensure: latest}", "mta: {ensure: latest}")
	h.expect("mta", "4 ii")
	updates(1, "a failed update")

	// The distribution's version would stay for good.
	h.Shell(h.t, reset)
	resources[0] = strings.Replace(resources[0], "/vendor ./", "/misspelled ./", 1)
	for range 2 {
		h.fails("that source may have another version of lib", resources...)
	}
	// A manifest that does not declare the dead source has no use for it.
	h.exits(0, "(from /etc/apt/sources.list.d/vendor.list)", "apply", "lib: {}")
	h.Shell(h.t, "rm /etc/apt/sources.list.d/vendor.list")
}

// makeKey makes a signing key in the machine itself, which has gpg, and returns its fingerprint.
// The script may use it.
func (h *host) makeKey(script string) string {
	h.t.Helper()
	out := h.Machine.Shell(h.t, `export GNUPGHOME=$(mktemp -d); cd /share/www; exec 3>&1 >&2
gpg -q --batch --pinentry-mode loopback --passphrase= --quick-gen-key vendor@example.org rsa2048 sign never
gpg --export >vendor.gpg
`+script+`
gpg --with-colons --list-keys | awk -F: '/^fpr/ { print "\n" $10 }' >&3; gpgconf --kill all`)
	return out[len(out)-41 : len(out)-1]
}

// addsRepository applies a repository after a package that it has in a newer version.
func (h *host) addsRepository(web *server, provider, fingerprint string) {
	h.t.Helper()
	declare := func(fingerprint string) []string {
		return []string{
			fmt.Sprintf("lib: {provider: %s}\n  - repository:", provider),
			fmt.Sprintf("vendor: {provider: %s, url: %s/signed, key: %[2]s/vendor.gpg, fingerprint: '%s'}", provider, web.URL, fingerprint),
		}
	}
	const nothing = `test -z "$(find /etc -name 'settle-vendor*' -o -name vendor.sources -o -name vendor.repo)"`
	h.fails("the fingerprint is "+fingerprint, declare(strings.Repeat("A", 40))...)
	h.Shell(h.t, nothing)
	h.exits(0, "+ key "+fingerprint, "plan --strict --out /root/plan.json", declare(fingerprint)...)
	h.exits(0, "2 changed", "apply --plan /root/plan.json", declare(fingerprint)...)
	web.count("")
	h.exits(0, "2 unchanged", "apply", declare(fingerprint)...)
	if n := web.count(""); n > 0 {
		h.t.Errorf("a converged run made %d requests", n)
	}
	h.exits(0, "1 changed", "apply", "lib: {provider: "+provider+"}\n  - repository:", "vendor: {ensure: absent, provider: "+provider+"}")
	h.Shell(h.t, nothing)
}

func (h *host) testRepository() {
	h.Shell(h.t, reset+debTools+`repo=/share/www/signed; build lib 7 '' '' ''; publish; cd $repo
. /etc/os-release; dir=main/binary-$(dpkg --print-architecture); mkdir -p dists/$VERSION_CODENAME/$dir; cd dists/$VERSION_CODENAME; mv $repo/Packages $dir
echo "Codename: $VERSION_CODENAME\nComponents: main\nDate: $(date -Ru)\nSHA256:\n $(sha256sum <$dir/Packages | cut -c-64) $(wc -c <$dir/Packages) $dir/Packages" >Release`)
	fingerprint, web := h.makeKey("cd signed/dists/*; gpg --clearsign -o InRelease Release"), h.serve()
	h.addsRepository(web, "apt", fingerprint)
	h.expect("lib", "7 ii")

	// apt skips what a repository lacks, and succeeds. So does the update of another program.
	declare := func(more string) []string {
		return []string{"lib: {}\n  - repository:", "vendor: {url: " + web.URL + "/signed, " + more + "}"}
	}
	h.Shell(h.t, reset+"rm /var/lib/apt/lists/*_signed_*")
	h.fails("the signature needs the key ", declare("components: main")...)
	h.fails("has no main/binary-s390x", declare("key: www/vendor.gpg, architectures: s390x")...)
	for range 2 {
		h.fails("; its components: main", declare("key: www/vendor.gpg, components: stable")...)
		h.Shell(h.t, "apt-get -q update")
	}
	h.converges(declare("key: www/vendor.gpg")...)
	h.expect("lib", "7 ii")
	h.Shell(h.t, reset+"cd /etc/apt/sources.list.d; sed '/^#/d; s/main/stable/' vendor.sources >own.sources; rm vendor.sources")
	h.exits(0, "has no component stable", "apply --strict", "lib: {}") // a source of others is no error
	h.Shell(h.t, "rm /etc/apt/sources.list.d/own.sources")

	// Two keyrings for one repository would make every command of apt fail.
	h.Shell(h.t, "echo 'deb [signed-by=/old.gpg] "+web.URL+"/signed stable main' >/etc/apt/sources.list.d/old.list")
	h.fails("remove the other source first", "dpkg: {}\n  - repository:", "vendor: {url: "+web.URL+"/signed, suites: stable, key: www/vendor.gpg}")
	h.Shell(h.t, "cd /etc/apt/sources.list.d; rm old.list; test ! -e vendor.sources")
}

// testExpiredKey has a vendor who lets the key expire, and extends it later.
//
// With apt, each run downloads the key while all keys have expired. A failed download keeps the keyring, with a warning.
func (h *host) testExpiredKey() {
	h.Shell(h.t, reset+debTools+`repo=/share/www/lapsed; build lib 8 '' '' ''; publish 'Suite: ./'`)
	out := h.Machine.Shell(h.t, `export GNUPGHOME=$(mktemp -d); cd /share/www/lapsed; exec 3>&1 >&2
g() { gpg -q --batch --pinentry-mode loopback --passphrase= "$@"; }
g --faked-system-time '20200101T000000!' --quick-gen-key vendor@example.org ed25519 sign 1y; g --export >key
fingerprint=$(g --with-colons --list-keys | awk -F: '/^fpr/ { print $10 }')
g --quick-set-expire $fingerprint never; g --export >extended; g --clearsign -o InRelease Release
gpgconf --kill all; echo "\n$fingerprint" >&3`)
	web := h.serve()
	resources := []string{
		"lib: {}\n  - repository:",
		fmt.Sprintf("lapsed: {url: %s/lapsed, suites: ./, key: %[1]s/lapsed/key, fingerprint: '%s'}", web.URL, out[len(out)-41:len(out)-1]),
	}
	h.fails("that source may have another version of lib", resources...)
	h.exits(1, "its publisher has not extended it since 2020-12-31", "apply", "dpkg: {}\n  - repository:", resources[1])
	h.Shell(h.t, "cd /share/www/lapsed; mv extended key")
	h.exits(0, "the key has expired: apply downloads it again", "plan --out /root/plan.json", resources...)
	h.exits(0, "2 changed", "apply --plan /root/plan.json", resources...)
	h.expect("lib", "8 ii")
	web.count("")
	if h.exits(0, "2 unchanged", "apply", resources...); web.count("") > 0 {
		h.t.Error("a converged run made requests")
	}
	h.Shell(h.t, "rm /etc/apt/sources.list.d/lapsed.sources")
}

func (h rpms) testRepository() {
	h.Shell(h.t, rpmTools+`for p in app lib; do rpm -e $p || true; done; rpms=/share/www/signed; mkdir -p $rpms; sub lib 7 '' '' | build 17`)
	fingerprint := h.makeKey(`rpmsign --define '_gpg_name vendor@example.org' --define '__gpg /usr/bin/gpg' --addsign signed/noarch/*; createrepo_c -q --no-database signed`)
	h.addsRepository(h.serve(), "dnf", fingerprint)
	h.expect("lib", "7-1")
	h.testNamesake()
}
