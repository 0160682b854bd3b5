package examine

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources"
)

func TestMain(m *testing.M) {
	proc.Main()
	os.Exit(m.Run())
}

// command returns the stored question of a check or an alert that runs a line of the shell.
func command(id, line string, covers ...string) model.Question {
	form := fmt.Appendf(nil, "argv 7 /bin/sh\nargv 2 -c\nargv %d %s\ncwd 1 /\nreturns 1 0\ntimeout 2 1m\n", len(line), line)
	return model.Question{ID: id, Kind: model.AskCheck, Form: form, Tries: 1, Causes: covers}
}

// waiting returns an alert with for: 1h.
func waiting(line string, covers ...string) model.Question {
	q := command("alert:a", line, covers...)
	q.For = time.Hour
	return q
}

func (s *state) check(now time.Time) health.Faults {
	return FindFaults(s.t.Context(), s.Store, resources.World{}, now, s.must)
}

// sumUpFaults returns the exit code, the faults with their ages and what they explain, and the other keys that are set.
func sumUpFaults(h *health.Faults) string {
	text := fmt.Sprint(h.ExitCode)
	for _, f := range h.Faults {
		text += fmt.Sprintf(" %s@%.0fm", f.ID, h.Time.Sub(f.Since).Minutes())
		if f.Also != nil {
			text += fmt.Sprint(f.Also)
		}
	}
	for _, f := range h.Pending {
		text += " pending=" + f.ID
	}
	for _, id := range h.NotAsked {
		text += " not_asked=" + id
	}
	if h.IsApplying {
		text += " applying"
	}
	if h.IsPaused {
		text += " paused"
	}
	return text
}

func TestWhatIsAFault(t *testing.T) {
	ok := applied{}
	failed := applied{ago: 5 * time.Minute, code: exit.Failed, resources: having("exec#a", model.Failed)}
	failedHeld := applied{code: exit.Failed, resources: having("file#app", model.Failed)}
	undone := failed
	undone.undo = &model.UndoReport{Worse: []string{"check:a"}}
	checked := applied{code: exit.Failed, checks: []model.CheckReport{{ID: "check:a", Status: model.CheckFailed}}}
	passing := command("check:a", "true")
	edited := passing
	edited.IsFormer = true
	sensitive := model.Question{ID: "check:a", Kind: model.AskCheck}
	service := func(form string) model.Question {
		return model.Question{ID: "service#a", Kind: model.AskService, Unit: "a.service", Form: []byte(form)}
	}
	owe := func(isCleanup bool) []model.Record { // since the first run, which began five minutes ago
		return []model.Record{{Kind: model.RecordOwed, Run: "20260302T115500Z-000001", ID: "exec#up", By: "exec#down", IsCleanup: isCleanup}}
	}
	killedInPair := applied{ago: 5 * time.Minute, records: owe(true), isKilled: true}
	pulled := func(wait time.Duration) refused { return refused{code: exit.Later, waitsSince: noon.Add(-wait)} }
	for _, c := range []struct {
		rule string
		past events
		want string
	}{
		{"everything works", events{ok, asks{passing, waiting("true")}}, "0"},
		{"a check fails", events{ok, asks{command("check:b", "false"), command("check:a", "false")}}, "1 check:a@0m check:b@0m"},
		{"an alert fails, but not yet for its time", events{ok, asks{waiting("false")}}, "0 pending=alert:a"},
		{"a question cannot be asked", events{ok, asks{{ID: "check:a", Kind: model.AskCheck, Form: []byte("?")}, service("?")}}, "1 service#a@0m check:a@0m"},
		{"a service with ensure: any is not asked", events{ok, asks{service(`{"ensure": "any"}`)}}, "0"},
		{"a sensitive check is listed as not asked", events{ok, asks{sensitive}}, "0 not_asked=check:a"},

		{"a resource has failed in the last apply", events{failed, asks{}}, "1 exec#a@5m"},
		{"an apply of a part does not end that", events{failed, asks{}, applied{origin: ofPart}}, "1 exec#a@5m"},
		{"an apply of the whole manifest does", events{failed, asks{}, ok}, "0"},
		{"a check has failed in the apply, and passes now", events{checked, asks{passing}}, "0"},
		{"an edit of a check has failed", events{checked, asks{edited}}, "1 check:a@0m"},
		{"a sensitive check has failed", events{checked, asks{sensitive}}, "1 check:a@0m not_asked=check:a"},
		{"a check that has failed is not stored", events{checked, asks{}}, "0"},

		{"a change is held", events{ok, asks{}, held{}}, "1 run:held@60m"},
		{"a further hold keeps its id when the first one has ended", events{ok, asks{}, held{OverlapsEarlierHold: true}}, "1 run:held:" + heldRun + "@60m"},
		{"the hold tells of the run that was undone", events{undone, asks{}, held{}}, "1 run:held@60m"},
		{"and of the failure that it holds", events{failedHeld, asks{}, held{IsOfFailure: true}}, "1 run:held@60m"},
		{"but of no other failure", events{failed, asks{}, held{}}, "1 run:held@60m exec#a@5m"},
		{"a machine has to work after an undo", events{ok, asks{command("alert:a", "false", "file#app")}, held{}}, "1 run:held@60m alert:a@0m"},
		{"the last apply has ended before its first resource", events{ok, asks{}, refused{ago: time.Minute, code: exit.Invalid}}, "1 run:manifest@1m"},
		{"a rejected apply is no fault", events{ok, asks{}, refused{ago: day, code: exit.Stale}}, "0"},
		{"a timer stays rejected", events{applied{ago: day}, asks{}, refused{code: exit.Stale, origin: byTimer}}, "1 run:manifest@0m"},
		{"an apply is running", events{ok, asks{}, applied{ago: time.Hour - time.Second, isRunning: true}}, "0 applying"},
		{"an apply has run for an hour", events{ok, asks{}, applied{ago: time.Hour, isRunning: true}}, "1 run:stuck@60m applying"},
		{"a killed run has left a cleanup", events{asks{}, killedInPair}, "1 run:cleanup@5m"},
		{"a finished run has left a cleanup", events{asks{}, applied{ago: 5 * time.Minute, records: owe(true)}}, "1 run:cleanup@5m"},
		{"the next apply has not cleaned up yet", events{asks{}, killedInPair, applied{isRunning: true}}, "1 run:cleanup@5m applying"},
		{"the running apply has opened a pair", events{asks{}, applied{ago: 5 * time.Minute, records: owe(true), isRunning: true}}, "0 applying"},
		{"a pending refresh is no cleanup", events{asks{}, applied{records: owe(false)}}, "0"},
		{"a pause is young", events{ok, asks{}, paused{Since: noon.Add(time.Second - day)}}, "0 paused"},
		{"a pause has an end", events{ok, asks{}, paused{Since: noon.Add(-day), Until: noon.Add(day)}}, "0 paused"},
		{"a pause without an end is a day old", events{ok, asks{}, paused{Since: noon.Add(-day)}}, "1 run:paused@1440m paused"},
		{"a pull waits for a commit", events{ok, asks{}, pulled(2*time.Hour - time.Second)}, "0"},
		{"a person applied that commit two hours ago", events{ok, asks{}, pulled(2 * time.Hour)}, "1 run:pull@120m"},
		{"the state cannot be read", events{failed, asks{}, overwritten{"journal", ""}}, "1 run:state@0m"},
		{"no apply has stored the questions", events{failed}, "1 exec#a@5m run:questions@0m"},
		{"their file is damaged", events{ok, overwritten{"questions", "{"}}, "1 run:questions@0m"},
		{"there is no state", nil, "1 run:questions@0m"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			h := newState(t, c.past...).check(noon)
			if got := sumUpFaults(&h); got != c.want || h.Error != "" {
				t.Errorf("got %q, want %q: %+v", got, c.want, h)
			}
		})
	}
}

func TestTheTimeOfAnAlert(t *testing.T) {
	const pull = "service#job-settle-pull-site.timer"
	fails := asks{waiting("false", pull)}
	for _, c := range []struct {
		rule   string
		rounds []events // what happens before each check; they are 30 minutes apart
		want   string
	}{
		{"it counts from the first check that sees the failure", []events{{fails}, nil, nil}, "1 alert:a@60m"},
		{"one good answer starts it anew", []events{{fails}, {asks{waiting("true")}}, {fails}}, "0 pending=alert:a"},
		{"that of a pull starts anew when the manifest loads again", []events{{fails}, {refused{code: exit.Invalid}}, {applied{}}}, "0 pending=alert:a"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			s := newState(t, applied{})
			var h health.Faults
			for i, round := range c.rounds {
				s.add(round...)
				h = s.check(noon.Add(time.Duration(i) * 30 * time.Minute))
			}
			if got := sumUpFaults(&h); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestAFaultHasTheLastLineWithoutSecrets(t *testing.T) {
	s := newState(t, applied{}, asks{command("check:a", "echo first; echo wrong password hunter2-secret; false")})
	h := s.check(noon)
	stored := health.DecodeAnswers(s.ReadAnswers())
	for where, faults := range map[string][]model.Fault{"the result": h.Faults, "the state": stored.Faults} {
		if len(faults) != 1 || faults[0].Text != "wrong password ***" {
			t.Errorf("%s has %+v", where, faults)
		}
	}
}

func TestAStateThatOthersCanWriteIsNotAsked(t *testing.T) {
	trace := filepath.Join(t.TempDir(), "asked")
	s := newState(t, applied{}, asks{command("check:a", ": >'"+trace+"'")})
	for _, c := range []struct {
		mode    os.FileMode
		isAsked bool
	}{{0o777, false}, {0o700, true}} {
		s.must(os.Chmod(s.Path(), c.mode))
		h := s.check(noon)
		if _, err := os.Stat(trace); (err == nil) != c.isAsked {
			t.Errorf("mode %o: the trace of the command: %v", c.mode, err)
		}
		if (h.Error == "") != c.isAsked || (h.ExitCode == exit.OK) != c.isAsked {
			t.Errorf("mode %o: got %+v", c.mode, h)
		}
	}
}

func TestAnInterruptedCheckLeavesTheAnswers(t *testing.T) {
	s := newState(t, applied{}, asks{command("check:a", "true")})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if h := FindFaults(ctx, s.Store, resources.World{}, noon, s.must); len(h.Faults) > 0 || len(s.ReadAnswers()) > 0 {
		t.Errorf("got %+v, and the answers %s", h.Faults, s.ReadAnswers())
	}
}

func TestAnswersThatCannotBeSavedGiveAWarning(t *testing.T) {
	s := newState(t, applied{}, asks{command("check:a", "false")})
	s.must(os.MkdirAll(filepath.Join(s.Path(), "answers", "in-the-way"), 0o700))
	var warning error
	h := FindFaults(t.Context(), s.Store, resources.World{}, noon, func(err error) { warning = err })
	if warning == nil || len(h.Faults) != 1 {
		t.Errorf("got the warning %v and %+v", warning, h)
	}
}

func TestTheManifestThatDeclaresAnIDIsTheLastApplied(t *testing.T) {
	shop := newState(t, applied{}, asks{{ID: "check:both"}, {ID: "check:shop"}})
	shop.must(os.Chtimes(filepath.Join(shop.Path(), "journal"), time.Time{}, time.Unix(1, 0)))
	(&state{Store: shop.Named("wiki"), t: t}).add(applied{}, asks{{ID: "check:both"}})
	for id, want := range map[string]string{"check:both": "wiki", "check:shop": "shop", "check:none": ""} {
		if got := FindDeclaring(shop.Dir, id); got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
}
