//go:build linux || darwin

package engine_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources"
)

// project is a temporary directory in which real commands run. It keeps the journal between the runs.
type project struct {
	t          *testing.T
	dir, state string
	journal    tape
}

func newProject(t *testing.T) *project {
	t.Helper()
	return &project{t: t, dir: t.TempDir(), state: t.TempDir()}
}

func (p *project) write(name, content string) {
	p.t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(content), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

// apply applies a manifest, and returns the statuses in its order, followed by all reasons.
func (p *project) apply(yaml string) string {
	p.t.Helper()
	world := resources.World{Environ: []string{"PATH=/usr/bin:/bin"}, Grace: time.Second, Run: "r1", StateDir: p.state}
	source := manifests.Source{Path: "m.yaml", Dir: p.dir, Bytes: []byte(yaml)}
	m, problems, _ := manifests.Load(source, resources.Types(world))
	if len(problems) > 0 {
		p.t.Fatal(problems)
	}
	p.journal.facts = append(p.journal.facts, model.Record{Kind: model.RecordRun, Run: "r1"})
	plan := &model.Plan{Manifest: m, Memory: model.Replay(p.journal.facts), Run: "r1"}
	opts := engine.Options{Act: engine.Apply, Journal: &p.journal, Now: clock, RemembersState: true}
	results, err := engine.Run(p.t.Context(), plan, opts)
	if err != nil {
		p.t.Fatal(err)
	}
	text := (&scriptedWalk{results: results}).statuses() + ":"
	for i := range results {
		text += " " + results[i].Reason + ";"
	}
	return text
}

// expect applies a manifest, and compares the statuses. One of the reasons has to contain reason.
func (p *project) expect(yaml, statuses, reason string) {
	p.t.Helper()
	if got := p.apply(yaml); !strings.HasPrefix(got, statuses+":") || !strings.Contains(got, reason) {
		p.t.Errorf("got  %s\nwant %s: %s", got, statuses, reason)
	}
}

func TestCreatesAfterAFailedAttempt(t *testing.T) {
	const leavesHalf = "echo half >out; exit 1"
	for _, row := range []struct{ name, command, byHand, status, reason string }{
		{"a file that the attempt has left is not trusted", leavesHalf, "", "failed", "exit 1"},
		{"a repaired file is not overwritten", leavesHalf, "whole", "failed", "has changed since the command failed"},
		{"a file that the attempt has not left is trusted", "exit 1", "whole", "stable", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t)
			yaml := `- exec: [dump: {creates: out, provider: shell, command: "` + row.command + `"}]`
			p.expect(yaml, "failed", "exit 1")
			if row.byHand != "" {
				p.write("out", row.byHand)
			}
			p.expect(yaml, row.status, row.reason)
		})
	}
}

// If the file made the path, `creates` would skip the command in every later run.
func TestFileDoesNotMakeThePathOfAFailedCommand(t *testing.T) {
	for _, row := range []struct{ name, file, want string }{
		{"the directory itself", "path: app, ensure: directory", "failed skipped"},
		{"a file that creates its parents", "path: app/conf, parents: true", "failed skipped"},
		{"another path", "path: other", "failed changed"},
		{"an absent file", "path: app/conf, ensure: absent", "failed stable"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			const clone = `- exec: [clone: {command: "false", creates: app}]`
			newProject(t).expect(clone+"\n- file: [f: {"+row.file+"}]", row.want, "")
		})
	}
}

func TestGuardThatAFailedAttemptHasSatisfied(t *testing.T) {
	const (
		leavesHalf = `command: "touch out; exit 1"`
		dependent  = `, load: {command: "true", require: exec#dump}`
	)
	for _, row := range []struct{ name, dump, others, first, second, reason string }{
		{"fails its dependent", leavesHalf, dependent, "failed skipped", "failed skipped", "apply with --refresh"},
		{
			"gets other advice with on_refresh: check", leavesHalf + ", on_refresh: check", dependent,
			"failed skipped", "failed skipped", "remove what it left",
		},
		{"decides without a dependent", leavesHalf, "", "failed", "stable", ""},
		{"decides after a repair by hand", "command: exit 1", dependent, "failed skipped", "stable changed", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t)
			yaml := "- exec: [dump: {provider: shell, unless: test -e out, " + row.dump + "}" + row.others + "]"
			p.expect(yaml, row.first, "")
			p.write("out", "")
			p.expect(yaml, row.second, row.reason)
		})
	}
}

func TestStepDoesNotRunAfterASharedGuardHasSkippedItsOpener(t *testing.T) {
	for name, guard := range map[string]string{"creates": "creates: done", "unless": "unless: test -e done"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t)
			p.write("done", "")
			p.expect(`- exec:
  - down: {command: "true", `+guard+`}
  - deploy: {command: "true", require: exec#down, `+guard+`}
  - migrate: {command: "true", require: exec#down}
  - up: {command: "true", closes: exec#down}`,
				"stable stable failed skipped",
				"by the "+name+" that it shares with exec#deploy: change that "+name+
					" so that exec#down also runs for this step, or apply with --refresh")
		})
	}
}
