package engine_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

const (
	deployment = "down: {}; migrate: {creates: migrate, require: #down}; up: {closes: #down}; smoke: {require: #up}"
	nested     = "login: {}; down: {require: #login}; migrate: {creates: migrate, require: #down}; logout: {closes: #login}; up: {closes: #down}"
	twoServers = "db: {}; cache: {}; test: {creates: test, require: [#db, #cache]}; stop-db: {closes: #db}; stop-cache: {closes: #cache}"
	withBuild  = "down: {}; up: {closes: #down}; build: {creates: build}; release: {refreshonly: true, subscribe: #build, require: #down}"
)

// pairRun is one apply: what happens in it, and which commands it has to start. Names are separated by spaces.
type pairRun struct {
	fails, signalAt, killAt, diskFullAt, held string

	failFast  bool
	selection model.Selection
	ran, owed string
}

var pairCases = []struct {
	name, commands string
	runs           []pairRun
}{
	{"a converged run does not open", deployment, []pairRun{{ran: "down migrate up smoke"}, {ran: "smoke"}}},
	{"the closer follows a failure and passes it on; a retry opens again", deployment, []pairRun{
		{fails: "migrate", ran: "down migrate up"}, {ran: "down migrate up smoke"},
	}},
	{"the closer follows a failed opener", deployment, []pairRun{{fails: "down", ran: "down up"}}},
	{"the closer follows fail_fast", nested, []pairRun{{fails: "migrate", failFast: true, ran: "login down migrate up logout"}}},
	{"the closer follows a signal", deployment, []pairRun{{signalAt: "migrate", ran: "down migrate up"}}},
	{"the closer runs although the journal is unwritable", deployment, []pairRun{{diskFullAt: "migrate", ran: "down migrate up", owed: "up"}}},
	{"a failed closer stays owed, and runs alone", deployment, []pairRun{{fails: "up", ran: "down migrate up", owed: "up"}, {ran: "up smoke"}}},
	{"an owed closer precedes its opener", deployment, []pairRun{
		{killAt: "down", ran: "down", owed: "up"}, {fails: "up", ran: "up up", owed: "up"}, {ran: "up down migrate up smoke"},
	}},
	{"the opener's guard decides after the owed closer", "down: {creates: down}; step: {require: #down}; up: {closes: #down}", []pairRun{
		{killAt: "step", ran: "down step", owed: "up"}, {ran: "up down step up"},
	}},
	{"the owed closer runs once if the guard still skips the opener", "down: {creates: a}; a: {require: #down}; b: {require: #a}; up: {closes: #down}", []pairRun{
		{fails: "up", ran: "down a b up", owed: "up"}, {ran: "up a b"}, {ran: "a b"},
	}},
	{"an owed closer follows an earlier fail_fast", "lint: {}; " + deployment, []pairRun{
		{killAt: "migrate", ran: "lint down migrate", owed: "up"}, {fails: "lint", failFast: true, ran: "lint up"},
	}},
	{"owed closers run from the inside out", nested, []pairRun{
		{killAt: "migrate", ran: "login down migrate", owed: "logout up"}, {ran: "up logout login down migrate up logout"}, {},
	}},
	{"an owed inner closer opens the outer pair", nested, []pairRun{
		{fails: "up", ran: "login down migrate up logout", owed: "up"}, {ran: "login up logout"},
	}},
	{"pairs close in reverse order", twoServers, []pairRun{{ran: "db cache test stop-cache stop-db"}, {}}},
	{"a failed opener skips the next opener", twoServers, []pairRun{{fails: "db", ran: "db stop-db"}}},
	{"an indirect dependent is inside, unless it depends on the closer", deployment + "; seed: {require: #migrate}; tell: {require: [#seed, #smoke]}", []pairRun{
		{ran: "down migrate seed up smoke tell"}, {ran: "down seed up smoke tell"},
	}},
	{"the opener follows the other dependencies, and ignores a blocked step", withBuild, []pairRun{
		{fails: "build", ran: "build"}, {ran: "build down release up"}, {},
	}},
	{"the opener ignores a held step", deployment, []pairRun{{held: "migrate"}}},
	{"the opener ignores a disabled step", "down: {}; step: {when: false, require: #down}; up: {closes: #down}", []pairRun{{}}},
	{"nothing opens that cannot be closed", "down: {}; step: {require: #down}; up: {closes: #down, require: #tool}; tool: {}", []pairRun{
		{fails: "tool", ran: "tool"}, {ran: "tool down step up"},
	}},
	{"a guarded step counts as work", "down: {}; step: {onlyif: x, require: #down}; up: {closes: #down}", []pairRun{{ran: "down up"}}},
	{"the opener's guard decides", "down: {onlyif: x}; step: {require: #down}; up: {closes: #down}", []pairRun{{ran: "step"}}},
	{"the closer's guard clears the owed cleanup", "down: {}; step: {require: #down}; up: {closes: #down, onlyif: x}", []pairRun{{ran: "down step"}}},
	{"a probe follows each opening, and causes none", deployment + "; probe: {subscribe: #down, refreshonly: true, before: #migrate}", []pairRun{
		{ran: "down probe migrate up smoke"}, {ran: "smoke"},
	}},
	{"the opener selects its closer", "down: {}; step: {require: #down}; up: {closes: #down, tags: x}", []pairRun{
		{selection: model.Selection{Only: []string{"exec#step"}, SkipTags: []string{"x"}}, ran: "down step up"},
	}},
	{"the opener or the closer alone only closes", deployment, []pairRun{
		{killAt: "down", ran: "down", owed: "up"},
		{selection: model.Selection{Only: []string{"exec#up"}}, fails: "up", ran: "up", owed: "up"},
		{selection: model.Selection{Only: []string{"exec#down"}}, ran: "up"},
	}},
}

func TestPairs(t *testing.T) {
	t.Parallel()
	for _, row := range pairCases {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			for _, jobs := range []int{1, 4} {
				if jobs > 1 && strings.HasPrefix(row.commands, "lint") { // lint is unordered with several jobs
					continue
				}
				s, m := loadSite(t, row.commands)
				for i, run := range row.runs {
					run.apply(t.Context(), s, m, jobs)
					if ran, owed := strings.Join(s.ran, " "), strings.Join(s.listCleanups(), " "); ran != run.ran || owed != run.owed {
						t.Fatalf("%d jobs, run %d: ran %q and owes %q, want %q and %q", jobs, i+1, ran, owed, run.ran, run.owed)
					}
				}
			}
		})
	}
}

func loadSite(t *testing.T, commands string) (*site, *model.Manifest) {
	t.Helper()
	s := newSite()
	m, problems := s.load(commands)
	if m == nil {
		t.Fatal(problems)
	}
	return s, m
}

func (run pairRun) apply(ctx context.Context, s *site, m *model.Manifest, jobs int) {
	ctx, signal := context.WithCancel(ctx)
	defer signal()
	restore := func() {}
	s.ran, s.onRun = nil, func(name string) error {
		switch name {
		case run.fails:
			return errScripted
		case run.signalAt:
			signal()
		case run.killAt:
			restore = s.snapshot(func(int) int { return 0 })
		case run.diskFullAt:
			s.journal.mu.Lock()
			defer s.journal.mu.Unlock()
			s.journal.fail = s.journal.calls + 1
		}
		return nil
	}
	skips := func(t *engine.Node) bool { return t.Resource.Name == run.held }
	s.walk(ctx, run.selection.Select(m), engine.Options{Jobs: jobs, FailFast: run.failFast, Grace: time.Hour, Skips: skips})
	restore()
}

func TestPlanOfAPair(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ commands, opener, closer string }{
		{deployment, "would_run: needed by exec#migrate", "would_run: closes exec#down"},
		{deployment + "; test: {require: #down}", "would_run: opens in every apply, for exec#test", "would_run: closes exec#down"},
		{withBuild, "may_run: needed by exec#release; checked again after exec#build", "may_run: if exec#down changes"},
		{"down: {}; up: {closes: #down}; a: {when: false, require: #down}", "stable: nothing that depends on it has work", "stable: exec#down has not run"},
	} {
		s, m := loadSite(t, row.commands)
		results := s.walk(t.Context(), m, engine.Options{Act: engine.Preview})
		for id, want := range map[string]string{"exec#down": row.opener, "exec#up": row.closer} {
			o := results[slices.IndexFunc(results, func(o model.Result) bool { return o.ID == id })]
			if got := o.Status.String() + ": " + o.Reason; got != want {
				t.Errorf("%s: %s is %q, want %q", row.commands, id, got, want)
			}
		}
	}
}

func TestAStepThatBecomesDueAfterAnIdleOpenerFails(t *testing.T) {
	t.Parallel()
	s, m := loadSite(t, "down: {}; up: {closes: #down}; clean: {}; migrate: {creates: migrate, require: #down}")
	s.paths["migrate"] = true
	s.onRun = func(string) error {
		delete(s.paths, "migrate")
		return nil
	}
	migrate := s.walk(t.Context(), m, engine.Options{})[3]
	if migrate.Status != model.Failed || !strings.Contains(migrate.Reason, "apply again") || len(s.ran) != 1 {
		t.Errorf("ran %v, and migrate is %s: %s", s.ran, migrate.Status, migrate.Reason)
	}
}
