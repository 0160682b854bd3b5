//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachHold runs a test for each recorded hold whose kind matches a pattern. A kind is TYPE-CAUSE-RULE, as record_hold in
// testdata/releases/make describes. The test gets the beginning of a command line, which enters the directory of the hold.
func eachHold(t *testing.T, pattern string, test func(s site, enter string)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("holds") {
			s.Skip("this recording lacks the kinds of holds")
		}
		for dir := range strings.FieldsSeq(s.run(0, "cd holds && ls -d "+pattern)) {
			s.Run(dir, func(t *testing.T) {
				test(site{t, s.release, s.dir}, "cd holds/"+dir+" && ")
			})
		}
	})
}

// wantHeld runs a command line whose apply has to report the hold, and to deploy nothing.
func (s site) wantHeld(enter, line string) {
	s.Helper()
	deployed := s.run(0, enter+"cat log")
	if out := s.run(1, enter+line); !strings.Contains(out, "held: ") {
		s.Errorf("%s reports no hold:\n%s", line, out)
	}
	s.wantOutput(enter+"cat live", "good\n")
	s.wantOutput(enter+"cat log", deployed)
}

const (
	editBanner = "sed -i s/welcome/hello/ settle.yaml && "
	fixSource  = "echo fixed >source && "
)

func TestEachKindOfHoldOutlastsTheUpgradeAndAnUnrelatedEdit(t *testing.T) {
	eachHold(t, "*-check-* *-undo-*", func(s site, enter string) {
		for range 2 { // the second apply reads what the first has stored
			s.wantHeld(enter, "settle apply")
		}
		s.wantHeld(enter, editBanner+"settle apply")
		s.wantOutput(enter+"cat banner", "hello\n")
	})
}

func TestAnUnrelatedEditBeforeTheFirstApplyEndsNoHold(t *testing.T) {
	eachHold(t, "*-check-* *-undo-*", func(s site, enter string) {
		s.wantHeld(enter, editBanner+"settle apply")
	})
}

func TestAFixAfterAFailedCheckIsDeployed(t *testing.T) {
	for name, before := range map[string]string{"by the first apply": "", "after a held apply": "! settle apply && "} {
		t.Run(name, func(t *testing.T) {
			eachHold(t, "*-check-*", func(s site, enter string) {
				s.run(0, enter+before+fixSource+"settle apply")
				s.wantOutput(enter+"cat log", "good\nbroken\ngood\nfixed\n")
			})
		})
	}
}

func TestAFixAfterAManualUndoNeedsAgain(t *testing.T) {
	eachHold(t, "*-undo-*", func(s site, enter string) {
		s.wantHeld(enter, fixSource+"settle apply")
		s.run(0, enter+"settle apply --again")
		s.run(0, enter+"settle apply --detailed-exitcode")
		s.wantOutput(enter+"cat log", "good\nslow\ngood\nfixed\n")
	})
}

func TestARolledBackReleaseIsRememberedAfterItsHoldHasEnded(t *testing.T) {
	eachHold(t, "*-ended-*", func(s site, enter string) {
		s.run(0, enter+`state=/mnt/state/$(basename "$PWD") && test -s "$state/rolled-back" && test ! -e "$state/hold"`)
		s.wantHeld(enter, "git checkout -q v2 && settle apply")
		s.run(0, enter+fixSource+"settle apply")
		s.wantOutput(enter+"cat log", "good\nbroken\ngood\nfixed\n")
	})
}
