//go:build linux

package hostile

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// runCapped runs settle with at most 20 seconds of CPU time and 2 GB of data. It returns all output and the exit code.
func runCapped(t *testing.T, files map[string]string, args ...string) (string, int) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const script = `ulimit -t 20 && ulimit -d 2000000 && exec settle "$@"`
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", script, "sh"}, args...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "SETTLE_STATE_DIR="+filepath.Join(dir, "state"))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// nestSteps returns a manifest in which top is the last of some groups. Each group names its predecessor several times.
func nestSteps(groups, times int) string {
	text, previous := "- exec:\n  - leaf: {command: 'true'}\n", "leaf"
	for n := 1; n <= groups; n++ {
		name := "g" + strconv.Itoa(n)
		if n == groups {
			name = "top"
		}
		text += "  - " + name + ": {steps: [" + strings.Repeat(previous+",", times) + "]}\n"
		previous = name
	}
	return text
}

// requireByPattern returns a manifest in which n commands each require n other commands.
func requireByPattern(n int) string {
	return "- exec:\n" + repeat("  - a%d:\n", n) + repeat("  - b%d: {require: 'exec#a*'}\n", n)
}

func TestStepsAndPatternsAreLimited(t *testing.T) {
	tier.RequireLong(t, "it loads millions of references")
	for _, tt := range []struct{ name, command, manifest, want string }{
		{"steps that double", "validate", nestSteps(40, 2), "more than 50,000 commands"},
		{"steps that double, in a task", "task --dry-run top", nestSteps(40, 2), "more than 50,000 commands"},
		{"32,768 steps", "validate", nestSteps(15, 2), ""},
		{"deep steps", "validate", nestSteps(101, 1), "more than 100 levels"},
		{"100 levels of steps", "task --dry-run top", nestSteps(100, 1), ""},
		{"2.25 million matches", "validate", requireByPattern(1500), "more than 2,000,000 references"},
		{"100 million matches", "validate", requireByPattern(10_000), "more than 2,000,000 references"},
		{"a million matches", "validate", requireByPattern(1000), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			out, code := runCapped(t, map[string]string{"settle.yaml": tt.manifest}, strings.Fields(tt.command)...)
			isRefusedOnce := code == 65 && strings.Count(out, tt.want) == 1
			if tt.want == "" && code != 0 || tt.want != "" && !isRefusedOnce {
				t.Errorf("want %q, got exit %d: %.1000s", tt.want, code, out)
			}
		})
	}
}

var laterHasRun = regexp.MustCompile(`"id": ?"exec#later"[^}]*"status": ?"changed"`)

func TestMasksAreLimited(t *testing.T) {
	tier.RequireLong(t, "it masks thousands of values")
	const manifest = `fail_fast: false
resources:
  - exec:
      - login: {command: cat masks, logoutput: true}
      - later: {command: tail -n 1 masks, logoutput: true}
      - guarded: {command: "true", onlyif: "sh -c 'tail -n 1 masks; kill -9 $$'", ignore_failure: true}
  - file:
      - checked: {path: checked, content: x, validate: "sh -c 'tail -n 1 masks; false' %s", ignore_failure: true}
      - copy: {path: copy, source: last}
`
	const mask = "::add-mask::hunter-%[1]d\nuse hunter-%[1]d\n"
	for _, tt := range []struct {
		name, output string
		isRefused    bool
	}{
		{"at the limit", repeat(mask, 10_000), false},
		{"repeated", strings.Repeat(repeat(mask, 10), 2000), false},
		{"one too many", repeat(mask, 10_001), true},
		{"very many", repeat(mask, 200_000), true},
		{"long", repeat(strings.ReplaceAll(mask, "\n", strings.Repeat("x", 10_000)+"\n"), 1000), true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			files := map[string]string{"settle.yaml": manifest, "masks": tt.output, "copy": "old\n"}
			files["last"] = tt.output[strings.LastIndex(tt.output, "use "):]
			out, code := runCapped(t, files, "apply", "-o", "json")
			if !laterHasRun.MatchString(out) {
				t.Errorf("exec#later has not run: %.1000s", out)
			}
			if strings.Contains(out, "hunter-") {
				t.Error("the output has a masked value")
			}
			isRefused := strings.Contains(out, "too many masks (the limit")
			if isRefused != tt.isRefused || (code != 0) != tt.isRefused {
				t.Errorf("exit %d: %.1000s", code, out)
			}
		})
	}
}

func TestTemplatesShareALargeValue(t *testing.T) {
	tier.RequireLong(t, "it renders thousands of templates")
	manifest := "vars:\n  names:\n    default: [" + repeat("s%d,", 3000) + "]\n" +
		"  sites:\n    default:\n" + repeat("      s%[1]d: {port: %[1]d}\n", 3000) +
		"resources:\n- file:\n  - /srv/${each.key}: {for_each: '${var.sites}', jinja: t.j2}\n"
	const template = "{{ sites[each.key].port }} {{ var.sites.s1.port }} {{ names[0] }}\n"
	if out, code := runCapped(t, map[string]string{"settle.yaml": manifest, "t.j2": template}, "validate"); code != 0 {
		t.Errorf("exit %d: %.1000s", code, out)
	}
}

func TestWorkOnASharedValueIsLimited(t *testing.T) {
	tier.RequireLong(t, "it renders thousands of templates")
	const tooLarge = "the manifest is too large to load"
	for name, row := range map[string]struct{ entry, template, want string }{
		"a copy":   {"{port: 1}", "{% if false %}{{ sites.pop() }}{% endif %}{{ sites.s1.port }}", tooLarge},
		"a replay": {"{port: 1}", "{{ [sites.s1.port] | union([2]) | length }}", "2.19 ends here"},
		"braces":   {"{port: '{1}'}", "{{ sites.s1.port }}", tooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := "vars:\n  sites:\n    default:\n" + repeat("      s%d: "+row.entry+"\n", 10_000) +
				"resources:\n- file:\n  - /srv/${each.key}: {for_each: '${var.sites}', jinja: t.j2}\n"
			out, code := runCapped(t, map[string]string{"settle.yaml": manifest, "t.j2": row.template}, "validate")
			if !strings.Contains(out, row.want) {
				t.Errorf("exit %d: %.1000s", code, out)
			}
		})
	}
}
