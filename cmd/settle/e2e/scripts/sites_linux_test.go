package scripts

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/machine"
)

// startBackend starts a server that answers with its name and the password that it got.
func startBackend(t *testing.T, name string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		_, _ = fmt.Fprintf(w, "%s %s %s\n", name, r.Host, password)
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestSitesExampleServesItsBackends(t *testing.T) {
	t.Parallel()
	m := machine.Start(t)
	if out, err := exec.Command("sh", "-c", `cp "$(command -v settle)" "$0"`, m.Share).CombinedOutput(); err != nil { // TestMain has built it
		t.Fatalf("copy settle: %v: %s", err, out)
	}
	m.RequirePackages(t, "nginx openssl")
	m.Install(t, "curl openssh-client")
	if err := os.CopyFS(filepath.Join(m.Share, "sites"), os.DirFS("../../../../manifests/examples/sites")); err != nil {
		t.Fatal(err)
	}
	listen := [2]string{fmt.Sprint("127.0.0.1:", loopback.Port(t)), fmt.Sprint("127.0.0.1:", loopback.Port(t))}
	values := m.Write(t, "values.yaml", fmt.Sprintf(`
listen: {http: %q, https: %q}
sites:
  - {name: shop.example.net, tls: true, backends: [%q, %q]}
  - {name: wiki.example.net, aliases: [docs.example.net], backends: [%q]}
`, listen[0], listen[1], startBackend(t, "one"), startBackend(t, "two"), startBackend(t, "three")))

	// The package must not start its own site on port 80.
	m.Shell(t, `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d
		cp -r /share/sites /root && cd /root/sites
		rm -f /etc/ssh/ssh_host_ed25519_key && ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
		cp /etc/ssh/ssh_host_ed25519_key.pub .recipients`)
	const enter = "cd /root/sites; PATH=/share:$PATH; "
	// A reload returns before the new workers have taken over.
	await := func(address, url, want string) {
		t.Helper()
		m.Shell(t, fmt.Sprintf(`for i in $(seq 300); do
			got=$(curl -sS --noproxy '*' --cacert /etc/nginx/shop.example.net.crt --connect-to ::%s -w '%%{redirect_url}' %s 2>&1) || true
			case $got in *%q) exit;; esac; sleep 0.1
		done; echo "$got"; exit 1`, address, url, want))
	}
	for _, password := range []string{"correct-horse", "battery-staple"} {
		m.Shell(t, enter+"echo 'backend_password: "+password+"' | EDITOR=tee settle secret edit secrets.yaml.age; settle validate --strict")
		out := m.Shell(t, enter+"settle plan -v --var-file "+values+" 2>&1; settle apply -v --var-file "+values+" 2>&1")
		if !strings.Contains(out, `Authorization "Basic ***"`) {
			t.Errorf("the plan does not show the site:\n%s", out)
		}
		out += m.Shell(t, "find /var/lib/settle -name undo -prune -o -type f -exec cat {} +") // a record for undo holds the former site
		for _, secret := range []string{"correct-horse", "battery-staple"} {
			if strings.Contains(out, secret) || strings.Contains(out, base64.StdEncoding.EncodeToString([]byte("proxy:"+secret))) {
				t.Errorf("the output or the state shows %s:\n%s", secret, out)
			}
		}
		await(listen[1], "https://shop.example.net", "one shop.example.net "+password)
		await(listen[1], "https://shop.example.net", "two shop.example.net "+password)
		await(listen[0], "http://shop.example.net/cart", "https://shop.example.net/cart")
		await(listen[0], "http://docs.example.net", "three docs.example.net "+password)
		m.Shell(t, enter+"settle apply --detailed-exitcode --var-file "+values+"; test ! -e /etc/nginx/wiki.example.net.crt")
	}
}
