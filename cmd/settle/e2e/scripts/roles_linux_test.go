package scripts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/machine"
)

// Two roles share nginx, and one passes requests to the address that the other has as an output.
func TestRolesExampleReachesItsBackend(t *testing.T) {
	t.Parallel()
	m := machine.Start(t)
	if out, err := exec.Command("sh", "-c", `cp "$(command -v settle)" "$0"`, m.Share).CombinedOutput(); err != nil { // TestMain has built it
		t.Fatalf("copy settle: %v: %s", err, out)
	}
	m.RequirePackages(t, "nginx")
	m.Install(t, "curl")
	if err := os.CopyFS(filepath.Join(m.Share, "site"), os.DirFS("../../../../manifests/examples/site")); err != nil {
		t.Fatal(err)
	}
	// The package must not get its own site on port 80. A reload returns before the new workers have taken over.
	m.Shell(t, fmt.Sprintf(`mkdir -p /etc/nginx/sites-enabled && touch /etc/nginx/sites-enabled/default
		cp -r /share/site /root && cd /root/site
		/share/settle apply --strict --var port=%[1]d roles.yaml
		/share/settle apply --detailed-exitcode --var port=%[1]d roles.yaml
		curl -sS --noproxy '*' --retry 30 --retry-connrefused --retry-delay 1 127.0.0.1:%[1]d/api/ | grep -x 'stock is up'`, loopback.Port(t)))
}
