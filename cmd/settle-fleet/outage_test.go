//go:build unix

package main

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// process is a program that a test has started. It is killed when the test ends.
type process struct {
	*exec.Cmd
	said output
}

func (w *world) spawn(name string, args ...string) *process {
	w.t.Helper()
	p := &process{Cmd: w.command(name, args...)}
	p.Stdout, p.Stderr = &p.said, &p.said
	if err := p.Start(); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		if p.ProcessState == nil {
			p.end(syscall.SIGTERM)
		}
		if w.t.Failed() {
			w.t.Logf("%v said\n%s", p.Args, &p.said)
		}
	})
	return p
}

// end sends a signal and waits for the end.
func (p *process) end(signal syscall.Signal) {
	_ = p.Process.Signal(signal) // it may have ended
	_ = p.Wait()                 // any end will do
}

// listen starts the agent of a machine, and waits until it has applied a release.
func (w *world) listen(m, release string) *process {
	w.t.Helper()
	p := w.spawn("settle-fleet", "agent", "--config", m+"/fleet.yaml")
	w.untilListed(m, release+"   ok      ")
	return p
}

// untilListed waits until the line of a machine has a string.
func (w *world) untilListed(m, want string) {
	w.t.Helper()
	w.until(func() bool {
		out, _ := w.try("machines", m) // it is unknown until its first status
		return strings.Contains(out, want)
	})
}

// says runs settle-fleet, and compares its exit code and parts of its output.
func (w *world) says(command string, exit int, parts ...string) string {
	w.t.Helper()
	out, code := w.try(strings.Fields(command)...)
	if code != exit {
		w.t.Errorf("%s exits %d, not %d\n%s", command, code, exit, out)
	}
	for _, part := range parts {
		if !strings.Contains(out, part) {
			w.t.Errorf("%s does not say %q\n%s", command, part, out)
		}
	}
	return out
}

// publishWith publishes the site with more resources.
func (w *world) publishWith(resources string) {
	w.t.Helper()
	w.write("site/settle.yaml", siteManifest+resources)
	w.ok("publish", "site", "--name", "web", "--sign", "key")
}

// step returns a resource that runs shell text in the directory of its machine, in every run.
func step(text string) string {
	return fmt.Sprintf("  - exec: [step: {provider: shell, command: %q, cwd: \"${var.root}\"}]\n", text)
}

func TestCanariesRunAgainAfterTheirSoak(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	w.agents("web1", "web2")
	w.publishWith(step("mkdir once"))
	w.says("rollout web@2 --sign key --first web1 --soak 1s", exitHalted, "halted: 1 of 1 machines failed: web1", "web1: exec#step failed", "use settle-fleet run web1, and repeat settle-fleet rollout web@2")
	w.says("machines web2", 0, "web@1   ok")
	w.says("open web@1 --sign key", exitUsage, "web@1 is older than web@2 on web1", "publish --renew web@1")
	w.says("rollout resume web --sign key", exitUsage, "to try again, use settle-fleet rollout web@2")
	w.publishWith(step("echo >>runs"))
	w.says("rollout web@3 --sign key --soak 1s", 0, "web@3: done, wave 2 of 2, 2 done")
	for _, m := range []string{"web1", "web2"} {
		if runs := len(w.read(m + "/runs")); runs < 2 {
			t.Errorf("%s has run %d times", m, runs)
		}
	}
}

// recurse_mode leaves a file that has a hard link outside of the directory, which is unmet.
func TestAnUnmetDifferenceDoesNotHaltARollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	w.agents("web1", "web2")
	w.sh("mkdir -p web1/tree; install -m 644 /dev/null web1/outside; ln web1/outside web1/tree/inside")
	w.publishWith(`  - file: [tree: {path: "${var.root}/tree", ensure: directory, mode: o=, recurse_mode: true}]` + "\n")
	w.says("rollout web@2 --sign key --first web1 --soak 1s", exitFailed,
		"web@2: done", "2 done", "web1: check:settle/unmet/file#tree failed", "differences remain on 1 machine")
	w.says("machines web2", 0, "web@2   ok")
}

func TestARolloutDoesNotWaitForMachinesThatWereDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "up", "stopped", "crashed")
	w.listen("up", "web@1")
	w.listen("stopped", "web@1").end(syscall.SIGTERM)
	w.listen("crashed", "web@1").end(syscall.SIGKILL)
	w.says("machines --silent", 0, "stopped   web@1   ok   silent since ", "agent stopped", "1 machine, 1 silent")
	w.says("machines -o html", 0, `<span class="tile bad">web@1 silent <b>1</b>`, `<span class="tile good">web@1 ok <b>2</b>`, "<td>site=lab</td>")
	w.publishWith("")
	w.says("rollout web@2 --sign key", 0, "web@2: done", "1 done, 2 absent (crashed, stopped)")
	w.says("run --plan stopped", exitLater, "stopped: silent: its agent was stopped")
	w.says("machines stopped", 0, "   behind\n")
	w.says("machines --silent", 0, "crashed   web@1   absent   silent since ", "2 machines, 2 silent")
	w.listen("stopped", "web@2")
	w.says("rollout status", 0, "web@2: done", "2 done, 1 still to apply it", "crashed: has not taken the release yet")
	w.says("retire crashd", exitUsage, "did you mean crashed?")
	w.says("retire crashed", 0, "crashed is retired from fleet demo", "reload the NATS server")
	w.says("machines", 0, "2 machines, 0 silent")
}

func TestAFailureCountsAfterItsMachineWentDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	canary := w.listen("web1", "web@1")
	w.listen("web2", "web@1")
	w.write("web1/sick", "")
	w.publishWith(step("test ! -e sick"))
	const command = "rollout web@2 --sign key --waves 100%"
	w.says(command+" --first web1 --to web2", exitUsage, "no machine of --first would apply web@2")
	w.says(command+" --first web1", exitHalted, "1 of 1 machines failed: web1")
	canary.end(syscall.SIGTERM)
	w.says(command, exitHalted, "machines failed: web1", "web1: is down, and its failure counts", "settle-fleet retire")
	w.ok("retire", "web1")
	w.says(command, 0, "web@2: done")
}

// The canary is killed during its run, so it can say nothing. The other machine of its wave succeeds.
func TestAMachineThatStopsWithTheReleaseHaltsTheRollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2", "web3")
	canary := w.listen("web1", "web@1")
	w.listen("web2", "web@1")
	w.listen("web3", "web@1")
	w.write("web1/pid", fmt.Sprint(canary.Process.Pid))
	w.publishWith(step("test ! -e pid || xargs kill -KILL <pid"))
	controller := w.spawn("settle-fleet", "rollout", "web@2", "--sign", "key", "--first", "web1,web2")
	_ = canary.Wait() // the step kills it
	w.untilListed("web2", "web@2   ok")
	controller.end(syscall.SIGTERM)
	// Only now the wait becomes short: no machine has to act within it.
	r, _, err := readRollout(t.Context(), w.operatorConn(), "web")
	if err != nil {
		t.Fatal(err)
	}
	r.N, r.Wait = r.N+1, "1s"
	w.writeRollout(r)
	w.says("rollout resume web --sign key", exitHalted, "web1 stopped after taking the release", "Next: check web1", "publish --renew web@1")
	w.says("rollout status web", 0, "web1: applying\n", "Next: check web1")
	w.says("machines web3", 0, "web@1   ok")
	// It was down before the next rollout began.
	w.says("rollout web@2 --sign key", 0, "2 done, 1 absent (web1)")
}

// The canary has reported success, and dies before the next wave opens.
func TestARollCallComesBeforeEachWave(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2", "web3")
	canary := w.listen("web1", "web@1")
	w.listen("web3", "web@1")
	w.round("web2") // it holds the wave until the canary is dead
	w.publishWith("")
	controller := w.spawn("settle-fleet", "rollout", "web@2", "--sign", "key", "--first", "web1,web2")
	w.untilListed("web1", "web@2   ok")
	canary.end(syscall.SIGKILL)
	w.round("web2")
	w.until(func() bool { return strings.Contains(controller.said.String(), "1 stopped (web1)") })
	w.says("machines web3", 0, "web@1   ok")
	w.listen("web1", "web@2")
	if err := controller.Wait(); err != nil {
		t.Errorf("after the canary has returned: %v", err)
	}
}

// No agent is connected at the first call, as after a restart of the server.
func TestARollCallWaitsForAgentsThatConnectAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	w.listen("web1", "web@1").end(syscall.SIGKILL)
	w.publishWith("")
	controller := w.spawn("settle-fleet", "rollout", "web@2", "--sign", "key", "--first", "web1")
	conn := w.operatorConn()
	w.until(func() bool { return conn.Controlled("web") || controller.said.String() != "" })
	// While the controller is held, it uses up at most one of its calls, however long the agent takes.
	_ = controller.Process.Signal(syscall.SIGSTOP) // Wait reports an early end
	resume := func() { _ = controller.Process.Signal(syscall.SIGCONT) }
	defer resume()
	agent := w.spawn("settle-fleet", "agent", "--config", "web1/fleet.yaml")
	w.until(func() bool { return strings.Contains(agent.said.String(), "applied") })
	resume()
	if err := controller.Wait(); err != nil {
		t.Error(err)
	}
	w.says("machines", 0, "web@2   ok")
}

func TestHUPEndsNeitherAnAgentNorAControllerUnderNohup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2")
	agent := w.listen("web1", "web@1")
	w.round("web2") // it holds the rollout
	_ = agent.Process.Signal(syscall.SIGHUP)
	w.publishWith("")
	controller := w.spawn("nohup", "settle-fleet", "rollout", "web@2", "--sign", "key", "--waves", "100%")
	w.untilListed("web1", "web@2   ok")
	_ = controller.Process.Signal(syscall.SIGHUP)
	w.round("web2")
	if err := controller.Wait(); err != nil {
		t.Error(err)
	}
}

func TestAnEarlierReleaseIsPublishedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1")
	for _, text := range []string{"two", "three"} {
		w.write("site/settle.yaml", strings.Replace(siteManifest, "one", text, 1))
		w.ok("publish", "site", "--name", "web", "--sign", "key", "--notes", "says "+text)
	}
	w.ok("open", "web@3", "--sign", "key")
	w.round("web1")
	w.sh("rm -r site")
	w.says("publish --renew web@9 --sign key", exitUnreadable, "there is no release web@9: settle-fleet releases lists them")
	w.says("publish --renew web@2 --sign key", 0, "published web@4")
	const want = "web@1   …   -         0\nweb@2   …   -         0   says two\nweb@3   …   current   1   says three\nweb@4   …   -         0   same as web@2: says two"
	if got := w.ok("releases"); !looksLike(want, strings.TrimSpace(got)) {
		t.Errorf("releases\n%s", got)
	}
	w.ok("open", "web@4", "--sign", "key")
	if w.round("web1"); w.read("web1/page") != "two\n" {
		t.Errorf("the page is %q", w.read("web1/page"))
	}
}
