//go:build unix

package hostile

import (
	"context"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
)

// An effort that grows with the square of the size takes longer than the limit for each
// of these texts. The test starts the program, because the race detector makes the
// parser thirty times slower.
func TestLargeMalformedTextIsAnsweredSoon(t *testing.T) {
	const size = 15 << 20
	for _, tt := range []struct{ name, start, repeated string }{
		{"an open quote in one line", `a: "`, "x"},
		{"an open quote over many lines", "a: '", "some words\n"},
		{"an open quote in JSON", `{"a": "`, "x"},
		{"colons", "", ":"},
		{"colons in a value", "a: ", ":"},
		{"an open map", "x-a: {", "a,"},
		{"an open list", "x-a: [", "*a,"},
		{"comments above a text", "a: b\n", "#\n"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			cmd := exec.CommandContext(ctx, "settle", "validate", "-o", "json", "-")
			cmd.Stdin = strings.NewReader(tt.start + strings.Repeat(tt.repeated, size/len(tt.repeated)) + "\nb\n")
			out, ended := cmd.Output()
			var report model.Report
			if err := json.Unmarshal(out, &report); err != nil {
				t.Fatalf("no report within a minute: %v, %v", ended, err)
			}
			if report.ExitCode != 65 || len(report.Problems) != 1 || report.Problems[0].Line == 0 {
				t.Errorf("want exit 65 and one problem with its place, got %.2000s", out)
			}
		})
	}
}
