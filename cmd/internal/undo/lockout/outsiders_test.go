package lockout_test

import (
	"context"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

var (
	noOthers   = &model.Access{Admins: []string{"ana"}, Others: []string{}}
	onlyOffice = &model.Access{Admins: []string{"ana"}, From: []string{"203.0.113.10"}, OnlyFrom: true}
	internet   = []string{model.DefaultAccessFrom}
)

func TestWhatARunSaysOfOutsiders(t *testing.T) {
	for _, c := range []struct {
		name           string
		former, list   *model.Access
		before, after  string
		reached        []string // after the change
		checks, levels string
		violations     int
	}{
		{"no further account becomes root", noOthers, noOthers, "ana", "ana", nil, "access passed, others passed", "", 0},
		{"the run lets one in", noOthers, noOthers, "ana", "ana eve", nil, "access passed, others failed", "", 1},
		{"the check is left out while it is only unmet", noOthers, noOthers, "ana eve", "ana eve", nil, "access passed", "", 1},
		{"an edit of access fails while a violation stands", ana, noOthers, "ana eve", "ana eve", nil, "access passed, others failed", "", 1},
		{"without others, no account is tested", ana, ana, "ana", "ana eve", nil, "access passed", "", 0},
		{"but for a name that the run takes from admins", anaAndBen, ana, "ana ben", "ana ben", nil, "access passed", "alert", 0},
		{"the firewall closes sshd to other addresses", onlyOffice, onlyOffice, "ana", "ana", nil, "access passed, only_from passed", "", 0},
		{"the run opens it", onlyOffice, onlyOffice, "ana", "ana", internet, "access passed, only_from failed", "", 1},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(c.former, c.before)
			s.list = c.list
			p := s.change(c.after)
			s.reached = c.reached
			s.finish(p)
			expect(s.t, "checks", s.spellChecks(), c.checks)
			expect(s.t, "messages", s.spellLevels(), c.levels)
			expect(s.t, "violations", len(s.run.Report().Violations), c.violations)
		})
	}
}

func TestWhenARunWithoutAChangeTestsOutsiders(t *testing.T) {
	for _, c := range []struct {
		name, last string
		violations int
	}{
		{"while a violation stands", "ana eve", 1},
		{"not otherwise", "ana", 0},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(noOthers, c.last)
			s.admitted = "ana eve"
			s.finish(s.start())
			expect(s.t, "violations", len(s.run.Report().Violations), c.violations)
			expect(s.t, "unmet", len(s.run.ListUnmet()), c.violations)
		})
	}
}

func TestASignalLeavesTheOutsidersToTheNextRun(t *testing.T) {
	onServer(t, "it comes after the test of the admins", func(s *server) {
		s.accept(noOthers, "ana")
		p := s.change("ana eve")
		ctx, stop := context.WithCancel(s.t.Context())
		p.Verify(ctx, nil, nil, nil)
		stop()
		p.Finish(ctx)
		expect(s.t, "checks", s.spellChecks(), "access passed")
		s.finish(s.start())
		expect(s.t, "checks of the next run", s.spellChecks(), "access passed, others failed")
	})
}

func TestWhichViolationsSettleAccessFinds(t *testing.T) {
	for _, c := range []struct {
		name string
		list *model.Access
		want string
	}{
		{"an account with others", noOthers, "eve"},
		{"an address with only_from", onlyOffice, model.DefaultAccessFrom},
		{"none without these keys", ana, ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.admitted = "ana eve"
			s.reached = internet
			got := ""
			for _, v := range s.describeMachine().FindViolations(s.t.Context(), c.list, tested.Memory{}) {
				got += v.Account + v.From
			}
			expect(s.t, "violations", got, c.want)
		})
	}
}
