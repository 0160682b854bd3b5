package redact

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestUnfinishedLineIsShownUpToAMask(t *testing.T) {
	filter := new(Set).CollectMasks(nil)()
	for _, step := range []struct{ chunk, want string }{
		{"10%\r", "10%\r"},
		{"20%\r::add-m", "20%\r::add-m"},
		{"ask::tok", "ask::"},
		{"en-1", ""},
		{"\nuse token-1.", "***\nuse ***."},
	} {
		if got := string(filter([]byte(step.chunk), false)); got != step.want {
			t.Errorf("after %q: got %q, want %q", step.chunk, got, step.want)
		}
	}
}

func TestUnfinishedLineIsShownUpToASecretOfAzure(t *testing.T) {
	filter := (&Set{ReadsAzure: true}).CollectMasks(nil)()
	for _, step := range []struct{ chunk, want string }{
		{"x ##vso[task.setsecret]tok", "x ##vso["},
		{"en-1", ""},
		{"\nuse token-1.", "task.setsecret]***\nuse ***."},
	} {
		if got := string(filter([]byte(step.chunk), false)); got != step.want {
			t.Errorf("after %q: got %q, want %q", step.chunk, got, step.want)
		}
	}
}

func TestRefusedMaskIsHiddenEverywhere(t *testing.T) {
	const value = "hunter2"
	var passedOn []string
	s := &Set{masks: maskUsage{count: maxMasks}, OnRefuse: func(values []string) { passedOn = values }}
	shown := string(s.CollectMasks(nil)()([]byte("::add-mask::"+value+"\n"), true))
	if len(passedOn) != 1 || passedOn[0] != value {
		t.Errorf("OnRefuse got %q", passedOn)
	}
	failed := model.ResourceReport{
		Status: model.Failed, Exit: new(3), Reason: value, Output: value, Diff: "+" + value,
		Warnings: make([]model.Problem, 1),
	}
	failed.Warnings[0].Message = value
	report, err := json.Marshal(s.RedactReport(model.Report{Error: value, Resources: []model.ResourceReport{failed}}))
	if err != nil {
		t.Fatal(err)
	}
	resource := s.RedactResource(&failed)
	for _, text := range []string{shown, string(report), resource.Diff, string(s.RedactLine([]byte(value)))} {
		if strings.Contains(text, value) || !strings.Contains(text, hiddenText) {
			t.Errorf("got %q", text)
		}
	}
	if want := "exit 3; " + hiddenReason; resource.Reason != want {
		t.Errorf("got the reason %q, want %q", resource.Reason, want)
	}
}
