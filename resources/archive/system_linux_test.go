package archive_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// program is the app of a release. It says which version runs.
const program = "#!/bin/sh\necho VERSION >/run/app-version\nexec sleep 1000\n"

// TestReleaseExampleUpgradesAndGoesBack applies the example to a machine with
// systemd: one version, the next, and the first again.
func TestReleaseExampleUpgradesAndGoesBack(t *testing.T) {
	m := machine.StartWithSettle(t) // skips where there is none
	s := newSite(t)
	values := "mirror: " + s.server.URL + "\nchecksums:\n"
	for _, version := range []string{"1.0.0", "1.1.0"} {
		top := "app-" + version + "/"
		properties := s.release("app-"+version+".tar.gz", map[string]string{
			top + "bin/app": strings.ReplaceAll(program, "VERSION", version), top + "only-in-" + version: "",
		})
		_, sum, _ := strings.Cut(properties, "checksum: ")
		values += "  " + version + ": " + sum + "\n"
	}
	m.Write(t, "values.yaml", values)
	example, err := os.ReadFile("../../manifests/examples/release/settle.yaml")
	if err != nil {
		t.Fatal(err)
	}
	path := m.Write(t, "settle.yaml", string(example))
	apply := func(version string, wantCode int) {
		t.Helper()
		s.takeRequests()
		out, code := m.Run(t, "/share/settle", "apply", "--detailed-exitcode", "--state-dir", "/root/state",
			"--var-file", filepath.Join(filepath.Dir(path), "values.yaml"), "--var", "version="+version, path)
		if code != wantCode {
			t.Fatalf("version %s: exit %d, not %d:\n%s", version, code, wantCode, out)
		}
		if requests := s.takeRequests(); (len(requests) > 0) != (code == 2) {
			t.Errorf("version %s: exit %d after the requests %q", version, code, requests)
		}
	}
	started := ""
	for _, version := range []string{"1.0.0", "1.1.0", "1.0.0"} {
		apply(version, 2)
		apply(version, 0)
		m.Shell(t, "timeout 60 sh -c 'until grep -qx "+version+" /run/app-version; do sleep 0.01; done'")
		state := m.Shell(t, "cat /run/app-version; ls /opt/app; systemctl is-active app; systemctl is-enabled app")
		if want := fmt.Sprintf("%s\nbin\nonly-in-%s\nactive\nenabled\n", version, version); state != want {
			t.Errorf("version %s: %q, not %q", version, state, want)
		}
		before := started
		if started = m.Shell(t, "systemctl show --value -p InvocationID app"); started == before {
			t.Errorf("version %s: the service was not restarted", version)
		}
	}
}
