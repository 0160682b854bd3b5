//go:build unix

package main

import (
	"strings"
	"testing"
)

func TestAnUndoneReleaseIsHeldUntilAPersonAsks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.round("web1")
	w.write("site/settle.yaml", strings.Replace(siteManifest, "one", "two", 1)+
		`checks: {page: {command: "grep -qs one page forgiven", cwd: "${var.root}", patience: 0s}}`+"\n")
	w.ok("publish", "site", "--name", "web", "--sign", "key")
	w.ok("open", "web@2", "--sign", "key")
	for _, want := range []string{"undone because of check:page", "held after an undo: file#page"} {
		out, code := w.try("agent", "--once", "--config", "web1/fleet.yaml")
		if shown, _ := w.try("machines"); code != exitFailed || !strings.Contains(shown, "failed") || !strings.Contains(shown, want) || w.read("web1/page") != "one\n" {
			t.Fatalf("no %q after exit %d\n%s\n%s", want, code, out, shown)
		}
	}
	w.write("web1/forgiven", "one\n")
	agent := w.command("settle-fleet", "agent", "--config", "web1/fleet.yaml")
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = agent.Process.Kill()
		_ = agent.Wait()
	})
	w.until(func() bool {
		_, code := w.try("run", "web1")
		return code == 0 && w.read("web1/page") == "two\n"
	})
}
