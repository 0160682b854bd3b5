//go:build linux

package docs

import (
	"strings"
	"testing"
)

// shopMakefile records each build. The program answers with the files of its directory.
const shopMakefile = `build/shop: shop
	echo >>/srv/target/builds
	install -D shop $@
test:
	sh -n shop
`

const shopProgram = "#!/bin/sh\nexec python3 -m http.server --bind 127.0.0.1 $PORT\n"

// testReleaseWorkflow runs the example release.yml with the manifests of artifacts.md. The runner is both hosts,
// so production needs no change if it gets the file that staging has got.
func testReleaseWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.m.Install(t, "sudo make curl python3")
	p.serveSSH("staging.example.org shop.example.org")
	blocks, err := parsePage(readFile(t, "servers", "artifacts.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range blocks {
		if name, isFile := b.mark("file"); isFile {
			p.commit(name, b.text)
		}
	}
	p.shell("cd /srv/repository; settle type add app")
	p.commit("Makefile", shopMakefile)
	p.commit("shop", shopProgram)
	const (
		show       = "curl -fsS --noproxy '*' http://127.0.0.1:8000/shop; ls /opt/settle-app/shop/commits"
		production = "`shop.example.org: shop`: 0 changed" // the summary of its job
	)
	r := p.act(workflow, push).mustPass()
	p.check(r, "one build", `test "$(wc -l <builds)" = 1`)
	if !strings.Contains(r.log, production) || strings.Contains(r.log, "shop.tar.gz is missing") {
		t.Errorf("production has not got the artifact of staging:\n%s", r.log)
	}
	deployed := p.shell(show)

	t.Log("a commit with the same program, and then one that crashes on staging")
	p.commit("README", "text")
	p.act(workflow, push).mustPass()
	if now := p.shell(show); now != deployed {
		t.Errorf("the same program is a new version:\n%s\nbefore:\n%s", now, deployed)
	}
	p.commit("shop", "#!/bin/sh\nexit 1\n")
	r = p.act(workflow, push)
	r.mustFail("passes again")
	if strings.Contains(r.log, "shop.example.org") || !strings.HasPrefix(p.shell(show), shopProgram) {
		t.Errorf("the bad release has reached production, or was not undone:\n%s", r.log)
	}
}
