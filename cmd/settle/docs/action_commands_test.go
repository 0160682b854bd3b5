//go:build unix

package docs

import (
	"os/exec"
	"strings"
	"testing"
)

func TestActionRunsTasks(t *testing.T) {
	const tasks = `resources:
  - exec:
      - greet: {command: echo hello, arguments: []}
      - unnamed: {command: "false"}
`
	for _, tt := range []struct{ name, file, manifest, args, want string }{
		{"the default manifest", "settle.yaml", "settle.yaml", "greet", "hello"},
		{"another manifest", "site.yaml", "site.yaml", "greet", "hello"},
		{"a manifest in args", "site.yaml", "settle.yaml", "-f site.yaml greet", "hello"},
		{"an empty input", "settle.yaml", "", "greet", "hello"},
		{"words for the task", "site.yaml", "site.yaml", "greet -- -x *", "hello -x *"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			step := actionStep(t, "settle", map[string]string{
				"inputs.command": "task", "inputs.manifest": tt.manifest, "inputs.args": "--report junit=settle.xml " + tt.args,
			})
			writeFile(t, step.Dir, tt.file, tasks)
			if log := mustRun(t, step); !strings.Contains(log, "\n"+tt.want+"\n") {
				t.Errorf("the log lacks the line %q:\n%s", tt.want, log)
			}
			for name, want := range map[string]string{"settle.xml": "greet", "github-summary": "greet", "github-output": "changed=1"} {
				if text := readFile(t, step.Dir, name); !strings.Contains(text, want) {
					t.Errorf("%s lacks %q:\n%s", name, want, text)
				}
			}
		})
	}
}

func TestActionUndoesWithoutAPrompt(t *testing.T) {
	const manifest = `name: site
resources:
  - exec: [deploy: {provider: shell, command: printf new >live, undo: printf previous >live}]
`
	for _, tt := range []struct{ name, args, want string }{
		{"by default", "", "previous"},
		{"with --yes", "--yes", "previous"},
		{"with --dry-run", "--dry-run", "new"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			step := actionStep(t, "settle", map[string]string{"inputs.command": "undo", "inputs.manifest": "site.yaml", "inputs.args": tt.args})
			writeFile(t, step.Dir, "site.yaml", manifest)
			apply := exec.Command("settle", "apply", "site.yaml")
			apply.Dir, apply.Env = step.Dir, step.Env
			mustRun(t, apply)
			log := mustRun(t, step)
			if got := readFile(t, step.Dir, "live"); got != tt.want {
				t.Errorf("the %s release is live, want the %s release:\n%s", got, tt.want, log)
			}
		})
	}
}

func TestActionSavesAfterAllCommandsExceptPlanAndValidate(t *testing.T) {
	for command, want := range map[string]string{
		"plan": "false", "validate": "false", "apply": "true", "task": "true", "undo": "true", "pause": "true",
	} {
		step := actionStep(t, "move", map[string]string{"inputs.command": command})
		mustRun(t, step)
		if got := readFile(t, step.Dir, "github-output"); !strings.Contains(got, "saves="+want+"\n") {
			t.Errorf("the outputs for %s lack saves=%s:\n%s", command, want, got)
		}
	}
}
