//go:build linux

package upgrade

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// eachReleaseWithAlerts is eachRelease for the releases since 0.6, which also keep holds apart and rename manifests.
func eachReleaseWithAlerts(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("watched") {
			s.Skip("this release lacks the key alerts")
		}
		test(s)
	})
}

// health is a part of what settle check and settle status say about a host in JSON.
type health struct {
	Questions int
	Faults    []struct{ ID, Text, Since string }
}

func (s site) readHealth(code int, line string) health {
	s.Helper()
	var document struct{ Hosts []health }
	out := s.run(code, line)
	if err := json.Unmarshal([]byte(out), &document); err != nil || len(document.Hosts) != 1 {
		s.Fatalf("%s: %v:\n%s", line, err, out)
	}
	return document.Hosts[0]
}

func TestTheStoredQuestionsAreAsked(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		s.run(0, "rm watched/settle.yaml watched/backlog && settle check --name watched")
		found := s.readHealth(1, ": >watched/app.conf && settle check --name watched -o json")
		if len(found.Faults) != 1 || found.Faults[0].ID != "check:site" {
			s.Errorf("the faults are %+v, want that of the check", found.Faults)
		}
	})
}

func TestAFaultKeepsItsAgeAndHidesItsSecret(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		stored := s.readHealth(0, "cat watched.json")
		if len(stored.Faults) != 1 || stored.Faults[0].Text != "*** is waiting" {
			s.Fatalf("the release has found %+v", stored.Faults)
		}
		if diff := cmp.Diff(stored.Faults, s.readHealth(0, "settle status watched/settle.yaml -o json").Faults); diff != "" {
			s.Errorf("status does not show the stored answers:\n%s", diff)
		}
		if diff := cmp.Diff(stored, s.readHealth(1, "settle check --name watched -o json")); diff != "" {
			s.Errorf("check has other answers than the release:\n%s", diff)
		}
	})
}

// storedForm matches the definition of a check in the file of questions, which is base64.
var storedForm = regexp.MustCompile(`"form":"[^"]*"`)

// readQuestions returns the file of questions with each definition decoded, and without the mode of a shell text.
func (s site) readQuestions() string {
	return storedForm.ReplaceAllStringFunc(s.run(0, "cat state/watched/questions"), func(field string) string {
		var question struct{ Form []byte }
		if err := json.Unmarshal([]byte("{"+field+"}"), &question); err != nil {
			s.Fatal(err)
		}
		return strings.Replace(string(question.Form), "launch_mode 4 stop\n", "", 1)
	})
}

// An apply adds the mode to a stored shell text, so that settle check runs the text in the same shell as an apply does.
func TestAnApplyLeavesTheStoredQuestionsAsTheyAre(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		questions, answers := s.readQuestions(), s.readHealth(0, "cat watched.json")
		s.run(0, "settle apply --strict --detailed-exitcode watched/settle.yaml")
		if diff := cmp.Diff(questions, s.readQuestions()); diff != "" {
			s.Errorf("the questions have changed:\n%s", diff)
		}
		if diff := cmp.Diff(answers, s.readHealth(1, "settle check --name watched -o json")); diff != "" {
			s.Errorf("the fault has lost its age:\n%s", diff)
		}
	})
}

// The next test needs two separate holds. This test fails if a newly recorded release has only one.
func TestTwoHoldsAreRecorded(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		var stored struct{ Holds []struct{ Run string } }
		if err := json.Unmarshal([]byte(s.run(0, "cat state/two-holds/hold")), &stored); err != nil {
			s.Fatal(err)
		}
		if len(stored.Holds) != 2 || stored.Holds[0].Run == stored.Holds[1].Run {
			s.Errorf("the holds are %+v, want two of different runs", stored.Holds)
		}
	})
}

func TestTwoHoldsOfAReleaseEndApart(t *testing.T) {
	for corrected, held := range map[string]string{"web": "mail", "mail": "web"} {
		t.Run(corrected, func(t *testing.T) {
			eachReleaseWithAlerts(t, func(s site) {
				const apply = "settle apply two-holds/settle.yaml"
				if out := s.run(1, apply+" --var web=bad --var mail=bad"); strings.Contains(out, "undo of this run") {
					s.Errorf("an undone change is tried again:\n%s", out)
				}
				out := s.run(1, apply+" --var "+corrected+"=good-again --var "+held+"=bad")
				if !strings.Contains(out, "held: file#"+held) || strings.Contains(out, "undo of this run") {
					s.Errorf("the other hold has ended too:\n%s", out)
				}
				s.wantOutput("cd two-holds; cat "+corrected+".conf "+held+".conf", "good-again\ngood\n")
			})
		})
	}
}

func TestAFormerNameIsStillRefused(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		if out := s.run(69, "settle apply renamed/former.yaml"); !strings.Contains(out, "shop") {
			s.Errorf("the refusal lacks the new name:\n%s", out)
		}
	})
}

func TestARenamedManifestKeepsItsState(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		s.run(0, "settle apply --strict --detailed-exitcode renamed/settle.yaml")
		s.run(2, "sed -i '/renamed_from/d; /extra/d' renamed/settle.yaml && settle apply --strict --prune --detailed-exitcode renamed/settle.yaml")
		s.wantOutput("ls renamed", "app.conf\nformer.yaml\nsettle.yaml\n")
	})
}

func TestARenamedManifestKeepsItsDirectoryOnAHost(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		settle := s.installStandIn()
		s.run(0, "sed -i /^renamed_from/d renamed-host/settle.yaml")
		s.run(0, settle+" apply --detailed-exitcode --allow-relative --ssh web5 renamed-host/settle.yaml")
		s.wantOutput("cat renamed-host.log; ls hosts/web5/state-ssh/sites", "made\nblog\n")
	})
}
