//go:build linux

package catalogue_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// makeMinimalRoot returns a Debian with little more than systemd and sshd, so that the roles have to install what they need.
func makeMinimalRoot(t *testing.T, dir, suite string) string {
	t.Helper()
	root, err := filepath.Abs(filepath.Join(dir, suite))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(root); err == nil {
		return root
	}
	// An interrupted run leaves no root. A snapshot of the mirror may have expired.
	const script = `rm -rf --one-file-system "$0.new"; mkdir -p "$0.new"
mmdebstrap --variant=minbase --aptopt='Acquire::Check-Date "false"' \
  --include=systemd-sysv,dbus,libpam-systemd,openssh-server,iproute2,ca-certificates,curl "$1" "$0.new"
mv "$0.new" "$0"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", script, root, suite).CombinedOutput(); err != nil {
		t.Fatalf("make %s: %v\n%s", root, err, out)
	}
	return root
}

// share copies a file to /share of the machine, and returns its path there.
func (p project) share(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return p.Write(t, filepath.Base(path), string(text))
}

// startLaptop starts the admin's computer. It also runs the certificate authority and the receiver of messages.
func startLaptop(t *testing.T) project {
	t.Helper()
	p := newProject(t, boot(t, "openssh-server iproute2 git curl openssl pebble python3-aiosmtpd"), "server")
	p.share(t, "testdata/shop.py")
	p.share(t, "testdata/shop.sh")
	p.share(t, "testdata/receivers.py")
	p.Shell(t, "sh "+p.share(t, "../../../../testdata/machine/pebble.sh")+"; sh "+p.share(t, "testdata/minimal/laptop.sh")+"; "+receive)
	return p
}

// rent starts a server from a minimal root, on which the admin of the laptop can log in as root.
func (p project) rent(t *testing.T, root string) project {
	t.Helper()
	server := newProject(t, machine.StartFrom(t, root), "local")
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", p.Share+"/files", server.Share).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	server.Shell(t, "sh "+server.share(t, "testdata/minimal/server.sh")+"; cp -r /share/files/* /; update-ca-certificates")
	return server
}
