package render

import (
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/tier"
)

func TestOwedListsRefreshesAndUnfinished(t *testing.T) {
	t.Parallel()
	rows := []struct {
		name  string
		debts []OwedRefresh
		marks []Unfinished
		want  string
	}{
		{"nothing", nil, nil, "nothing is owed\n"},
		{"each in words", []OwedRefresh{
			{ID: "exec#s", By: "exec#p", SinceRun: "1"},
			{ID: "exec#lost", SinceRun: "1"},
			{ID: "exec#old", By: "exec#p", SinceRun: "1", Now: "exec#new"},
			{ID: "exec#gone\n", By: "exec#p", SinceRun: "2", Orphan: true},
		}, []Unfinished{{ID: "exec#m", Run: "3"}},
			"exec#s        refresh owed   by exec#p since run 1\n" +
				"exec#lost     refresh owed   because the state was missing in run 1\n" +
				"exec#old      refresh owed   by exec#p since run 1, is now exec#new\n" +
				`exec#gone\n   refresh owed   by exec#p since run 2; it is gone from the manifest: give a renamed resource this name as alias, or run settle forget 'exec#gone\n'` + "\n" +
				"exec#m        unfinished     by run 3: it runs again, even if its creates paths exist\n"},
	}
	for _, row := range rows {
		if got := string(Owed(row.debts, row.marks, 0)); got != row.want {
			t.Errorf("%s:\n%s\nwant\n%s", row.name, got, row.want)
		}
	}
}

func TestHistoryListsRunsInColumns(t *testing.T) {
	t.Parallel()
	if got := string(History(nil, 0)); got != "no runs yet\n" {
		t.Errorf("none: %q", got)
	}
	exit := 1
	ended := model.RunRecord{Run: "20260102T030405Z-abcdef", Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), User: "alice", DurationMS: 1900, ExitCode: &exit}
	ended.Summary.Total, ended.Summary.Count[model.Failed], ended.Summary.Count[model.Stable], ended.Summary.Owed = 3, 1, 2, 1
	killed, going := ended, ended
	killed.Run, killed.ExitCode, killed.User = "20260102T030000Z-ghjkmn", nil, "bob"
	going.Run, going.ExitCode, going.Running = "20260103T030000Z-pqrstu", nil, true
	want := "20260103T030000Z-pqrstu   2026-01-02 03:04:05   alice   is running\n" +
		"20260102T030405Z-abcdef   2026-01-02 03:04:05   alice   exit 1   0 changed, 1 failed, 2 unchanged in 1.9s, 1 refresh owed\n" +
		"20260102T030000Z-ghjkmn   2026-01-02 03:04:05   bob     was killed\n"
	if got := string(History([]model.RunRecord{going, ended, killed}, 0)); got != want {
		t.Errorf("\n%s\nwant\n%s", got, want)
	}
	if got, want := string(RunHeader(&ended)), "run 20260102T030405Z-abcdef of 2026-01-02 03:04:05 by alice: exit 1\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestHistoryPageLinksEachRunToItsReport(t *testing.T) {
	failed, stored := new(1), applyReport()
	stored.Times = []model.Times{{FromMS: 1, ToMS: 400}}
	records := []model.RunRecord{
		{Run: "20260103T030405Z-cccccc", User: "<b>", Summary: model.Summary{Total: 20}, Running: true},
		{Run: stored.Run, Started: stored.Started, DurationMS: stored.DurationMS, User: "alice", ExitCode: failed, Summary: stored.Summary},
		{Run: "20260101T030405Z-aaaaaa", DurationMS: 40, User: "alice", ExitCode: new(0), Summary: model.Summary{Total: 20}},
	}
	runs := make([]runinfo.PastRun, len(records))
	for i, r := range records {
		runs[i].RunRecord = r
	}
	runs[1].Report = &stored
	page := HistoryPage("web", "site.yaml", runs)
	golden(t, "history.html", page)
	for _, want := range []string{
		`<a href="#r1">` + stored.Run + `</a>`, `<article class="run-of" id="r1"`, `&lt;b&gt;`,
		`aria-label="Timeline"`, `aria-label="Duration of each run"`,
	} {
		if !strings.Contains(string(page), want) {
			t.Errorf("%s is missing", want)
		}
	}
}

func TestHistoryPageSaysWhyARunHasOnlyItsSummary(t *testing.T) {
	large := &model.Report{Resources: make([]model.ResourceReport, maxIndexResources+1)}
	for want, run := range map[string]runinfo.PastRun{
		"has not ended yet":              {RunRecord: model.RunRecord{Running: true}},
		"killed and left no report":      {},
		"Every resource was as declared": {RunRecord: model.RunRecord{ExitCode: new(0)}},
		"run settle show old":            {RunRecord: model.RunRecord{Run: "old", ExitCode: new(1)}, Report: large},
		`"verdict bad">exit 73<`:         {RunRecord: model.RunRecord{ExitCode: new(73)}},
	} {
		page := string(HistoryPage("web", "site.yaml", []runinfo.PastRun{run}))
		if !strings.Contains(page, want) || !strings.Contains(page, `href="#r0"`) || !strings.Contains(page, `id="r0"`) {
			t.Errorf("%s, the link or its target is missing", want)
		}
	}
}

func TestKeysOfAHistoryActOnTheVisibleRun(t *testing.T) {
	tier.RequireLong(t, "it starts a browser")
	c := startChromium(t)
	defer c.serve(t)()
	c.open(HistoryPage("web", "site.yaml", []runinfo.PastRun{{}, {RunRecord: model.RunRecord{Run: "older"}, Report: new(applyReport())}}), ".html")
	c.click(`.index a[href="#r1"]`)
	c.until(`location.hash === "#r1"`)
	c.key("/")
	if c.number(`document.activeElement.matches("#r1 input") ? 1 : 0`) != 1 {
		t.Error("/ does not lead to the filter of the run")
	}
	c.quiet()
}
