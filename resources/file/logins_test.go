//go:build unix

package file_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/file"
)

// relocateEtc makes the file type look up /etc in the playground, and simulates an account whose authorized keys are in
// home/keys, because a test cannot change the host's accounts. As with sshd, the account cannot log in if others may write
// to that file or to a parent.
func (p *playground) relocateEtc() {
	functions := files.Disk()
	look := functions.Look
	functions.Look = func(path string) (disk.State, error) {
		if strings.HasPrefix(path, "/etc/") {
			path = p.path(path)
		}
		return look(path)
	}
	p.types = []model.Type{file.Type(file.Options{
		Disk:     functions,
		KeyFiles: func(context.Context) []string { return []string{p.path("home/keys")} },
		EndsLogins: func(_ context.Context, path, _, _ string, mode uint32) string {
			if mode&0o002 == 0 || !disk.IsWithin(p.path("home/keys"), path) {
				return ""
			}
			return fmt.Sprintf("mode %04o of %s ends logins", mode, path)
		},
	})}
}

// The test calls only Check, so the host's /etc is never written.
func TestChangesThatWouldLockAnAdminOut(t *testing.T) {
	const (
		sudoers = "warning: sudo ignores the rules in /etc/sudoers.d/ops"
		hostKey = "/etc/ssh/ssh_host_ed25519_key"
		open    = "home: ensure: directory, mode: a+w"
	)
	for _, row := range []struct{ name, entries, declaration, want string }{
		{"sudo rules of root", "", `/etc/sudoers.d/ops: mode: "0440"`, ""},
		{"sudo rules of another user", "", "/etc/sudoers.d/ops: owner: deploy", sudoers + " unless it belongs to root; set owner: root"},
		{"sudo rules that others can write", "", `/etc/sudoers.d/ops: mode: "0666"`, sudoers + " while others may write to it; set mode: go-w"},
		{"sudo rules that the group root can write", "", `/etc/sudoers.d/ops: mode: "0660"`, ""},
		{"a file that sudo never reads", "", `/etc/sudoers.d/ops.bak: mode: "0666"`, ""},
		{
			"a public host key", "etc/ssh/ssh_host_ed25519_key@0600", hostKey + `: mode: "0644"`,
			"warning: sshd ignores the host key " + hostKey + ` while others have access to it, and takes no login without one; set mode: "0600"`,
		},
		{"a host key for the group ssh_keys", "", hostKey + `: mode: "0640", group: ssh_keys`, ""},
		{"a writable home", "home/keys", open, "warning: mode 0777 of DIR/home ends logins"},
		{"a home that was writable before", "home/@0757", open, ""},
		{"writable keys below a directory", "home/@0777 home/keys", open + ", recurse_mode: true", "warning: mode 0666 of DIR/home/keys ends logins"},
		{"keys that were writable before", "home/@0777 home/keys@0646", open + ", recurse_mode: true", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			p.relocateEtc()
			d, err := p.check("resources:\n"+declareFiles(row.declaration), model.Ask{})
			if !d.Act {
				t.Errorf("no change: %s, %v", d.Reason, err)
			}
			d.Act = false // the reason is not compared
			p.expect(p.describe(d, err), row.want)
		})
	}
}
