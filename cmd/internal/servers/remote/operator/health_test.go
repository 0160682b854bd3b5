package operator

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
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
		{"the host did not answer", runinfo.HostRun{Connection: runinfo.Unreachable, Error: "refused"}, "", "web1 unreachable 75 error=true"},
		{"the command has failed there", runinfo.HostRun{ExitCode: exit.Denied}, good, "web1 unknown 1 error=true"},
		{"the answer is no JSON", runinfo.HostRun{}, "Welcome", "web1 unknown 1 error=true"},
	} {
		var site health.SiteStatus
		c.outcome.Host = "web1"
		CollectStatus(&site)(&c.outcome, c.answer, hideSecret)
		h := site.Hosts[0]
		if got := fmt.Sprintf("%s %s %d error=%t", h.Host, h.State, h.ExitCode, h.Error != ""); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestAStatusLosesTheSecretsThatItsHostDoesNotKnow(t *testing.T) {
	running := model.RunRecord{Run: "running"}
	sent := health.Status{
		Last: &model.RunRecord{}, Error: "hunter2", Rejected: &model.RefusedRun{Error: "hunter2"}, Running: &running,
		Runs: []runinfo.PastRun{{RunRecord: running}, {Refusal: "hunter2"}, {Report: &model.Report{Error: "hunter2"}}},
	}
	var site health.SiteStatus
	CollectStatus(&site)(&runinfo.HostRun{}, string(render.Document(sent)), hideSecret)
	if got := string(render.Document(site)); strings.Count(got, "***") != 4 {
		t.Errorf("got %s", got)
	}
	if runs := site.Hosts[0].Runs; !runs[0].Running || runs[1].Running {
		t.Errorf("the wrong run is running: %+v", runs)
	}
}

func TestTheFaultsThatAHostSends(t *testing.T) {
	const good = `{"host": "other", "exit_code": 1, "faults": [{"id": "check:a"}]}`
	for _, c := range []struct {
		rule    string
		outcome runinfo.HostRun
		answer  string
		want    string
	}{
		{"the answer counts, under the name that the user gave", runinfo.HostRun{}, good, "web1 1 faults=1 error=false"},
		{"the host is unreachable", runinfo.HostRun{Connection: runinfo.Unreachable, Error: "refused"}, "", "web1 75 faults=0 error=true"},
		{"the command has failed there", runinfo.HostRun{ExitCode: exit.Denied}, good, "web1 1 faults=0 error=true"},
		{"the answer is no JSON", runinfo.HostRun{}, "Welcome", "web1 1 faults=0 error=true"},
	} {
		var site health.SiteFaults
		c.outcome.Host = "web1"
		CollectFaults(&site)(&c.outcome, c.answer, strings.Clone)
		h := site.Hosts[0]
		got := fmt.Sprintf("%s %d faults=%d error=%t", h.Host, site.Ending().Refused.Code, len(h.Faults), h.Error != "")
		if got != c.want || h.Faults == nil { // the JSON always has a list
			t.Errorf("%s: got %q, want %q: %+v", c.rule, got, c.want, h)
		}
	}
}
