package examine

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

func TestWhichResultsOfAccessAreFaults(t *testing.T) {
	row := func(admin string, result model.AccessResult) model.AccessRow {
		return model.AccessRow{Admin: admin, Result: result}
	}
	for _, c := range []struct {
		rule       string
		rows       model.AccessRows
		violations model.Openings
		want       string
	}{
		{"an admin is locked out", model.AccessRows{row("ana", model.AccessNo), row("bo", model.AccessRoot)}, nil, model.CheckAccess},
		{"an admin gets in from another address", model.AccessRows{row("ana", model.AccessNo), row("ana", model.AccessRoot)}, nil, ""},
		{"others is violated", nil, model.Openings{{Account: "eve", Result: model.AccessOpen}}, model.CheckOthers},
		{"only_from is violated", nil, model.Openings{{From: "192.0.2.1", Result: model.AccessOpen}}, model.CheckOnlyFrom},
		{"the result unknown is no fault", model.AccessRows{row("ana", model.AccessUnknown)}, model.Openings{{Account: "eve", Result: model.AccessUnknown}}, ""},
	} {
		if got := strings.Join(slices.Sorted(maps.Keys(judgeAccess(c.rows, c.violations))), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestAFaultOfAccessCountsItsFurtherReasons(t *testing.T) {
	open := func(reason string) model.Opening { return model.Opening{Result: model.AccessOpen, Reason: reason} }
	got := judgeAccess(nil, model.Openings{open("eve"), open("mal"), open("oz")})[model.CheckOthers].Error()
	if !strings.HasPrefix(got, "eve") || !strings.Contains(got, "2") {
		t.Errorf("got %q", got)
	}
}

func TestWhenAccessIsTestedAgain(t *testing.T) {
	change := func(ago time.Duration) applied { return applied{ago: ago, resources: having("file#a", model.Changed)} }
	for _, c := range []struct {
		rule   string
		passed time.Duration // ago
		last   applied
		isDue  bool
	}{
		{"not within the hour", time.Hour - time.Second, change(day), false},
		{"after an hour", time.Hour, change(day), true},
		{"after an apply with a change", 2 * time.Minute, change(time.Minute), true},
		{"not after an apply without one", 2 * time.Minute, applied{ago: time.Minute}, false},
		{"when the clock was set back", -time.Minute, change(day), true},
	} {
		s := newState(t, c.last)
		test := newAccessTest(s.Store, noon.Add(-c.passed), findRunFaults(s.Store, nil, noon).changed, noon)
		if test.passed.IsZero() != c.isDue {
			t.Errorf("%s: it counts as passed at %v", c.rule, test.passed)
		}
	}
}

func TestAccessIsOneQuestionAlsoWhenItIsNotDue(t *testing.T) {
	passed := noon.Add(-time.Minute)
	s := newState(t, applied{}, asks{command("check:a", "true"), {ID: "check:sensitive"}}, answered{AccessPassed: passed})
	if h := s.check(noon); h.Questions != 1 {
		t.Errorf("without the key: got %d questions", h.Questions)
	}
	memory := tested.Memory{List: &model.Access{}}
	s.save(func(j *journal.Journal) error { return j.SaveAccess(memory.Encode()) })
	h := s.check(noon)
	if got := health.DecodeAnswers(s.ReadAnswers()).AccessPassed; h.Questions != 2 || !got.Equal(passed) {
		t.Errorf("with the key: got %d questions, and it has passed at %v", h.Questions, got)
	}
}
