//go:build linux

package upgrade

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// eachReleaseWithValidPlans is eachRelease for the releases whose saved plans can be applied.
func eachReleaseWithValidPlans(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.hasPresentRules() {
			s.Skip("the saved plans of this release are out of date")
		}
		test(s)
	})
}

func TestASavedPlanOfAnOldReleaseIsOutOfDate(t *testing.T) {
	eachRelease(t, func(s site) {
		if s.hasPresentRules() {
			s.Skip("the saved plans of this release are valid")
		}
		settle := s.installStandIn()
		before := s.changeTimes()
		for plan := range strings.FieldsSeq(s.run(0, `grep -l 'settle.plan/v1' *.json`)) {
			out := s.run(69, settle+" apply --plan "+plan)
			if !strings.Contains(out, "it was saved by settle 0.") || !strings.Contains(out, "make a new one with settle plan --out") {
				s.Errorf("%s is refused for another cause:\n%s", plan, out)
			}
		}
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
		s.run(0, "settle plan planned.yaml --out plan.json && settle apply --plan plan.json && test -e planned.conf")
	})
}

func TestASavedPlanIsApplied(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(0, "settle apply --plan plan.json")
		s.wantOutput("cat planned.conf planned.txt planned.sh planned.log", "port = 8080\nAn application.\necho app\nreloaded\n")
	})
}

// The manifest lacks the key edition, and the recorded plan was reviewed under the previous rules.
func TestOnlyANewSavedPlanEndsTheStop(t *testing.T) {
	eachReleaseWith(t, "holds", func(s site) { // recorded since 0.11
		if s.hasPresentRules() {
			s.Skip("the state of this release causes no stop")
		}
		s.run(69, "settle apply --plan created.json")
		if out := s.run(69, "settle apply created/settle.yaml"); !strings.Contains(out, stopMessage) || !s.has("created/second.conf") {
			s.Errorf("the recorded plan has ended the stop, or was applied:\n%s", out)
		}
		s.run(0, "settle plan created/settle.yaml --out created.json && settle apply --plan created.json")
		s.wantOutput("cd created; ls; cat private.conf ../created.log", "current\nprivate.conf\nsettle.yaml\nthird\npassword=hidden\nkept=1\nadded=1\nreloaded\nreloaded\n")
	})
}

func TestASavedPlanOfAManifestWithoutEditionIsApplied(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(0, "settle apply --plan created.json")
		s.wantOutput("ls created", "current\nprivate.conf\nsettle.yaml\nthird\n")
	})
}

func TestASavedPlanWithARemovalAPurgeAndFactsIsApplied(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(0, ": >late.log && settle apply --strict --plan late.json")
		s.wantOutput("cat late.log late/port.conf late/release.conf", "conf/app.conf port.conf release.conf\n8080 at stage 2\nrelease 2\n")
		s.run(0, "settle apply --strict --detailed-exitcode late/settle.yaml")
	})
}

func TestASavedPlanStillBindsItsFact(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		out := s.run(69, "echo 'port = 9090' >late/conf/app.conf && settle apply --plan late.json")
		if !strings.Contains(out, "host.port") || !s.has("late/old.conf") || !s.has("late/conf/stray") {
			s.Errorf("it is refused for another cause, or too late:\n%s", out)
		}
	})
}

func TestASavedPlanForHostsIsApplied(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		settle := s.installStandIn()
		s.run(2, settle+" apply --strict --detailed-exitcode --plan planned-host.json")
		s.wantOutput("cat planned-host.log; ls -d planned-host.[cf]*", "stage 1\nstage 2\nplanned-host.conf\n")
	})
}

func TestASavedPlanForHostsStillBindsItsFile(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		settle := s.installStandIn()
		out := s.run(69, "echo edited >planned-host.conf && "+settle+" apply --plan planned-host.json")
		if !strings.Contains(out, "file#conf") || !s.has("planned-host.first") {
			s.Errorf("it is refused for another cause, or too late:\n%s", out)
		}
	})
}

func TestASavedPlanWithInputsApplies(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(0, "settle apply --strict --plan reviewed.json")
		s.wantOutput("cd pipeline; cat database lint.log", "reviewed\nlinted\n")
	})
}

func TestASavedPlanWithOutputsApplies(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(0, "settle apply --strict --plan builds.json --var stage=2")
		s.run(0, "settle apply --strict --detailed-exitcode builds/planned.yaml --var stage=2")
		s.wantOutput("cat builds-planned.log", "built\npackaged 1\npackaged 2\n")
	})
}

func TestASavedPlanWithAChangedInputIsRefused(t *testing.T) {
	eachReleaseWithValidPlans(t, func(s site) {
		s.run(69, "echo unreviewed >builds/src/english && settle apply --plan builds.json --var stage=2")
		s.wantOutput("cat builds-planned.log", "built\npackaged 1\n")
	})
}
