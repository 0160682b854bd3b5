//go:build unix

package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// setUpGo plays actions/setup-go, which puts its Go first in PATH for the rest of the job.
func (p *pipelineRun) setUpGo(with map[string]string) {
	p.t.Helper()
	if !regexp.MustCompile(`^1\.\d+$`).MatchString(with["go-version"]) || with["check-latest"] != "true" {
		p.t.Errorf("setup-go gets %v, which is not the newest patch", with)
	}
	p.must(os.MkdirAll(filepath.Join(p.dir, "toolcache"), 0o700))
	p.put("toolcache/go", goStandIn, 0o700)
	p.path = filepath.Join(p.dir, "toolcache") + ":" + p.path
}

func TestActionLeavesTheJobItsGo(t *testing.T) {
	p := newPipelineRun(t)
	p.job(map[string]string{})
	p.put("bin/go", "#!/bin/sh\necho the Go of the job\n", 0o700)
	for range 2 {
		p.action("settle", map[string]string{"command": "validate", "version": "source"})
		p.log.Reset()
		if err := p.run("go version", nil); err != nil || p.failed || !strings.Contains(p.log.String(), "the Go of the job") {
			t.Errorf("%v, failed %v:\n%s", err, p.failed, &p.log)
		}
	}
}

// cachedRun applies the site with the action, on a new runner each time.
type cachedRun struct {
	*pipelineRun
	more string // keys of the manifest
}

// newCachedRun returns a site whose manifest ignores missing state, so that only a cache delivers a refresh.
func newCachedRun(t *testing.T) *cachedRun {
	t.Helper()
	return &cachedRun{newPipelineRun(t), "on_missing_state: ignore\n"}
}

func (r *cachedRun) apply(run int, keys ...string) {
	r.t.Helper()
	r.job(map[string]string{"github.run_id": fmt.Sprint(run), "github.run_attempt": "1"})
	r.put("checkout/settle.yaml", r.more+site, 0o600)
	for _, key := range keys {
		r.failed = false
		r.action("settle", map[string]string{"state-key": key})
	}
}

func TestStateKeyIsNotThePrefixOfAnother(t *testing.T) {
	r := newCachedRun(t)
	r.deploys(func() { r.apply(1, "site") }, func() {
		r.apply(2, "site", "site-eu") // site-eu knows of nothing that is owed
		r.apply(3, "site")
	})
	r = newCachedRun(t)
	r.apply(1, "site")
	r.put("machine/up", "", 0o600)
	if r.apply(2, "site-eu"); r.text("machine/log") != "" {
		t.Error("site-eu got the state of site")
	}
	if r.apply(3, "site"); r.text("machine/log") != "reloaded\n" {
		t.Errorf("site got the state of site-eu:\n%s", &r.log)
	}
}

func TestEachApplyOfARunSavesItsState(t *testing.T) {
	r := newCachedRun(t)
	r.put("machine/app", "", 0o600)
	r.apply(1, "site")
	r.must(os.Remove(filepath.Join(r.dir, "machine/app")))
	r.deploys(func() { r.apply(1, "site") }, func() { r.apply(2, "site") })
}

func TestLostCacheRefreshesUnlessTheManifestDecides(t *testing.T) {
	for more, want := range map[string]string{"": "reloaded\n", "on_missing_state: ignore\n": ""} {
		r := newCachedRun(t)
		r.more = more
		r.apply(1, "site")
		r.caches = nil
		r.put("machine/up", "", 0o600)
		if r.apply(2, "site"); r.failed || r.text("machine/log") != want {
			t.Errorf("with %q: failed %v, reloads %q:\n%s", more, r.failed, r.text("machine/log"), &r.log)
		}
	}
}

func TestCachesOfTheFirstActionAreRestored(t *testing.T) {
	for key, want := range map[string]string{"settle-site-21-1": "reloaded\n", "settle-site-eu-21-1": "", "settle-site-2-21-1": ""} {
		r := newCachedRun(t)
		r.apply(21, "site")
		r.caches[0].key = key
		r.put("machine/up", "", 0o600)
		if r.apply(22, "site"); r.failed || r.text("machine/log") != want {
			t.Errorf("from %s: failed %v, reloads %q:\n%s", key, r.failed, r.text("machine/log"), &r.log)
		}
	}
}
