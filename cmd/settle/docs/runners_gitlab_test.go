//go:build linux

package docs

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
)

// gitlab runs the committed pipeline under gitlab-ci-local, in a new clone. All clones share the caches.
func (p *project) gitlab(flags string) pipeline {
	p.t.Helper()
	p.runs++
	return p.start(fmt.Sprintf(`git clone -q /srv/repository /srv/builds/%d
		cd /srv/builds/%[1]d
		git remote set-url origin https://gitlab.example/example/site.git
		chmod -R a+w . # as after a clone with umask 0000
		mkdir .gitlab-ci-local
		ln -s /srv/ci/caches .gitlab-ci-local/cache
		gitlab-ci-local --json-schema-validation=false --variable GITLAB_CI=true --variable CI_PROJECT_ID=1 %s`, p.runs, flags))
}

// mergeRequest runs the pipeline of merge request 7, which comes from the project with this id.
// It runs without --shell-isolation, which would delete plan.md before after_script. So it has no cache,
// like a merge request on GitLab.
func (p *project) mergeRequest(source int) pipeline {
	p.t.Helper()
	return p.gitlab(fmt.Sprintf(`--unset-variable CI_COMMIT_BRANCH --variable CI_PIPELINE_SOURCE=merge_request_event \
		--variable CI_MERGE_REQUEST_IID=7 --variable CI_MERGE_REQUEST_SOURCE_PROJECT_ID=%d \
		--variable CI_API_V4_URL=http://gitlab.example/api/v4 --variable SETTLE_TOKEN=stand-in`, source))
}

// serveNotes stands in for GitLab's API, and returns the notes that merge request 7 gets.
// The machine has its own network, so its curl connects through a socket in the shared directory.
func (p *project) serveNotes() <-chan string {
	p.t.Helper()
	listener, err := net.Listen("unix", filepath.Join(p.m.Share, "api"))
	if err != nil {
		p.t.Fatal(err)
	}
	notes := make(chan string, 10)
	mux := http.NewServeMux()
	mux.HandleFunc("POST /api/v4/projects/1/merge_requests/7/notes", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Private-Token") != "stand-in" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		notes <- r.PostFormValue("body")
	})
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: mux}}
	server.Start()
	p.t.Cleanup(server.Close)
	p.shell("echo unix-socket = /share/api >/root/.curlrc")
	return notes
}

func testGitLab(t *testing.T, p *project, config string) {
	t.Helper()
	p.commit(".gitlab-ci.yml", config)
	notes := p.serveNotes()
	r := p.mergeRequest(2).mustPass()
	p.check(r, "a fork to run no command and no guard", `test "$(ls)" = banner`)
	if !strings.Contains(r.log, "file#/srv/target/app.conf") {
		t.Errorf("the fork has no plan:\n%s", r.log)
	}
	r = p.mergeRequest(1).mustPass()
	p.check(r, "a plan to change nothing", "test ! -e app.conf")
	if len(notes) != 1 || !strings.Contains(<-notes, "app.conf") {
		t.Errorf("want one note with the plan:\n%s", r.log)
	}

	if strings.Contains(r.log, "another user may") {
		t.Errorf("the checkout is still writable by others:\n%s", r.log)
	}

	deploy := func() pipeline { return p.gitlab("--shell-isolation") }
	r = deploy().mustPass()
	p.checkReloads(r, 1)
	p.check(r, "the reports as artifacts", fmt.Sprintf("test -s /srv/builds/%d/.gitlab-ci-local/artifacts/apply/settle.html", p.runs))
	p.testDeployments(deploy).mustShowOutput()
	p.testLostCache(deploy)
	p.testDriftSchedule(deploy)
}

func (p *project) testDriftSchedule(deploy func() pipeline) {
	p.t.Helper()
	const warning = "WARN  drift" // in the summary of gitlab-ci-local, for a failure that is allowed
	schedule := func(hasDrift bool) pipeline {
		p.t.Helper()
		r := p.gitlab("--shell-isolation --variable CI_PIPELINE_SOURCE=schedule").mustPass()
		if strings.Contains(r.log, warning) != hasDrift {
			p.t.Fatalf("the job drift must warn: %t\n%s", hasDrift, r.log)
		}
		p.checkReloads(r, 0)
		return r
	}
	schedule(false)
	p.shell("echo edited >/srv/target/app.conf")
	p.check(schedule(true), "the schedule to leave the edit alone", "grep -x edited app.conf")
	p.oweRefresh(deploy)
	schedule(true) // only the cached state shows this drift
}
