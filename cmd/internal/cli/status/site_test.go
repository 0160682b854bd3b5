package status

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

func hideSecret(text string) string { return strings.ReplaceAll(text, "hunter2", "***") }

func TestTheStatusThatAHostSends(t *testing.T) {
	const good = `{"host": "other", "state": "deferred", "exit_code": 75}`
	for _, c := range []struct {
		rule    string
		outcome runinfo.HostRun
		answer  string
		want    string
	}{
		{"the answer counts, under the name that the user gave", runinfo.HostRun{}, good, "web1 deferred 75 error=false"},
		{"the host did not answer", runinfo.HostRun{Connection: runinfo.Unreachable, Report: model.Report{Error: "refused"}}, "", "web1 unreachable 75 error=true"},
		{"the command has failed there", runinfo.HostRun{Report: model.Report{ExitCode: exit.Denied}}, good, "web1 unknown 1 error=true"},
		{"the answer is no JSON", runinfo.HostRun{}, "Welcome", "web1 unknown 1 error=true"},
	} {
		var site Site
		c.outcome.Host = "web1"
		site.Receive(&c.outcome, c.answer, hideSecret)
		h := site.Hosts[0]
		if got := fmt.Sprintf("%s %s %d error=%t", h.Host, h.State, h.ExitCode, h.Error != ""); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestAStatusLosesTheSecretsThatItsHostDoesNotKnow(t *testing.T) {
	running := model.RunRecord{Run: "running"}
	sent := render.HostStatus{
		Last: &model.RunRecord{}, Error: "hunter2", Rejected: &model.RefusedRun{Error: "hunter2"}, Running: &running,
		Runs: []runinfo.PastRun{{RunRecord: running}, {Refusal: "hunter2"}, {Report: &model.Report{Error: "hunter2"}}},
	}
	var site Site
	site.Receive(&runinfo.HostRun{}, string(render.Document(sent)), hideSecret)
	if got := string(render.Document(site)); strings.Count(got, "***") != 4 {
		t.Errorf("got %s", got)
	}
	if runs := site.Hosts[0].Runs; !runs[0].Running || runs[1].Running {
		t.Errorf("the wrong run is running: %+v", runs)
	}
}

func TestOneFailedHostOutweighsOneThatWaits(t *testing.T) {
	site := Site{Hosts: []render.HostStatus{{ExitCode: exit.Later}, {ExitCode: exit.Failed}, {}}}
	if got := site.Ending().Refused.Code; got != exit.Failed {
		t.Errorf("got the exit code %d", got)
	}
}

func TestHowFarAHostIsBehind(t *testing.T) {
	project := t.TempDir()
	git := func(args ...string) string {
		cmd := exec.Command("git", append([]string{"-c", "user.name=ana", "-c", "user.email=ana@example.org"}, args...)...)
		cmd.Dir = project
		cmd.Env = []string{"GIT_CONFIG_NOSYSTEM=1"}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("git %s: %v: %s", args[0], err, out)
		}
		return strings.TrimSpace(string(out))
	}
	if err := os.WriteFile(filepath.Join(project, "settle.yaml"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	git("init")
	git("add", ".")
	git("commit", "-m", "first")
	git("commit", "--allow-empty", "-m", "second")
	other := strings.Repeat("a", 40)
	for _, c := range []struct {
		rule, dir, commit string
		behind            int
		lacks             bool
	}{
		{"the host has the commit of the checkout", project, git("rev-parse", "HEAD"), 0, false},
		{"the checkout is a commit ahead", project, git("rev-parse", "HEAD~"), 1, false},
		{"the host is on a newer commit or on another branch", project, other, 0, true},
		{"the apply has recorded no commit", project, "", 0, false},
		{"the project is not in git", t.TempDir(), other, 0, false},
	} {
		site := Site{Hosts: []render.HostStatus{{Last: &model.RunRecord{RunOrigin: model.RunOrigin{Commit: c.commit}}}, {}}}
		site.CompareCommits(t.Context(), c.dir)
		if h := site.Hosts[0]; h.Behind != c.behind || h.LacksCommit != c.lacks {
			t.Errorf("%s: got %d behind, not in the checkout: %t", c.rule, h.Behind, h.LacksCommit)
		}
	}
}
