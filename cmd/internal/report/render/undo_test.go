package render

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// undoReports returns an automatic undo, the apply after it, and a plan of settle undo.
func undoReports() []model.Report {
	const earlier = "20260101T030405Z-aaaaaa"
	conf, migrate := outcome("file#/etc/shop.conf", 4, model.Changed, "content differs"), outcome("exec#migrate", 5, model.Changed, "")
	reload := outcome("exec#reload", 6, model.Failed, "exit 1")
	reload.Output, reload.Warnings = "no such process\n", model.Problems{{Message: "the refresh stays owed", Note: true}}
	at := model.Pos{File: "site.yaml", Line: 2, Column: 3}
	undone := report("apply", 1, []model.ResourceReport{conf, migrate})
	undone.Checks = []model.CheckReport{
		{ID: "check:site", Pos: at, Status: model.CheckFailed, Before: model.CheckPassed, AfterUndo: model.CheckPassed, Reason: "exit 22: got []"},
		{ID: "check:mail", Pos: at, Status: model.CheckFailed, Before: model.CheckFailed, AfterUndo: model.CheckFailed, Reason: "exit 1"},
		{ID: "check:db", Pos: at, Status: model.CheckPassed, Before: model.CheckPassed, AfterUndo: model.CheckPassed},
		{ID: "check:late", Pos: at, Status: model.CheckUnasked},
	}
	stayed := []model.Stayed{
		{ID: "exec#migrate", Reason: "it has no undo"},
		{ID: "package#tools", Object: model.PackageObject("jq"), Reason: "a new package stays"},
		{ID: "package#curl", Object: model.PackageObject("curl"), Reason: "a new package stays"},
	}
	undone.Undo = &model.UndoReport{Run: undone.Run, Worse: []string{"check:site"}, Resources: []model.ResourceReport{conf, reload}, Stayed: stayed, Secrets: []string{conf.ID}}
	held := report("apply", 1, []model.ResourceReport{outcome(conf.ID, 4, model.Skipped, "held")})
	held.Manifest, held.Held = "held.yaml", &model.Held{Run: earlier, Resources: []string{conf.ID}}
	manual := report("plan", 0, []model.ResourceReport{outcome(conf.ID, 4, model.WouldRun, "content differs")})
	manual.Undo = &model.UndoReport{Run: earlier, Stayed: stayed[:1]}
	all := []model.Report{undone, held, manual}
	for i := range all {
		all[i].Warnings, all[i].Summary.Owed = nil, 0
	}
	return all
}

func TestChecksAndUndoAsText(t *testing.T) {
	var runs []runinfo.HostRun
	var past []model.RunRecord
	for i, r := range undoReports() {
		r.Host = "web" + string(rune('1'+i))
		runs = append(runs, runinfo.HostRun{Report: r})
		past = append(past, model.RunRecord{Run: r.Run, Started: r.Started, ExitCode: &r.ExitCode, Summary: r.Summary, Outcome: r.Outcome()})
	}
	golden(t, "undone.txt", Text(undoReports(), Options{}))
	golden(t, "undone-quiet.txt", Text(undoReports(), Options{Quiet: true}))
	golden(t, "undone-hosts.txt", HostsText(runs, Options{Verbose: true}))
	golden(t, "undone-hosts.md", HostsMarkdown(runs))
	golden(t, "undone-history.txt", History(past, 0))
	golden(t, "undone-github.txt", Annotations(undoReports(), func(file string) string { return file }))
}

func TestChecksAndUndoSurviveJSON(t *testing.T) {
	want := undoReports()
	text := JSON(want, Options{})
	var got struct{ Runs []model.Report }
	if err := json.Unmarshal(text, &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.Runs, cmpopts.EquateEmpty()); diff != "" || strings.Contains(string(text), `"tags": null`) {
		t.Errorf("-want +got:\n%s\n%s", diff, text)
	}
}

func TestChecksAndUndoAreEscaped(t *testing.T) {
	r := hostileReport()
	r.Checks = []model.CheckReport{{ID: hostile, File: hostile, Status: model.CheckFailed, AfterUndo: model.CheckFailed, Reason: hostile}, {Status: hostile}}
	r.Undo = &model.UndoReport{Run: hostile + "x", Worse: []string{hostile}, Resources: r.Resources, Stayed: []model.Stayed{{ID: hostile, Reason: hostile}}, Secrets: []string{hostile}}
	r.Held = &model.Held{Run: hostile, Resources: []string{hostile}}
	for _, format := range Formats {
		if out := string(format.Render([]model.Report{r}, Options{})); strings.ContainsAny(out, "\x00\x1b\r") {
			t.Errorf("%s lets a control character through", format.Name)
		}
	}
	wellFormed(t, JUnit([]model.Report{r}, Options{}))
	parseMetrics(t, Metrics([]model.Report{r}, Options{}))
}

// An apply may continue a killed settle undo, and the timer of a host that was cut off runs settle undo itself.
func TestAnUndoIsToldByItsOwnSteps(t *testing.T) {
	const earlier = "20260101T030405Z-aaaaaa"
	steps := []model.ResourceReport{outcome("file#conf", 4, model.Changed, "content differs")}
	continued := report("apply", 1, []model.ResourceReport{outcome("file#conf", 4, model.Skipped, "held")})
	continued.Undo = &model.UndoReport{Run: earlier, Resources: steps}
	byTimer := report("apply", 1, steps)
	byTimer.Undo = &model.UndoReport{Run: earlier, Worse: []string{model.CheckLogin}}
	for want, r := range map[string]model.Report{
		"undo of run " + earlier + ":\n~ file#conf": continued,
		"\nundone: run " + earlier:                  continued,
		"\nundone: file#conf\n":                     byTimer,
	} {
		if got := string(Text([]model.Report{r}, Options{})); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestAReportSaysWhatFailsNowAndWhatToDo(t *testing.T) {
	const earlier = "20260101T030405Z-aaaaaa"
	steps := []model.ResourceReport{outcome("file#conf", 4, model.Changed, "content differs")}
	pinned := []model.Stayed{{ID: "file#code", Reason: "it is pinned", NeedsForce: true}}
	undone := func(undo model.UndoReport, checks ...model.CheckReport) model.Report {
		r := report("apply", 1, steps)
		undo.Run, undo.Worse, undo.Resources = r.Run, []string{"check:site"}, steps
		r.Undo, r.Checks = &undo, checks
		return r
	}
	site := func(after model.CheckStatus) model.CheckReport {
		return model.CheckReport{ID: "check:site", Status: model.CheckFailed, Before: model.CheckPassed, AfterUndo: after}
	}
	edited := site(model.CheckPassed)
	edited.IsEdited = true
	broken := model.CheckReport{ID: "service#web", Status: model.CheckPassed, Before: model.CheckPassed, AfterUndo: model.CheckFailed}
	rotated := model.CheckReport{ID: "check:db", Status: model.CheckPassed, Before: model.CheckFailed, AfterUndo: model.CheckFailed}
	nothing, held := report("apply", 1, nil), report("apply", 1, nil)
	nothing.Undo = &model.UndoReport{Run: earlier, Stayed: pinned}
	held.Held = &model.Held{Run: earlier, Resources: []string{"file#conf"}, Worse: []string{"check:site"}, Again: 3}
	held.Held.Rule = model.HoldRelease

	for _, c := range []struct {
		name         string
		report       model.Report
		want, unsaid string
	}{
		{"the undo has helped", undone(model.UndoReport{Stayed: pinned}, site(model.CheckPassed)), "; no check fails now\n", "next:"},
		{"it has not", undone(model.UndoReport{}, site(model.CheckFailed)), "undone; failing now: check:site\n", "--force"},
		{"and nothing is pinned", undone(model.UndoReport{}, site(model.CheckFailed)), "next: check:site may need more time", "--again"},
		{"a check needs a password of the run", undone(model.UndoReport{}, site(model.CheckPassed), rotated), "check:db fails as before the run", "next:"},
		{"it was stopped", undone(model.UndoReport{}, site(model.CheckUnasked)), "; not run again\n", "now"},
		{"a pin is in its way", undone(model.UndoReport{Stayed: pinned}, site(model.CheckFailed)), "next: settle undo --force also rolls back file#code\n", "--again"},
		{"it has broken a service", undone(model.UndoReport{}, site(model.CheckPassed), broken), "as it was, with service#web passing and check:site failing", "1 check passed"},
		{"the rest has followed", undone(model.UndoReport{Broken: []string{"check:db"}}, site(model.CheckPassed)), "was rolled back too, because check:db failed", "next:"},
		{"the check was edited", undone(model.UndoReport{}, edited), "check:site passes again in its previous version", "failing"},
		{"settle undo has done nothing", nothing, "nothing was undone of run " + earlier + "\nnot undone: file#code: it is pinned\nnext: settle undo --force", "no resources"},
		{"a check has caused a hold", held, "which made check:site fail; settle tries again when the release or the check differs; if you have fixed the cause elsewhere, apply --again. In a job, again: 3 in", "next:"},
	} {
		got := string(Text([]model.Report{c.report}, Options{}))
		if !strings.Contains(got, c.want) || strings.Contains(got, c.unsaid) {
			t.Errorf("%s: want %q and no %q in\n%s", c.name, c.want, c.unsaid, got)
		}
	}
}
