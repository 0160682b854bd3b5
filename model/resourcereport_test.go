package model_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

type declared struct{ about model.About }

func (d declared) About() model.About { return d.about }

func (declared) Check(context.Context, model.Ask) (model.Decision, error) {
	return model.Decision{}, nil
}

func (declared) Run(context.Context, model.Stage) (model.Effect, error) { return model.Effect{}, nil }

// Every text of a report is redacted, whether the resource declares it or the
// run produced it.
func TestReportRedactsSecretsInEveryText(t *testing.T) {
	const secret = "hunter2"
	resource := model.Resource{
		Ref: model.Ref{Type: "exec", Name: "a"}, Description: secret,
		Spec:   declared{model.About{Shown: model.Display{Command: secret, Cwd: secret}}},
		Origin: model.Origin{Values: []model.ValueUse{{Expression: secret, Value: secret}}},
	}
	result := model.Result{
		ID: "exec#a", Reason: secret, Guards: []model.GuardResult{{Command: secret}}, ProcessEnd: model.ProcessEnd{Output: secret}, Diff: secret, Messages: model.NewMessages([]string{secret}, nil),
	}
	redact := func(text string) string { return strings.ReplaceAll(text, secret, "***") }
	text, err := json.Marshal(model.NewResourceReport(&resource, &result, redact))
	if err != nil || strings.Contains(string(text), secret) || strings.Count(string(text), "***") != 10 {
		t.Errorf("%v: %s", err, text)
	}
	if resource.Origin.Values[0].Value != secret || result.Guards[0].Command != secret {
		t.Error("the resource or its result was changed")
	}
}

func TestReportOfSensitiveResourceShowsNoCommandOutputOrDiff(t *testing.T) {
	resource := model.Resource{
		Ref:    model.Ref{Type: "exec", Name: "a"},
		Spec:   declared{model.About{Shown: model.Display{Command: "run hunter2"}}},
		Policy: model.Policy{Sensitive: true},
	}
	result := model.Result{ID: "exec#a", Guards: []model.GuardResult{{Command: "hunter2"}}, ProcessEnd: model.ProcessEnd{Output: "hunter2"}, Diff: "hunter2"}
	text, err := json.Marshal(model.NewResourceReport(&resource, &result, nil))
	if err != nil || strings.Contains(string(text), "hunter2") {
		t.Errorf("%v: %s", err, text)
	}
}

func TestReportHasMilliseconds(t *testing.T) {
	resource := model.Resource{Ref: model.Ref{Type: "exec", Name: "a"}, Spec: declared{}}
	text, err := json.Marshal(model.NewResourceReport(&resource, &model.Result{ID: "exec#a", Duration: 1500 * time.Millisecond}, nil))
	if err != nil || !strings.Contains(string(text), `"duration_ms":1500`) {
		t.Errorf("%v: %s", err, text)
	}
}
