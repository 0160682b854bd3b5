//go:build unix

package main

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"
)

const changedManifest = `name: web
vars:
  root: {type: string, required: true}
resources:
  - file:
      - page:
          path: ${var.root}/page
          content: "two\n"
      - motd:
          path: ${var.root}/motd
          content: "hello\n"
  - exec:
      - count:
          provider: shell
          command: echo >>${var.root}/ran
          unless: echo >>${var.root}/asked; false
          cwd: /
          require: file#page
`

// rollout --plan: every machine plans a release that is not open, and nothing happens.
func TestPreviewOfARollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2", "web3")
	w.agents("web1", "web2", "web3")
	w.write("site/settle.yaml", changedManifest)
	w.ok("publish", "site", "--name", "web", "--sign", "key")
	w.sh("echo hello >web3/motd")
	const want = `create: 2 resources on 2 machines
change: 3 resources on 3 machines
may run: 3 resources on 3 machines
3 machines: exec#count may run: unless not read
3 machines: file#page change: content (the manifest changed)
  on web1:
    --- …/web1/page
    +++ …/web1/page
    @@ -1 +1 @@
    -one
    +two
  on web2:
…
2 machines: file#motd create: missing
…
    +hello
3 machines: 3 done, 0 failed, 0 silent or not done
`
	if got, code := w.try("rollout", "web@2", "--plan", "--detailed-exitcode", "--signers", "allowed_signers"); !looksLike(want, strings.TrimSpace(got)) || code != exitChanges {
		t.Errorf("exits %d\n%s", code, got)
	}
	for _, left := range []string{"web1/asked", "web1/ran", "web1/motd", "web1/agent/releases/web/preview"} {
		if _, err := os.Stat(w.path(left)); err == nil {
			t.Errorf("a preview has left %s", left)
		}
	}
	if got := w.ok("machines"); strings.Count(got, "web@1   ok") != 3 {
		t.Errorf("a preview has changed where the machines stand\n%s", got)
	}
	// Guards answer what is not known without them.
	var answer sum
	if err := json.Unmarshal([]byte(w.ok("rollout", "web@2", "--plan", "--guards", "--to", "web1", "-o", "json")), &answer); err != nil {
		t.Fatal(err)
	}
	if answer.Machines != 1 || answer.Kinds["may run"].Machines+answer.Kinds["run"].Machines != 1 {
		t.Errorf("with guards: %+v", answer)
	}
	if got := w.read("web1/asked"); got == "" {
		t.Error("--guards has run no guard")
	}
	// What a machine would refuse to take up, it refuses to plan.
	w.sh("ssh-keygen -q -t ed25519 -N '' -f stranger")
	w.ok("publish", "site", "--name", "web", "--sign", "stranger")
	out, code := w.try("rollout", "web@3", "--plan")
	if code != exitFailed || !strings.Contains(out, "3 machines: web@3: refused: the release is not accepted: the signing key is not in allowed_signers\n") {
		t.Errorf("an unknown signer: exits %d\n%s", code, out)
	}
	if out, code := w.try("rollout", "web@9", "--plan"); code != exitUnreadable || !strings.Contains(out, "web@9 was not published in fleet demo") {
		t.Errorf("a release that is not there: exits %d\n%s", code, out)
	}
	if out, code := w.try("rollout", "web@2"); code != exitUsage || !strings.Contains(out, "missing flags: --sign=KEY") {
		t.Errorf("without a key: exits %d\n%s", code, out)
	}
}

func TestPreviewSeesTheStateOfTheCurrentRelease(t *testing.T) {
	t.Parallel()
	const (
		head      = "name: web\nprune: true\nvars: {root: {type: string, required: true}}\nresources:\n"
		page      = "  - file: [page: {path: '${var.root}/page', content: a}]\n"
		motd      = "  - file: [motd: {path: '${var.root}/motd', content: a}]\n"
		relative  = "  - file: [local: {path: local.conf, content: a}]\n"
		snapshot  = "{ ls web1; readlink web1/agent/releases/web/current; }"
		migration = "  - exec: [migrate: {command: sh ./migrate.sh, inputs: migrate.sh}]\n"
	)
	w := newWorld(t, "", "web1")
	w.agents("web1")
	for n, c := range []struct{ name, resources, script, want, unwanted string }{
		{"a new command", page + motd + migration, "true", "exec#migrate", "remove"},
		{"the same files", page + motd + migration, "true", "nothing to do", "exec#migrate"},
		{"a removal", page + migration + relative, "true", "remove: 1 resource", "exec#migrate"},
		{"a changed input, and a relative path that stays declared", page + migration + relative, ":", "input migrate.sh changed\n", "remove"},
	} {
		w.write("site/settle.yaml", head+c.resources)
		w.write("site/migrate.sh", c.script)
		w.ok("publish", "site", "--name", "web", "--sign", "key", "--allow-relative")
		version := "web@" + strconv.Itoa(n+2)
		w.sh(snapshot + " >before")
		if got := w.ok("rollout", version, "--plan"); !strings.Contains(got, c.want) || strings.Contains(got, c.unwanted) {
			t.Errorf("%s: want %q without %q:\n%s", c.name, c.want, c.unwanted, got)
		}
		w.sh(snapshot + " | diff before -")
		w.ok("rollout", version, "--sign", "key")
	}
}
