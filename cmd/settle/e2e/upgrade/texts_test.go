//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

const (
	applyTexts = "settle apply texts/settle.yaml --var version="
	// eachCheckOnce is the sorted log after each check of the folder texts has started once.
	eachCheckOnce = "bash\nbraces\ndollar\nescape\nlines\npipe\nplain\n"
	sortChecksLog = "LC_ALL=C sort texts/checks.log"
)

// eachReleaseWithTexts is eachRelease for the recordings that have stored shell texts, and need the same /bin/sh.
func eachReleaseWithTexts(t *testing.T, test func(s site)) {
	t.Helper()
	eachReleaseWith(t, "texts", func(s site) {
		if s.run(0, `echo 'a\tb'`) != "a\tb\n" {
			s.Skip("the recorded texts need a /bin/sh whose echo reads escapes, such as dash")
		}
		test(s)
	})
}

func TestStoredUndoCommandsRunAsInTheirRelease(t *testing.T) {
	eachReleaseWithTexts(t, func(s site) {
		s.run(0, "settle undo --yes texts/settle.yaml")
		for file, want := range map[string]string{
			"live":                 "1\n",
			"pipe.undone":          "PIPE\n",
			"failed-writer.undone": "ignored\n",
			"dollar.undone":        "dollar $word 2\n",
			"braces.undone":        "ONE\nTWO\n",
			"escape.undone":        "a\tb c\td\n",
			"lines.undone":         "one\tline\ntwo\tline\n",
			"bash.undone":          `a b a\tb` + "\n",
		} {
			s.wantOutput("cat texts/"+file, want)
		}
	})
}

func TestStoredChecksRun(t *testing.T) {
	eachReleaseWithTexts(t, func(s site) {
		s.run(0, "settle check texts/settle.yaml")
		s.wantOutput(sortChecksLog, eachCheckOnce)
		out := s.run(1, "echo bad >texts/live && settle check texts/settle.yaml")
		for name := range strings.FieldsSeq(eachCheckOnce) {
			if !strings.Contains(out, "check:"+name+" ") {
				s.Errorf("check:%s does not fail:\n%s", name, out)
			}
		}
	})
}

func TestShellTextsRunNoCommandAgain(t *testing.T) {
	eachReleaseWithTexts(t, func(s site) {
		for range 2 { // the second apply reads what the first has stored
			s.run(0, applyTexts+"2 --detailed-exitcode")
		}
		s.wantOutput("cat texts/log", "1\n2\n")
	})
}

// If an edited check fails before a run, settle also starts its stored version. So an unedited check starts only twice:
// before and after the run.
func TestNoStoredCheckCountsAsEdited(t *testing.T) {
	eachReleaseWithTexts(t, func(s site) {
		s.run(0, "echo bad >texts/live && "+applyTexts+"3")
		var want strings.Builder
		for line := range strings.Lines(eachCheckOnce) {
			want.WriteString(line + line)
		}
		s.wantOutput(sortChecksLog, want.String())
	})
}

func TestTheStoredVersionOfAnEditedCheckRuns(t *testing.T) {
	eachReleaseWithTexts(t, func(s site) {
		s.run(0, "sed -i 's/echo pipe >>checks.log/echo edited >>checks.log/' texts/settle.yaml")
		s.run(0, "echo bad >texts/live && "+applyTexts+"3")
		s.wantOutput("grep -e edited -e pipe texts/checks.log", "edited\npipe\nedited\n")
	})
}

// Every check has caused the hold, so the hold would end if any of them counted as edited.
func TestTheShellTextsOfChecksEndNoHold(t *testing.T) {
	const apply = "settle apply texts-held/settle.yaml --var version="
	eachReleaseWithTexts(t, func(s site) {
		for range 2 { // the second apply reads what the first has stored
			s.wantMention(1, apply+"bad", "held: ")
		}
		s.wantOutput("cat texts-held/log", "1\nbad\n")
		s.run(0, apply+"fixed")
		s.wantOutput("cat texts-held/log", "1\nbad\nfixed\n")
	})
}
