package operator

import (
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// printStored returns what settle show -o json prints on a host that has come across a text.
func printStored(text string) string {
	resources := []model.ResourceReport{{
		ID: "exec#read", Type: "exec", Name: "read",
		Status: model.Failed, Exit: new(1), Command: "a && b <c " + text, Output: "old " + text + "\n",
		Causes: []model.Cause{{Kind: model.CauseGuard, From: text}},
	}}
	report := model.Report{
		Schema: model.ReportSchema, Mode: "apply", Started: time.Date(2026, 1, 2, 3, 4, 5, 6, time.FixedZone("", 3600)),
		Error: "stopped at " + text, Summary: model.Summarize(false, resources, 2), Resources: resources,
		Undo: &model.UndoReport{Resources: resources, Stayed: []model.Stayed{{Reason: text}}},
	}
	return string(render.JSON([]model.Report{report}, render.Options{}))
}

func TestRedactStored(t *testing.T) {
	const unwritable = `{"schema": "settle.report/v1", "started": "2026-01-02T03:04:05+24:00", "error": "TEXT"}`
	for _, c := range []struct{ situation, format, secret, printed, want string }{
		{"a report without the secret stays byte for byte", "json", "hunter22", printStored("x"), printStored("x")},
		{"the secret is hidden in each text", "json", "hunter22", printStored("hunter22"), printStored("***")},
		{"JSON escapes a part of the secret", "json", "a\"b\\c\td", printStored("a\"b\\c\td"), printStored("***")},
		{"the secret is also a key of the JSON", "json", "status", printStored("x"), printStored("x")},
		{"another format is redacted as a whole", "text", "hunter22", "exec#hunter22 failed", "exec#*** failed"},
		{"the host prints JSON that is no report", "json", "hunter22", `{"a": "hunter22"}`, `{"a": "***"}`},
		{"the host prints a time that cannot be written", "json", "TEXT", unwritable, strings.Replace(unwritable, "TEXT", "***", 1)},
	} {
		redactor, _ := secret.New([]string{c.secret})
		if got := redactStored(c.printed, c.format, redactor.Redact); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.situation, got, c.want)
		}
	}
}
