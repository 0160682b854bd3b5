//go:build unix

package hostile

import (
	"context"
	"encoding/json"
	"fmt"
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
	const size = 8 << 20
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
			refusedOnce(t, tt.start+strings.Repeat(tt.repeated, size/len(tt.repeated))+"\nb\n", "")
		})
	}
}

// Each of these manifests has a megabyte at most, and would take gigabytes without its limit.
func TestMultipliedPropertiesAreRefused(t *testing.T) {
	list := "[" + repeat("a%d,", 1000) + "]"
	many := func(kind, defaults string) string {
		return "- " + kind + ":\n  - defaults: {" + defaults + "}\n" + repeat("  - r%d:\n", 20_000)
	}
	files := "- file:\n" + repeat("  - /src/%d: {content: x}\n", 10_000)
	for _, tt := range []struct{ name, text, want string }{
		{"inputs", many("exec", "inputs: "+list), "1,000,000 paths"},
		{"tags", many("exec", "tags: "+list), "1,500,000 items"},
		{"for_each", "- exec:\n  - ${each.key}: {for_each: [" + repeat("r%d,", 20_000) + "], tags: " + list + "}\n", "1,500,000 items"},
		{"words", many("exec", "command: echo"+strings.Repeat(" a", 1000)), "8,000,000 words"},
		{"references", files + many("exec", "require: ["+repeat("file#/src/%d,", 1000)+"]"), "2,000,000 references"},
		{"one pattern", files + many("exec", "inputs: /src/*"), "too many resources read a directory"},
		{"many patterns", files + many("exec", "inputs: '/src/${self.name}*'"), "too many resources read a directory"},
		{"trees", files + many("file", "path: '/to/${self.name}', source: /src, recurse: true"), "too many resources read a directory"},
	} {
		t.Run(tt.name, func(t *testing.T) { refusedOnce(t, tt.text, tt.want) })
	}
}

// The last resource has a mistake, which is a second problem if decoding goes on. The reference
// to that resource is no mistake.
func TestDecodingEndsAtALimit(t *testing.T) {
	const first, last = "- exec:\n  - first: {require: exec#last}\n", "  - last: {comand: x}\n"
	for _, tt := range []struct{ name, resources, want string }{
		{"expressions", "  - a: {command: '" + strings.Repeat("${self.name}", 250_001) + "'}\n", "250,000 expressions"},
		{"conditions", repeat("  - r%[1]d: {when: 0 <= %[1]d}\n", 20_001), "20000 different conditions"},
	} {
		t.Run(tt.name, func(t *testing.T) { refusedOnce(t, first+tt.resources+last, tt.want) })
	}
}

// repeat formats each number below count.
func repeat(format string, count int) string {
	var text strings.Builder
	for n := range count {
		fmt.Fprintf(&text, format, n)
	}
	return text.String()
}

// refusedOnce expects that a manifest has one problem, with a place and with want in its message.
func refusedOnce(t *testing.T, manifest, want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "settle", "validate", "-o", "json", "-")
	cmd.Stdin = strings.NewReader(manifest)
	out, ended := cmd.Output()
	var report model.Report
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatalf("no report within two minutes: %v, %v", ended, err)
	}
	if p := report.Problems; report.ExitCode != 65 || len(p) != 1 || p[0].Line == 0 || !strings.Contains(p[0].Message, want) {
		t.Errorf("want exit 65 and one problem %q with its place, got %.2000s", want, out)
	}
}
