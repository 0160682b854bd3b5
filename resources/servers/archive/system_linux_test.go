package archive_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// program is the app of a release. It says which version runs.
const program = "#!/bin/sh\necho VERSION >/run/app-version\nexec sleep 1000\n"

// releaseManifest runs a program from an archive as a service.
const releaseManifest = `name: example-release
vars: {version: "", mirror: "", checksums: {default: {}}}
resources:
  - archive:
      - app:
          url: ${var.mirror}/app-${var.version}.tar.gz
          checksum: ${var.checksums[var.version]}
          extract_parent: /opt/app
          strip: 1                     # app-1.1.0/bin/app becomes /opt/app/bin/app
          purge: true                  # files of the other version go
          creates: /opt/app/bin/app
  - file:
      - /etc/systemd/system/app.service:
          mode: "0644"
          content: |
            [Unit]
            Description=The program of this example
            [Service]
            ExecStart=/opt/app/bin/app
            [Install]
            WantedBy=multi-user.target
  - service:
      - app:
          enable: true
          subscribe: [archive#app, file#/etc/systemd/system/app.service]
`

// TestReleaseUpgradesAndGoesBack applies releaseManifest to a machine with
// systemd: one version, the next, and the first again.
func TestReleaseUpgradesAndGoesBack(t *testing.T) {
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
	path := m.Write(t, "settle.yaml", releaseManifest)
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
