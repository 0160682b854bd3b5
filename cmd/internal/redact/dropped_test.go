//go:build unix

package redact_test

import (
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// Redaction finds the cut in a long output by the line that proc.Run writes there, so both must agree on its wording.
func TestSecretIsRedactedWhereProcCutsTheOutput(t *testing.T) {
	const token = "QRSTUVWXYZ_ABCDEFGHIJKLMN"
	script := "yes " + token + " | head -n 9000"
	ended, err := proc.Run(t.Context(), model.Command{Argv: []string{"/bin/sh", "-c", script}, Dir: "/", Env: os.Environ()})
	if err != nil {
		t.Fatal(err)
	}
	if rest := strings.ReplaceAll(ended.Output, token, ""); !strings.Contains(rest, "QRST") || !strings.Contains(rest, "KLMN") {
		t.Fatalf("both cuts must split a token, but they leave %q", strings.Fields(rest))
	}
	var set redact.Set
	set.Add(token)
	got := set.RedactResource(&model.ResourceReport{Output: ended.Output, Truncated: ended.Truncated}).Output
	if strings.ContainsAny(got, token) {
		t.Errorf("a part of the token remains in %q", strings.ReplaceAll(got, "***\n", ""))
	}
}
