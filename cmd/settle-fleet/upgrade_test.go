//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/executable"
)

// install puts a program under a name into the world, in one step.
func (w *world) install(name string, content []byte) {
	w.t.Helper()
	err := executable.Write(w.path(name+".new"), content, 0o755)
	if err == nil {
		err = os.Rename(w.path(name+".new"), w.path(name))
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// build returns settle-fleet with a mark after its end, which makes it another program.
func build(t *testing.T, mark string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(settleDir, "settle-fleet"))
	if err != nil {
		t.Fatal(err)
	}
	return append(content, mark...)
}

// runs reports whether a process is the build with a mark.
func (p *process) runs(mark string) bool {
	content, _ := os.ReadFile(fmt.Sprintf("/proc/%d/exe", p.Process.Pid)) // it may just be starting
	return strings.HasSuffix(string(content), mark)
}

func TestAnAgentStartsItsNewProgram(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.install("web1/program", build(t, "first"))
	agent := w.spawn(w.path("web1/program"), "agent", "--config", "web1/fleet.yaml")
	w.untilListed("web1", "web@1   ok")
	// The same content in every run is no reason to start again.
	w.install("web1/next", build(t, "second"))
	w.publishWith(step("cp next copy && mv copy program"))
	w.says("rollout web@2 --sign key", 0, "web@2: done")
	if starts := strings.Count(agent.said.String(), "the agent starts again"); !agent.runs("second") || starts != 1 {
		t.Errorf("the rollout is done after %d starts, and the new program runs: %v", starts, agent.runs("second"))
	}
	// A broken one halts the rollout, and the old agent stays for the repair.
	w.install("web1/next", []byte("#!/bin/sh\nexit 3\n"))
	w.ok("publish", "--renew", "--name", "web", "--sign", "key")
	w.says("rollout web@3 --sign key", exitHalted, "web1/program does not start: exit status 3")
	w.publishWith("")
	w.install("web1/next", build(t, "of a package"))
	w.install("web1/program", build(t, "of a package"))
	w.until(func() bool { return agent.runs("of a package") })
	w.says("rollout web@4 --sign key", 0, "web@4: done")
	// So it is with the configuration.
	w.sh("sed -i 's/site: lab/site: [/' web1/fleet.yaml")
	w.until(func() bool { return strings.Contains(agent.said.String(), "and keeps the old one") })
	w.sh("sed -i 's/site: \\[/site: moon/' web1/fleet.yaml")
	w.untilListed("site=moon", "web@4   ok")
}

// This program passes the try, and dies as an agent.
func TestAnUpgradeIsNotDoneUntilTheNewAgentReports(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.install("web1/program", build(t, ""))
	agent := w.spawn(w.path("web1/program"), "agent", "--config", "web1/fleet.yaml")
	w.untilListed("web1", "web@1   ok")
	w.install("web1/next", []byte("#!/bin/sh\necho settle-fleet 9\n"))
	w.publishWith(step("mv next program"))
	w.spawn("settle-fleet", "rollout", "web@2", "--sign", "key")
	_ = agent.Wait() // it has become the script
	w.says("rollout status", 0, "web@2: running, wave 1 of 2, 1 waiting", "web1: restarting")
	w.says("machines", 0, "web@2   restarting")
}

// The step does what systemctl restart does: it ends the agent, and returns when the next one runs.
func TestAReleaseThatRestartsTheAgentComesToAnEnd(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.write("web1/restart", `old=$(cat pid); kill -TERM $old; n=0; while [ "$(cat pid)" = $old ] && [ $((n += 1)) -lt 1200 ]; do sleep 0.05; done`)
	w.publishWith("  - exec: [restart: {command: sh restart, cwd: \"${var.root}\", refreshonly: true, subscribe: file#page}]\n")
	w.ok("open", "web@2", "--sign", "key")
	const start = "echo $$ >web1/pid; exec settle-fleet agent --config web1/fleet.yaml >>log 2>&1"
	for _, want := range []string{"exec#restart interrupted", "this run continues without it"} {
		if err := w.spawn("sh", "-c", start).Wait(); err != nil {
			t.Fatal(err)
		}
		w.says("machines", 0, "web@2", want, "1 silent")
	}
	w.spawn("sh", "-c", start)
	w.untilListed("web1", "web@2   ok")
}
