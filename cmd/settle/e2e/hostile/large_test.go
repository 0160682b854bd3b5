//go:build unix

package hostile

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/tier"
)

// An effort that grows with the square of the size takes longer than the limit for each
// of these texts. The test starts the program, because the race detector makes the
// parser thirty times slower.
func TestLargeMalformedTextIsAnsweredSoon(t *testing.T) {
	tier.RequireLong(t, "it parses texts of 8 MiB")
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

// costly is a manifest that would take minutes or gigabytes without a limit.
type costly struct{ name, text, want string }

// listCostly returns a manifest for each kind of work. Most have less than a megabyte.
func listCostly() []costly {
	const vars, ccm = "vars: {v: a}\nresources:\n", "ccm:\n resources:\n - exec:\n"
	list := "[" + repeat("a%d,", 1000) + "]"
	many := func(kind, defaults string) string {
		return "- " + kind + ":\n  - defaults: {" + defaults + "}\n" + repeat("  - r%d:\n", 20_000)
	}
	files := "- file:\n" + repeat("  - /src/%d: {content: x}\n", 10_000)
	return []costly{
		{"inputs", many("exec", "inputs: "+list), "paths"},
		{"tags", many("exec", "tags: "+list), "items"},
		{"for_each", "- exec:\n  - ${each.key}: {for_each: [" + repeat("r%d,", 20_000) + "], tags: " + list + "}\n", "items"},
		{"words", many("exec", "command: echo"+strings.Repeat(" a", 1000)), "commands"},
		{"quotes", many("exec", "provider: shell, command: echo"+strings.Repeat(`"a"b;`, 10_000)), "commands"},
		{"shell texts", vars + "- exec:\n" + repeat("  - r%[1]d: {provider: shell, command: 'echo %[1]d ${var.v}"+strings.Repeat(";a", 30_000)+"'}\n", 80), "shell texts"},
		{"references", files + many("exec", "require: ["+repeat("file#/src/%d,", 1000)+"]"), "references"},
		{"one pattern", files + many("exec", "inputs: /src/*"), "too many resources read a directory"},
		{"many patterns", files + many("exec", "inputs: '/src/${self.name}*'"), "too many resources read a directory"},
		{"trees", files + many("file", "path: '/to/${self.name}', source: /src, recurse: true"), "too many resources read a directory"},
		{"conditions", "- exec:\n" + repeat("  - r%[1]d: {when: 0 <= %[1]d}\n", 30_000), "different conditions"},
		{"loops", ccm + repeat("   - r%[1]d: {command: 'echo ${ count(1..100000, # > %[1]d) }'}\n", 10_000), "evaluation"},
		{"doubling", ccm + "   - r: {command: 'echo ${ reduce(1..60, #acc + #acc, `a`) }'}\n", "too long"},
		{"secrets", "vars: {s: {secret: true, default: '" + repeat(`%d"$é<\`, 50_000) + "'}}\nresources: []\n", "secrets"},
		{"tag directive", "%TAG !a! " + strings.Repeat("x", 1<<20) + "\n---\n" + repeat("- !a!b %d\n", 9000), "%TAG"},
		{"other line ends", strings.Repeat("-\u0085", 5_000_000), "1,500,000 values"},
		{"comments", "a: b\n" + strings.Repeat("  #\n#\n", 2_000_000), "its comments"},
		{"anchors", "x-a:\n" + repeat("- &a%d\n", 500_000), "its anchors"},
		{"values behind a block in quotes", "x-a: ['\nb: |\n  '," + strings.Repeat("a,", 1_600_000), "1,500,000 values"},
		{"values behind a byte order mark", "x-a: [\ufeff,\n#" + strings.Repeat("a,", 1_600_000), "byte order mark"},
		{"patterns", "- provision:\n  - a: {helper: x, cert_deny_list: [" + repeat(`'^\pL{990}%d$',`, 3000) + "]}\n", "expressions"},
		{"open braces", ccm + "   - r: {stdin: '" + strings.Repeat("${ ", 500_000) + "'}\n", "has no end"},
		{"aliases of a long text", "x-a: &a " + strings.Repeat("a", 1<<20) + "\nsecrets: [" + strings.Repeat("*a,", 50_000) + "]\n", "texts"},
		{"keys without values", "x-a: {" + strings.Repeat("a,", 1_400_000), "1,500,000 values"},
		{"includes", "include: [" + strings.Repeat("a,", 500_000) + "]\n", "its includes"},
		{"levels", "resources: []\nhierarchy: " + list, "100 levels"},
		{"resources", "- service:\n" + repeat("  - s%d:\n", 300_000), "too large to load"},
	}
}

func TestCostlyManifestsAreRefused(t *testing.T) {
	tier.RequireLong(t, "each manifest uses up a budget of seconds")
	for _, tt := range listCostly() {
		t.Run(tt.name, func(t *testing.T) { refusedOnce(t, tt.text, tt.want) })
	}
}

// The budget must not refuse manifests that a large site may have.
func TestLargeOrdinaryManifestsLoad(t *testing.T) {
	tier.RequireLong(t, "it loads manifests of megabytes")
	users := "vars:\n  u:\n" + repeat("    u%[1]d: {on: true, uid: %[1]d, home: /home, shell: sh, group: g}\n", 400) + "resources:\n- exec:\n"
	hosts := "vars: {h: [" + repeat("web%d.example.net,", 1000) + "]}\nresources:\n- exec:\n"
	for name, text := range map[string]string{
		"a condition for each user": users + repeat("  - r%[1]d: {when: var.u.u%[1]d.on}\n", 400),
		"keys for each user":        users + "  - ${each.key}: {for_each: '${var.u}', when: each.key in keys(var.u)}\n",
		"Unicode classes":           hosts + "  - r: {when: 'all(var.h, # matches `^[\\p{L}\\p{N}._-]{1,64}$`)'}\n",
		"many groups":               hosts + "  - r: {when: 'var.h[0] matches `" + strings.Repeat("([0-9a-f]{1,4}:){1,7}|", 20) + "`'}\n",
		"a dashboard for each host": hosts + "  - ${each.value}: {for_each: '${var.h}', stdin: '" + strings.Repeat("legend: {{instance}} ", 2000) + "'}\n",
		"a table as content":        "- file:\n  - name: /f\n    content: |\n" + strings.Repeat("      1,\"2\",3,4,5,6,7,8\n", 220_000),
		"a table in quotes":         "- file: {name: /f, content: '" + strings.Repeat("1,", 1_600_000) + "'}\n",
		"lines of comments":         strings.Repeat("# a, b\n", 600_000) + "- exec: {name: a}\n",
		"inputs":                    "- file:\n" + repeat("  - /app/src/main/module%d/settings.conf: {content: x}\n", 3000) + "- exec:\n" + repeat("  - r%[1]d: {inputs: '/app/**/module%[1]d/*.conf'}\n", 150),
	} {
		cmd := exec.CommandContext(t.Context(), "settle", "validate", "-")
		cmd.Stdin = strings.NewReader(text)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %.300s", name, err, out)
		}
	}
}

// BenchmarkLargestManifests shows whether the amounts in model/budget still fit: each
// manifest should take at most three seconds and 700 MB.
func BenchmarkLargestManifests(b *testing.B) {
	for _, tt := range listCostly() {
		b.Run(tt.name, func(b *testing.B) {
			for b.Loop() {
				usage := refusedOnce(b, tt.text, tt.want).SysUsage().(*syscall.Rusage)
				b.ReportMetric(float64(usage.Maxrss)/1024, "MB") // Linux counts in KiB
			}
		})
	}
}

// The last resource has a mistake, which is a second problem if decoding goes on. The reference
// to that resource is no mistake. With a large budget settle finds the mistake.
func TestDecodingEndsWithTheBudget(t *testing.T) {
	tier.RequireLong(t, "it loads huge manifests")
	text := "- exec:\n  - defaults: {stdin: " + strings.Repeat("x", 1<<20) + "}\n  - first: {require: exec#last}\n" + repeat("  - r%d:\n", 300) + "  - last: {comand: x}\n"
	refusedOnce(t, text, "too large to load")
	t.Setenv("SETTLE_LARGE_MANIFEST", "1")
	refusedOnce(t, text, "unknown property")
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
func refusedOnce(t testing.TB, manifest, want string) *os.ProcessState {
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
	return cmd.ProcessState
}
