//go:build unix

package docs

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The tests in this file run single scripts of action.yml. TestPipelinesUnderRunners runs the whole action.

// actionFile is the part of action.yml that the tests read.
type actionFile struct {
	Inputs map[string]struct{ Default string }
	Runs   struct{ Steps []workflowStep }
}

// workflowStep is a step of a workflow or of a composite action.
type workflowStep struct {
	ID, Run   string
	Env, With map[string]string
}

func readAction(t *testing.T) actionFile {
	t.Helper()
	var action actionFile
	decode(t, []byte(readFile(t, top, "action.yml")), &action)
	return action
}

// actionStep returns the command with which a runner starts one step of the action, in a new directory.
// values has the value of each expression by its text, such as inputs.version. Other inputs have their default.
func actionStep(t *testing.T, id string, values map[string]string) *exec.Cmd {
	t.Helper()
	action := readAction(t)
	at := slices.IndexFunc(action.Runs.Steps, func(s workflowStep) bool { return s.ID == id })
	if at < 0 {
		t.Fatalf("the action has no step %s", id)
	}
	repository, err := filepath.Abs(top)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, dir, "step.sh", action.Runs.Steps[at].Run)
	cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "step.sh")
	cmd.Dir = dir
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "RUNNER_TEMP=" + dir, "SETTLE_STATE_DIR=" + dir + "/state",
		"CI=true", "GITHUB_ACTIONS=true", "GITHUB_ACTION_PATH=" + repository, "GITHUB_WORKSPACE=" + dir,
		"GITHUB_OUTPUT=" + dir + "/github-output", "GITHUB_PATH=" + dir + "/github-path", "GITHUB_STEP_SUMMARY=" + dir + "/github-summary",
	}
	for name, text := range action.Runs.Steps[at].Env {
		expression := strings.Trim(text, "${} ")
		value, isGiven := values[expression]
		if !isGiven {
			value = action.Inputs[strings.TrimPrefix(expression, "inputs.")].Default
		}
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

func writeFile(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// mustRun returns the log of a step, and stops the test if the step fails.
func mustRun(t *testing.T, step *exec.Cmd) string {
	t.Helper()
	log, err := step.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s", err, log)
	}
	return string(log)
}

// GitHub cancels a job by sending INT to the step's process alone. act cannot imitate that.
func TestCancelledActionStopsCommandsAndWritesReports(t *testing.T) {
	step := actionStep(t, "settle", map[string]string{"inputs.args": "--report junit=settle.xml"})
	writeFile(t, step.Dir, "settle.yaml", `resources:
  - exec:
      - deploy:
          provider: shell
          command: trap 'touch cleaned; exit 1' INT TERM; echo >started; while test -e started; do sleep 0.1; done
`)
	// The command ends when the directory is removed, also if settle never gets the signal.
	started := filepath.Join(step.Dir, "started")
	if err := syscall.Mkfifo(started, 0o600); err != nil {
		t.Fatal(err)
	}
	fifo, err := os.OpenFile(started, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer fifo.Close()
	var log bytes.Buffer
	step.Stdout, step.Stderr, step.WaitDelay = &log, &log, time.Second
	if err := step.Start(); err != nil {
		t.Fatal(err)
	}
	deadline := time.AfterFunc(time.Minute, func() {
		_ = step.Process.Kill() // it may have ended
		_, _ = fifo.WriteString("\n")
	})
	defer deadline.Stop()
	if _, err := bufio.NewReader(fifo).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	_ = step.Process.Signal(os.Interrupt) // the exit code shows whether it has arrived
	if err := step.Wait(); step.ProcessState.ExitCode() != 130 {
		t.Fatalf("the step ends with %v, want exit 130:\n%s", err, &log)
	}
	readFile(t, step.Dir, "cleaned")
	for _, report := range []string{"settle.xml", "github-summary"} {
		if text := readFile(t, step.Dir, report); !strings.Contains(text, "deploy") {
			t.Errorf("%s lacks the command:\n%s", report, text)
		}
	}
}

func TestActionPassesStreamAsAVariable(t *testing.T) {
	for _, tt := range []struct {
		name, input string
		env         []string
		want        string
	}{
		{name: "by default", want: "unset"},
		{name: "the input", input: "true", want: "true"},
		{name: "the job's variable", env: []string{"SETTLE_STREAM=1"}, want: "1"},
		{name: "the input overrides the job's variable", input: "false", env: []string{"SETTLE_STREAM=1"}, want: "false"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			step := actionStep(t, "settle", map[string]string{"inputs.stream": tt.input})
			step.Env = append(step.Env, tt.env...)
			writeFile(t, step.Dir, "settle.yaml", `- exec: {name: a, provider: shell, command: "printenv SETTLE_STREAM >got || echo unset >got"}`)
			if log, err := step.CombinedOutput(); err != nil {
				t.Fatalf("%v:\n%s", err, log)
			}
			if got := readFile(t, step.Dir, "got"); got != tt.want+"\n" {
				t.Errorf("SETTLE_STREAM is %q, want %q", got, tt.want)
			}
		})
	}
}

func TestActionKeepsTheVariablesOfTheJob(t *testing.T) {
	names := []string{"COMMAND", "MANIFEST", "ARGS", "PLAN", "STATE_KEY", "STATE", "STREAM", "AS_ROOT", "saved"}
	step := actionStep(t, "settle", map[string]string{"inputs.args": "--strict", "inputs.state-key": "site"})
	var job []string
	for _, name := range names {
		job = append(job, name+"=job")
	}
	step.Env = append(job, step.Env...) // as on a runner, the step's variables override the job's
	writeFile(t, step.Dir, "settle.yaml", `- exec: {name: a, provider: shell, command: "env >got"}`)
	if log := mustRun(t, step); strings.Contains(log, "SETTLE_ACTION_") {
		t.Errorf("settle reports a variable of the action:\n%s", log)
	}
	got := strings.Split(readFile(t, step.Dir, "got"), "\n")
	for _, pair := range job {
		if !slices.Contains(got, pair) {
			t.Errorf("the command's environment lacks %s", pair)
		}
	}
}

func TestActionMarksTheStateOfAnotherRefAsOutdated(t *testing.T) {
	const main, topic = "GITHUB_REF=refs/heads/main", "GITHUB_REF=refs/heads/topic"
	const pull = "GITHUB_REF=refs/pull/1/merge GITHUB_BASE_REF=main"
	const tag = "GITHUB_REF=refs/tags/v2 GITHUB_REF_TYPE=tag GITHUB_RUN_ID=7 GITHUB_RUN_ATTEMPT=2"
	for _, tt := range []struct {
		name, command, env, saver string
		wantMark, wantSaver       string
	}{
		{"the same branch", "apply", topic, "refs/heads/topic", "", "refs/heads/topic"},
		{"a branch's first job", "apply", topic, "refs/heads/main", "refs/heads/main", "refs/heads/topic"},
		{"an older cache", "apply", main, "", "", "refs/heads/main"},
		{"an older cache on a branch", "apply", topic, "", "refs/heads/main", "refs/heads/topic"},
		{"an older cache in a schedule", "apply", main + " DEFAULT=refs/heads/", "", "", "refs/heads/main"},
		{"a tag", "apply", tag, "refs/heads/main", "refs/heads/main", "refs/tags/v2@7-2"},
		{"the plan of a tag", "plan", tag, "refs/heads/main", "refs/heads/main", "refs/heads/main"},
		{"a tag's second apply", "apply", tag, "refs/tags/v2@7-2", "", "refs/tags/v2@7-2"},
		{"a tag's repeated job", "apply", tag, "refs/tags/v2@7-1", "refs/tags/v2@7-1", "refs/tags/v2@7-2"},
		{"the plan of a pull request", "plan", pull, "refs/heads/main", "", "refs/heads/main"},
		{"the apply of that plan", "apply", pull + " PLAN=plan.json", "refs/heads/main", "", "refs/heads/main"},
		{"an undo on a branch", "undo", topic, "refs/heads/main", "refs/heads/main", "refs/heads/topic"},
		{"a task of a pull request", "task", pull, "refs/heads/main", "refs/heads/main", "refs/pull/1/merge"},
		{"another apply of a pull request", "apply", pull, "refs/heads/main", "refs/heads/main", "refs/pull/1/merge"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			step := actionStep(t, "move", map[string]string{"inputs.command": tt.command})
			step.Env = slices.Concat(step.Env, []string{"DEFAULT=refs/heads/main"}, strings.Fields(tt.env))
			if err := os.MkdirAll(filepath.Join(step.Dir, ".settle-state/site"), 0o700); err != nil {
				t.Fatal(err)
			}
			writeFile(t, step.Dir, ".settle-state/site/journal", "")
			if tt.saver != "" {
				writeFile(t, step.Dir, ".settle-state/.ref", tt.saver+"\n")
			}
			if log, err := step.CombinedOutput(); err != nil {
				t.Fatalf("%v:\n%s", err, log)
			}
			dir, _, _ := strings.Cut(strings.TrimPrefix(readFile(t, step.Dir, "github-output"), "dir="), "\n")
			mark, _ := os.ReadFile(filepath.Join(dir, "site/outdated")) // a current state has none
			if got := strings.TrimPrefix(strings.TrimSpace(string(mark)), "saved by "); got != tt.wantMark {
				t.Errorf("the mark names %q, want %q", got, tt.wantMark)
			}
			if got := readFile(t, dir, ".ref"); got != tt.wantSaver+"\n" {
				t.Errorf("the state is saved by %q, want %q", got, tt.wantSaver)
			}
		})
	}
}

// usedAction matches a step's action, with its repository and its version.
var usedAction = regexp.MustCompile(`uses: ([\w-]+/[\w-]+)[\w/-]*@([\w.]+)`)

func TestOtherActionsArePinnedByHash(t *testing.T) {
	text := readFile(t, top, "action.yml") + readFile(t, top, "README.md")
	for _, page := range readPagesAndPipelines(t) {
		text += page
	}
	for _, used := range usedAction.FindAllStringSubmatch(text, -1) {
		if used[1] != "settle-cm/settle" && len(used[2]) != 40 {
			t.Errorf("%s is not pinned by its hash", used[0])
		}
	}
}

// GitHub only warns of an unknown input, and act ignores it.
func TestPagesGiveTheActionOnlyItsInputs(t *testing.T) {
	inputs := readAction(t).Inputs
	withOfAction := regexp.MustCompile(`uses: settle-cm/settle@.*\n +(with: \{.*)`)
	found := 0
	for name, text := range readPagesAndPipelines(t) {
		for _, with := range withOfAction.FindAllStringSubmatch(text, -1) {
			found++
			var step workflowStep
			decode(t, []byte(with[1]), &step)
			for input := range step.With {
				if _, isKnown := inputs[input]; !isKnown {
					t.Errorf("%s: the action has no input %s", name, input)
				}
			}
		}
	}
	if found == 0 {
		t.Error("no page uses the action")
	}
}
