//go:build unix

package file_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// The manifests are only validated, so the system directories are never changed.
func TestDangerousDeclarationsAreRefused(t *testing.T) {
	const (
		directory = "ensure: directory, "
		purge     = directory + "purge: true"
	)
	p := newPlayground(t, "")
	p.world.StateDir = p.path("var/state")
	for _, row := range []struct{ name, declaration, want string }{
		{"a purge of a file", "f: purge: true", "purge is for directories"},
		{"a purge directly below /", "/etc: " + purge, "refusing to purge /etc: it is directly below /"},
		{"a purge of the manifest's directory", "DIR: " + purge, "refusing to purge DIR: the manifest is in it"},
		{"spare without purge", "d: " + directory + "spare: a", "spare needs purge"},
		{"a broken pattern in spare", "d: " + purge + `, spare: "[a"`, `"[a" is no valid pattern`},
		{"a path in spare", "d: " + purge + ", spare: sub/a", `"sub/a" has a slash`},
		{"recurse_owner on a file", "f: owner: app, recurse_owner: true", "recurse_owner is for directories"},
		{"recurse_owner without an owner", "d: " + directory + "recurse_owner: true", "there is no owner to give"},
		{"recurse_owner on a system directory", "/var/lib: " + directory + "owner: app, recurse_owner: true", "refusing to give away all of /var/lib: it holds files of the system"},
		{"recurse_mode on a system directory", "/usr: " + directory + "mode: a+r, recurse_mode: true", "refusing to change the mode of all of /usr: it holds files of the system"},
		{
			"recurse_mode on the host keys", "/etc/ssh: " + directory + "mode: a+r, recurse_mode: true",
			"refusing to change the mode of all of /etc/ssh: sshd takes no login once others can read its host keys",
		},
		{"a file in the state directory", "var/state/f: content: a", "DIR/var/state/f is in the state directory of settle"},
		{"the mode of the state directory is accepted", "var/state: " + directory + `mode: "0700"`, ""},
		{"force above the state directory", "var: ensure: absent, force: true", "force would remove the state directory of settle in DIR/var"},
		{"content for the name of a directory", "d/: content: a", "the path ends in /, but a file is written there"},
		{"a whole label as setype", `f: setype: "system_u:object_r:bin_t:s0"`, `"system_u:object_r:bin_t:s0" is not the name of an SELinux type`},
		{"decrypt without a source", "f: content: a, decrypt: true", "decrypt is for a source that is one encrypted file of this machine"},
		{"a target that needs a shell", "l: ensure: link, target: ~/a", "~ is not expanded here"},
	} {
		t.Run(row.name, func(t *testing.T) {
			var messages []string
			for _, problem := range p.read(declareFiles(row.declaration)).Problems {
				messages = append(messages, strings.ReplaceAll(problem.Message, p.dir, "DIR"))
			}
			if got := strings.Join(messages, "\n"); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

func TestWhatADeclarationWrites(t *testing.T) {
	ccm := func(properties string) string { return "ccm: {resources: [file: [DIR/d/f: {" + properties + "}]]}" }
	withDefaults := func(defaults, declaration string) string {
		return "defaults: {file: {" + defaults + "}}\nresources:\n" + declareFiles(declaration)
	}
	for _, row := range []struct{ name, entries, yaml, want string }{
		{"a template", "in=${self.name}", declareFiles("d/f: template: in"), "f 0644 d/f"},
		{"a Jinja template", "in={{1+1}}", declareFiles("d/f: jinja: in"), "f 0644 2"},
		{"the clear text of an encrypted source, privately", "in.age", declareFiles("d/f: source: in.age, decrypt: true"), "f 0600 clear"},
		{"a path with a final slash is a directory", "", declareFiles("d/f/:"), "f 0755/"},
		{"its own source wins over default content", "in", withDefaults("content: default", "d/f: source: in"), "f 0644 old"},
		{"its own content wins over a default source", "in", withDefaults("source: in", "d/f: content: own"), "f 0644 own"},
		{"a directory ignores a default source", "in", withDefaults("source: in", "d/f: ensure: directory"), "f 0755/"},
		{"a file ignores defaults for trees", "", withDefaults("purge: true, recurse_owner: true, recurse_mode: true", "d/f: content: a"), "f 0644 a"},
		{"CCM makes a readable directory searchable", "", ccm(`ensure: directory, mode: "0640"`), "f 0750/"},
		{"CCM removes an empty directory without force", "d/f/", ccm(`ensure: absent, mode: "0644"`), ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			p := newPlayground(t, "d/ "+row.entries)
			if got := p.walk(row.yaml, engine.Apply); !strings.HasPrefix(got, "changed") {
				t.Error(got)
			}
			p.expect(p.list("d"), row.want)
		})
	}
}

func TestSecretsAndEncryptedFilesInACheck(t *testing.T) {
	const (
		vault  = "src/v=$ANSIBLE_VAULT;1.1;AES256 d/"
		advice = "; for its clear text, move it out of the directory, and give it a resource of its own with decrypt: true"
	)
	for _, row := range []struct{ name, entries, declaration, want string }{
		{"a secret in a file that is declared public", "", `f: content: hunter2, mode: "0644"`, "missing"},
		{"a secret in a private file", "", `f: content: hunter2, mode: "0640"`, "missing"},
		{
			"a vault in a copy is refused", vault, copiedTree,
			"error: the source of DIR/d/v is encrypted with ansible-vault" + advice + "; decrypt: false copies it as it is",
		},
		{"decrypt: false copies it", vault, copiedTree + ", decrypt: false", "v: missing"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			p.expect(p.describe(p.check("resources:\n"+declareFiles(row.declaration), model.Ask{})), row.want)
		})
	}
}

func TestEncryptedSourceWithoutDecryptGetsANote(t *testing.T) {
	p := newPlayground(t, "key.age")
	for properties, want := range map[string]int{"": 1, ", decrypt: false": 0} {
		if notes := p.read(declareFiles("f: source: key.age" + properties)).Warnings; len(notes) != want || want > 0 && !notes[0].Note {
			t.Errorf("source: key.age%s: %v, want %d notes", properties, notes, want)
		}
	}
}

func TestDiffOfACopyHidesASensitiveEntry(t *testing.T) {
	p := newPlayground(t, "src/a=public src/b=private d/")
	d, err := p.check(declareFiles(copiedTree, "d/b: sensitive: true"), model.Ask{})
	if err != nil {
		t.Fatal(err)
	}
	p.expect(listChangedLines(d.Diff), "+public ***")
}

// A later manifest may no longer declare the secret, and its diff must not show the line that it removes.
func TestDiffHidesASecretThatAFileHeldBefore(t *testing.T) {
	p := newPlayground(t, "f=hunter2")
	found, err := p.check(declareFiles("f: content: hunter2"), model.Ask{
		RemembersState: true,
	})
	if err != nil || found.Act {
		t.Fatalf("%+v, %v", found, err)
	}
	p.world.Redact = nil
	if d, err := p.check(declareFiles("f: content: public"), model.Ask{
		Last: model.LastRun{State: found.LastState},
	}); err != nil || !d.Act || strings.Contains(d.Diff, "hunter2") {
		t.Errorf("diff %q, error %v", d.Diff, err)
	}
}

func TestBackupFailsWithoutAStateDirectory(t *testing.T) {
	p := newPlayground(t, "f")
	p.world.StateDir = ""
	yaml := declareFiles("f: content: new, backup: true")
	if d, err := p.check(yaml, model.Ask{
		Preview: true,
	}); err != nil || len(d.Obstacles) != 1 {
		t.Errorf("obstacles %v, error %v", d.Obstacles, err)
	}
	if got := p.walk(yaml, engine.Apply); !strings.HasPrefix(got, "failed") {
		t.Error(got)
	}
	p.expect(standing(t, p.path("f")), "0644 old")
}
