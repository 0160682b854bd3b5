package examine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/testdata/tier"
)

func (s *state) readStatus() health.Status {
	return ReadStatus(s.t.Context(), s.Store, StatusOptions{Now: noon})
}

// numberRun reverses nameRun.
func numberRun(r *model.RunRecord) string {
	_, number, _ := strings.Cut(r.Run, "-")
	return strings.TrimLeft(number, "0")
}

// sumUpStatus returns the state, the exit code, and the keys of the JSON that tell of the runs.
func sumUpStatus(h *health.Status) string {
	text := fmt.Sprint(h.State, " ", h.ExitCode)
	if h.Last != nil {
		text += " last=" + numberRun(h.Last)
	}
	if h.IsRefused {
		text += " refused"
	}
	if h.Failed != nil {
		text += fmt.Sprint(" failed=", h.Failed)
	}
	if h.Rejected != nil {
		text += " rejected=" + numberRun(&h.Rejected.RunRecord)
	}
	if h.Held != nil {
		text += fmt.Sprint(" held=", h.Held.Resources, h.Held.Worse)
	}
	if h.Partial != nil {
		text += " partial=" + numberRun(h.Partial)
	}
	if h.Running != nil {
		text += " running=" + numberRun(h.Running)
	}
	if h.Pause != nil {
		text += " paused"
	}
	return text
}

func TestTheStateOfAHost(t *testing.T) {
	ok := applied{}
	failed := applied{code: exit.Failed, resources: having("exec#a", model.Failed)}
	ignored := applied{resources: having("exec#a", model.Failed)}
	ignored.resources[0].Ignored = true
	checked := applied{code: exit.Failed, checks: []model.CheckReport{
		{ID: "check:bad", Status: model.CheckFailed},
		{ID: "check:good", Status: model.CheckPassed},
		{ID: "check:undone", Status: model.CheckFailed, AfterUndo: model.CheckPassed},
	}}
	broken, stuck := refused{code: exit.Invalid}, refused{code: exit.Stale, origin: byTimer}
	for _, c := range []struct {
		rule string
		past events
		want string
	}{
		{"ok: the apply has succeeded", events{ok}, "ok 0 last=1"},
		{"ok: a failure was ignored", events{ignored}, "ok 0 last=1"},
		{"failed: the apply has failed", events{ok, failed}, "failed 1 last=2 failed=[exec#a]"},
		{"failed: a check has failed, and no undo has mended it", events{checked}, "failed 1 last=1 failed=[check:bad]"},
		{"failed: the apply was killed", events{ok, applied{isKilled: true}}, "failed 1 last=2"},
		{"failed: the apply has stopped before it reached any resource", events{ok, broken}, "failed 1 last=2 refused"},
		{"failed: so has the first apply", events{broken}, "failed 1 last=1 refused"},
		{"failed: a timer has a wrong flag", events{ok, refused{code: exit.Usage, origin: byTimer}}, "failed 1 last=2 refused"},
		{"a later apply ends such a failure", events{ok, broken, ok}, "ok 0 last=3"},
		{"held: an undo has taken changes back", events{ok, held{Cause: &undo.Cause{Worse: []string{"check:site"}}}}, "held 1 last=1 held=[file#app] [check:site]"},
		{"held: after a lock-out, the login has failed", events{ok, held{IsOfLockOut: true}}, "held 1 last=1 held=[file#app] [" + model.CheckLogin + "]"},
		{"a hold of a part does not hold the host", events{ok, held{Selection: model.Selection{Tags: []string{"web"}}}}, "ok 0 last=1 held=[file#app] []"},
		{"a hold does not hide a manifest that does not load", events{ok, held{}, broken}, "failed 1 last=2 refused held=[file#app] []"},
		{"new: the manifest has never been applied", nil, "new 1"},
		{"new: only a part of it has been applied", events{applied{origin: ofPart}}, "new 1 partial=1"},
		{"unknown: the journal is empty", events{failed, overwritten{"journal", ""}}, "unknown 1"},
		{"unknown: the pause cannot be read", events{ok, overwritten{"paused", "{"}}, "unknown 1"},
		{"deferred: a helper has asked to try again later", events{applied{code: exit.Later}}, "deferred 75 last=1"},

		{"a successful apply of a part does not change failed to ok", events{failed, applied{origin: ofPart}}, "failed 1 last=1 failed=[exec#a] partial=2"},
		{"an undo is no apply of a part", events{ok, applied{origin: ofPart, undo: &model.UndoReport{Run: "earlier"}}}, "ok 0 last=1"},
		{"someone has paused the host", events{ok, paused{Since: noon}}, "ok 75 last=1 paused"},
		{"the pause has ended", events{ok, paused{Until: noon}}, "ok 0 last=1"},
		{"a pause does not hide a failure", events{failed, paused{Since: noon}}, "failed 1 last=1 failed=[exec#a] paused"},
		{"while an apply is running, the result is from the previous apply", events{ok, applied{isRunning: true}}, "ok 75 last=1 running=2"},
		{"the first apply is running", events{applied{isRunning: true}}, "new 75 running=1"},

		{"rejected: an older checkout or an outdated plan", events{ok, refused{code: exit.Stale}}, "ok 0 last=1 rejected=2"},
		{"rejected: started by hand with a wrong flag", events{ok, refused{code: exit.Usage}}, "ok 0 last=1 rejected=2"},
		{"rejected: a pull waits for a commit", events{ok, refused{code: exit.Later, waitsSince: noon}}, "ok 0 last=1 rejected=2"},
		{"rejected: a timer soon after an apply", events{applied{ago: time.Hour}, stuck}, "ok 0 last=1 rejected=2"},
		{"rejected: by hand long after an apply", events{applied{ago: day}, refused{code: exit.Stale}}, "ok 0 last=1 rejected=2"},
		{"failed: a timer is rejected two hours after an apply", events{applied{ago: maxWait}, stuck}, "failed 1 last=2 refused rejected=2"},
		{"a later apply ends a rejection", events{ok, refused{code: exit.Stale}, ok}, "ok 0 last=3"},
		{"a host that was paused or busy keeps its result", events{ok, refused{code: exit.Later}}, "ok 0 last=1"},
		{"so does a host that has refused an apply of a part", events{ok, refused{code: exit.Invalid, origin: ofPart}}, "ok 0 last=1"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			h := newState(t, c.past...).readStatus()
			if got := sumUpStatus(&h); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAHostThatIsOutOfServiceNeedsAPerson(t *testing.T) {
	h := ReadStatus(t.Context(), newState(t, applied{}).Store, StatusOptions{Now: noon, IsOutOfService: true})
	if !h.IsOutOfService || sumUpStatus(&h) != "ok 1 last=1" {
		t.Errorf("got %+v", h)
	}
}

func TestWorkThatIsDue(t *testing.T) {
	h := newState(t, applied{records: []model.Record{
		{Kind: model.RecordOwed, ID: "service#web", By: "file#a"},
		{Kind: model.RecordOwed, ID: "exec#reload", By: "file#a"},
		{Kind: model.RecordOwed, ID: "service#web", By: "file#b"},
		{Kind: model.RecordBegan, ID: "exec#reboot", Boot: "this"},
	}}).readStatus()
	if !slices.Equal(h.Owed, []string{"exec#reload", "service#web"}) || !h.NeedsReboot {
		t.Errorf("refreshes are owed to %q, and a reboot is due: %t", h.Owed, h.NeedsReboot)
	}
}

func TestWhatCountsAsRepaired(t *testing.T) {
	changed := having("file#a", model.Changed)
	drifted := append(having("file#a", model.Changed), newResult("file#b", model.Stable))
	drifted[0].Causes = []model.Cause{{Kind: model.CauseChangedOutside}}
	drifted[1].Causes = drifted[0].Causes
	refreshed := having("service#a", model.Changed)
	refreshed[0].RefreshedBy = []string{"file#b"}
	timerAt := func(commit string) model.RunOrigin { return model.RunOrigin{Timer: "cron", Commit: commit} }
	first := applied{origin: timerAt("a1")}
	again := applied{origin: timerAt("a1"), resources: changed}
	for _, c := range []struct {
		rule string
		past events
		want string
	}{
		{"a resource that was changed outside of settle", events{applied{ago: day, resources: drifted}}, "file#a"},
		{"it counts once", events{applied{resources: drifted}, applied{resources: drifted}}, "file#a"},
		{"only in the last 24 hours", events{applied{ago: day + time.Second, resources: drifted}}, ""},
		{"not in a run that was undone", events{applied{resources: drifted, undo: &model.UndoReport{Worse: []string{"check:a"}}}}, ""},
		{"whatever a timer changes without a new commit", events{first, again}, "file#a"},
		{"but no refresh", events{first, applied{origin: timerAt("a1"), resources: refreshed}}, ""},
		{"not with a new commit", events{first, applied{origin: timerAt("b2"), resources: changed}}, ""},
		{"not in a project without commits", events{applied{origin: byTimer}, applied{origin: byTimer, resources: changed}}, ""},
		{"not what a person changes", events{first, applied{origin: model.RunOrigin{Commit: "a1"}, resources: changed}}, ""},
		{"not the rest of an apply that has failed", events{applied{origin: timerAt("a1"), code: exit.Failed}, again}, ""},
		{"not the rest of an apply of a part", events{applied{origin: model.RunOrigin{Commit: "a1", IsPartial: true}}, again}, ""},
	} {
		t.Run(c.rule, func(t *testing.T) {
			if got := strings.Join(newState(t, c.past...).readStatus().Repaired, " "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestTheFaultsOfTheLastCheck(t *testing.T) {
	all := asks{{ID: "alert:a"}, {ID: "check:a"}, {ID: "service#a"}}
	found := answered{Time: noon.Add(-time.Hour), Faults: []model.Fault{{ID: "alert:a"}, {ID: "check:a"}, {ID: "service#a"}, {ID: model.CheckAccess}}}
	disabled := answered{Time: found.Time, Faults: []model.Fault{{ID: "disabled:service#a"}, {ID: "disabled:service#b"}}}
	before := applied{ago: day}
	for _, c := range []struct {
		rule string
		past events
		want string
	}{
		{"the status shows them", events{before, all, found}, "alert:a check:a service#a check:settle/access"},
		{"a later apply that succeeds ends those of checks and services", events{all, found, applied{}}, "alert:a check:settle/access"},
		{"one that fails ends none", events{all, found, applied{code: exit.Failed}}, "alert:a check:a service#a check:settle/access"},
		{"a fault ends with its question", events{before, all[1:2], found}, "check:a check:settle/access"},
		{"a disabled service has the question of that service", events{before, all, disabled}, "disabled:service#a"},
		{"without questions there are none", events{before, found}, ""},
		{"without faults the time of the check is left out", events{before, all, answered{Time: found.Time}}, ""},
	} {
		t.Run(c.rule, func(t *testing.T) {
			h := newState(t, c.past...).readStatus()
			var ids []string
			for _, f := range h.Faults {
				ids = append(ids, f.ID)
			}
			if got := strings.Join(ids, " "); got != c.want || h.Checked.Equal(found.Time) != (c.want != "") {
				t.Errorf("got %q, checked at %v; want %q", got, h.Checked, c.want)
			}
		})
	}
}

func TestAnotherManifestIsATwinUntilItIsApplied(t *testing.T) {
	for noticed, want := range map[time.Duration]string{time.Hour: "store", -time.Hour: ""} {
		s := newState(t, applied{})
		(&state{Store: s.Named("store"), t: t}).add(applied{})
		visit := identity.Visit{Twin: "store", TwinSince: time.Now().Add(noticed), Differing: []string{"address"}}
		s.save(func(j *journal.Journal) error { return j.SaveVisit(visit.Encode()) })
		if h := s.readStatus(); h.Twin != want || !slices.Equal(h.DifferingFacts, visit.Differing) {
			t.Errorf("noticed %v after its apply: got the twin %q and the facts %q", noticed, h.Twin, h.DifferingFacts)
		}
	}
}

func TestARuleIsKeptWhileThisManifestRemembersIt(t *testing.T) {
	created := func(id string) model.Record {
		return (&model.Creation{ID: id, Kind: "rule", Name: id}).Record()
	}
	s := newState(t, applied{records: []model.Record{created("ufw#ssh"), created("ufw#shared")}})
	kept := []model.LeftBehind{{ID: "ufw#ssh"}, {ID: "ufw#shared", IsOfOther: true}, {ID: "ufw#forgotten"}}
	s.save(func(j *journal.Journal) error { return j.SaveKeptGates(kept) })
	if got := s.readStatus().Kept; !slices.Equal(got, kept[:1]) {
		t.Errorf("got %+v", got)
	}
}

func TestThePageGetsTheRunsNewestFirst(t *testing.T) {
	s := newState(t, applied{ago: day, resources: having("file#a", model.Changed)}, refused{ago: time.Hour, code: exit.Invalid}, refused{code: exit.Later}, applied{})
	var got []string
	for _, run := range ReadStatus(t.Context(), s.Store, StatusOptions{Now: noon, WithRuns: true}).Runs {
		got = append(got, fmt.Sprintf("%s report=%t refusal=%s", numberRun(&run.RunRecord), run.Report != nil, run.Refusal))
	}
	if want := []string{"4 report=false refusal=", "2 report=false refusal=no way", "1 report=true refusal="}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if runs := s.readStatus().Runs; runs != nil {
		t.Errorf("without the page: got %d runs", len(runs))
	}
}

func TestThePageGetsNoReportsBeyondItsLimit(t *testing.T) {
	tier.RequireLong(t, "it stores a large report")
	small := applied{ago: 3 * day, resources: having("file#a", model.Changed)}
	large := applied{ago: 2 * day, resources: slices.Repeat(small.resources, maxResources)}
	runs := ReadStatus(t.Context(), newState(t, small, large).Store, StatusOptions{Now: noon, WithRuns: true}).Runs
	if runs[0].Report == nil || runs[1].Report != nil {
		t.Errorf("the large run has a report: %t, and the run before it: %t", runs[0].Report != nil, runs[1].Report != nil)
	}
}
