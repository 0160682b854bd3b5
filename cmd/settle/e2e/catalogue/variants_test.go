//go:build linux

package catalogue_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// TestNodeAndSftp follows the sections of the guides that TestGuides leaves out.
// One machine is the admin's computer, the server and the storage server, and only the admin has the key ~/admin.
func TestNodeAndSftp(t *testing.T) {
	if *guides == "" {
		t.Skip("installs npm: give -guides a directory")
	}
	machine.Require(t)
	p := newProject(t, machine.StartFrom(t, makeMinimalRoot(t, *guides, "trixie")), "server")
	p.Install(t, "git python3 nodejs npm restic")
	p.save(t, "hosts.yaml", "user: root\nhosts: [server.example.org]\n")
	p.save(t, "settle.yaml", "name: server\nhosts: hosts.yaml\nprune: true\ninclude:\n")
	// sshd's penalties are off: the backup's failed logins come from the admin's address, so sshd would refuse the admin too.
	p.expect(t, `printf '#!/bin/sh\nSETTLE_IDENTITY=/root/admin exec /share/settle "$@"\n' >/usr/bin/settle; chmod +x /usr/bin/settle
systemd-id128 new >/etc/machine-id; systemctl restart systemd-journald
echo "127.0.0.1 $(hostname) server.example.org storage.example.org" >>/etc/hosts
ssh-keygen -qN '' -t ed25519 -f ~/admin; cp ~/admin.pub .recipients; install -D -m 600 ~/admin.pub ~/.ssh/authorized_keys
printf 'Host server.example.org\nIdentityFile ~/admin\nStrictHostKeyChecking accept-new\nLogLevel error\n' >~/.ssh/config
useradd -mp '*' store; install -d -o store ~store/.ssh; install -o store -m 600 ~/admin.pub ~store/.ssh/authorized_keys
printf 'ListenAddress 127.0.0.1\nPerSourcePenalties no\nMatch User store\nForceCommand internal-sftp\n' >>/etc/ssh/sshd_config
systemctl restart systemd-user-sessions ssh`, 0)
	t.Run("Node.js", p.deployNode)
	t.Run("sftp", p.backUpOverSftp)
}

func (p project) deployNode(t *testing.T) {
	t.Helper()
	p.save(t, "notes.yaml", "resources:\n"+readExample(t, "application.md", "## Node.js"))
	p.Shell(t, "sh "+p.share(t, "testdata/notes.sh")+` /srv/git/notes.git
git config --system url./srv/git/.insteadOf https://git.example.org/; npm config set --global offline true`)
	p.expect(t, "settle type add app; echo '  - notes.yaml' >>settle.yaml", 0)
	p.converge(t)
	p.expect(t, "curl -fsS --noproxy '*' http://127.0.0.1:8001/; ls -A /var/lib/app-notes", 0, "notes v1 in production", "!.npm")
	p.expect(t, "settle help --search node.js", 0, "application#nodejs")
}

func (p project) backUpOverSftp(t *testing.T) {
	t.Helper()
	section := readSection(t, "Over sftp", exampleID)
	repository := regexp.MustCompile("repository: sftp:[^`]+").FindString(section)
	page := readGuide(t, "backups.md", "repository: /mnt/backup/restic", repository)
	p.follow(t, upTo(t, page, "Choose a repository"), nil)

	hostKey := strings.Fields(p.Shell(t, "cat /etc/ssh/ssh_host_ed25519_key.pub"))[1]
	resources := readExample(t, "backups.md", "## Over sftp")
	p.save(t, "keys", regexp.MustCompile(`AAAAC3\S+`).ReplaceAllLiteralString(resources, hostKey))
	p.expect(t, "echo logo >/srv/upload; sed -i -e /shop/d -e /mount:/,+1d backup.yaml; cat keys >>backup.yaml; echo '  - backup.yaml' >>settle.yaml", 0)
	p.follow(t, strings.Replace(section, "ssh-copy-id", "ssh-copy-id -o IdentityFile=/root/admin", 1), func(command string) {
		if strings.HasPrefix(command, "ssh-copy-id") {
			p.expect(t, "/usr/local/sbin/job-backup-main", 1, "Permission denied")
		}
	})
	p.expect(t, "test -f ~store/restic/config; /usr/local/sbin/restic-main dump latest /srv/upload", 0, "logo")
}
