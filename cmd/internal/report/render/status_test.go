package render

import (
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

var morning = time.Date(2026, 1, 2, 8, 0, 0, 0, time.UTC)

func siteOfFour() []health.Status {
	ran := func(ago time.Duration, code int, origin model.RunOrigin) *model.RunRecord {
		at := morning.Add(-ago)
		return &model.RunRecord{Run: at.Format("20060102T150405Z") + "-k3pd7q", Started: at, User: "root", ExitCode: &code, RunOrigin: origin}
	}
	db := ran(12*time.Minute, 0, model.RunOrigin{Timer: "settle.timer", Commit: "a1b2c3d4"})
	held := ran(2*time.Hour, 1, model.RunOrigin{Operator: "ana@laptop", Commit: "a1b2c3d4"})
	refused := ran(72*time.Hour, 65, model.RunOrigin{Timer: "cron", Commit: "9f8e7d6c"})
	return []health.Status{
		{Host: "db1", State: health.HostOK, Time: morning, Last: db, Repaired: []string{"a", "b", "c"}, NeedsReboot: true, Runs: []runinfo.PastRun{{RunRecord: *db}}},
		{
			Host: "web1", State: health.HostHeld, ExitCode: 1, Time: morning, Last: held,
			Held: &model.Held{Resources: []string{"file#app"}, Worse: []string{"check:site"}},
			Runs: []runinfo.PastRun{{RunRecord: *held, Report: new(applyReport())}, {RunRecord: *ran(3*time.Hour, 0, db.RunOrigin)}},
		},
		{
			Host: "web2", State: health.HostFailed, ExitCode: 1, Time: morning, Last: refused, Behind: 2,
			Problem: &model.Pos{File: "settle.yaml", Line: 4, Column: 7}, Runs: []runinfo.PastRun{{RunRecord: *refused, Refusal: "the manifest does not load"}},
		},
		{Host: "web3", State: health.HostUnreachable, ExitCode: 75, Error: "<img src=x>"},
	}
}

func TestStatusHasOneLineForEachHost(t *testing.T) {
	want := `db1   ok           12m ago  timer  a1b2c3d             a reboot is due; 3 repaired since yesterday: a, b, c
web1  held         2h ago   ana    a1b2c3d             file#app was undone: check:site failed; correct the manifest and apply
web2  failed       3d ago   timer  9f8e7d6 (2 behind)  the manifest does not load: settle.yaml:4:7
web3  unreachable                                      <img src=x>
`
	hosts := siteOfFour()
	if got := string(StatusText(hosts, Options{})); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	hosts[3].Error = "\x1b[2J"
	for _, width := range []int{60, 80, 90} {
		for line := range strings.Lines(string(StatusText(hosts, Options{Columns: width}))) {
			if len(line) > width+1 || strings.Contains(line, "\x1b") {
				t.Errorf("with %d columns: %q", width, line)
			}
		}
	}
}

func TestStatusShowsARefusalOnce(t *testing.T) {
	h := siteOfFour()[2]
	h.Problem, h.IsRefused, h.Error = nil, true, "no way"
	h.Rejected = &model.RefusedRun{RunRecord: *h.Last, Error: h.Error}
	if got := string(StatusText([]health.Status{h}, Options{})); strings.Count(got, h.Error) != 1 {
		t.Errorf("got %q", got)
	}
}

func TestThePageCountsAMistakenHost(t *testing.T) {
	hosts := []health.Status{{Host: "db1", State: health.HostOK}, {Host: "web1", State: health.HostOK, KnownAs: "db1", IsMistaken: true}}
	const want = "<title>shop: settle status, 1 mistaken, 1 ok</title>"
	if page := string(StatusPage("shop", morning, hosts)); !strings.Contains(page, want) {
		t.Errorf("the page lacks %s", want)
	}
}

func TestQuietStatusShowsABadTimer(t *testing.T) {
	for state, want := range map[health.TimerState]string{health.TimerOK: "", health.TimerFailed: "db1  ok  the last run of settle.service has failed\n"} {
		hosts := []health.Status{{Host: "db1", State: health.HostOK, Timer: &health.TimerStatus{Service: "settle.service", State: state}}}
		if got := string(StatusText(hosts, Options{Quiet: true})); got != want {
			t.Errorf("%s: got %q, want %q", state, got, want)
		}
	}
}

func walkTheSite(t *testing.T, c *chromium) {
	t.Helper()
	shows := func(want string) {
		t.Helper()
		c.until(`[...document.querySelectorAll(".host, article")].filter((e) => e.offsetParent).map((e) => e.id).join() === "` + want + `"`)
	}
	c.open(StatusPage("shop", morning, siteOfFour()), ".html")
	shows("")
	if got := c.text(`document.querySelector(".hosts tbody tr:last-child").innerText`); !strings.Contains(got, "<img src=x>") {
		t.Errorf("the last host is shown as %q", got)
	}
	c.click(`.hosts a[href="#h1"]`)
	shows("h1")
	c.click(`#h1 .index a`)
	shows("h1,r1")
	for _, scheme := range []string{"dark", "light"} {
		c.media("screen", scheme)
		var got struct{ Low []string }
		if c.eval(&got, contrast); len(got.Low) > 0 {
			t.Errorf("%s: low contrast: %q", scheme, got.Low)
		}
	}
	c.eval(nil, `scrollTo(0, 0)`)
	c.screenshot("status", 1200, 1200)
	c.click(`.hosts a[href="#r3"]`)
	shows("h2,r3")
	if got := c.text(`document.querySelector("#r3").innerText`); !strings.Contains(got, "the manifest does not load") {
		t.Errorf("the refused run is shown as %q", got)
	}
	c.quiet()
}

func TestStatusShowsTheFirstFaultWithoutItsAdvice(t *testing.T) {
	h := health.Status{Time: morning, Checked: morning, Faults: []model.Fault{
		{ID: "alert:disk", Text: "/ is full; delete something", Since: morning.Add(-2 * time.Hour)},
		{ID: "check:site", Text: "502"},
		{ID: "service#app", Text: "stopped"},
	}}
	if got, want := remarkOnFaults(&h), "alert:disk (for 2h): / is full; settle check shows 2 more faults"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
