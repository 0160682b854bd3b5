//go:build unix

package main

import (
	"io"
	"os"
	"strings"
	"testing"
)

// Operators ask, with the rights that permissions prints: machines plan or run at
// once, and those that do not answer are named.
func TestRunNow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "", "web1", "web2", "web3", "db1")
	w.agents("web1", "web2", "db1")
	w.sh("sed -i 's/^interval: .*/interval: 1s/' web3/fleet.yaml")
	w.round("web3") // and no agent of it listens
	// An agent may still be in its second round, which makes the page again.
	var out string
	var code int
	w.until(func() bool {
		w.sh("rm -f web1/page")
		out, code = w.try("run", "site=lab,web*", "--plan")
		_, err := os.Stat(w.path("web1/page"))
		return err != nil && code == exitLater && strings.Contains(out, "web1: file#page create: missing (changed outside)\n") &&
			strings.Contains(out, "web2: web@1: nothing to do\n") && strings.Contains(out, "web3: silent: no report for two intervals\n") &&
			strings.Contains(out, "3 machines: 2 done, 0 failed, 1 silent or not done\n")
	})
	if got := w.ok("machines", "web1"); !strings.HasPrefix(got, "web1   web@1   ok   ") { // that round is noted as drift
		t.Errorf("a plan has changed the status\n%s", got)
	}
	// A run that has just ended is not repeated, so this may take a moment.
	w.until(func() bool {
		return strings.Contains(w.ok("run", "web1"), "web1: done\n1 machine: 1 done, 0 failed, 0 silent or not done\n")
	})
	if got := w.read("web1/page"); got != "one\n" {
		t.Errorf("the page is %q", got)
	}
	w.until(func() bool { return strings.Contains(w.ok("run", "web1"), "web1: ran less than 10 s ago: exit 0\n") })
	// a directory in the place of the file cannot be replaced
	w.sh("rm web2/page && mkdir web2/page && touch web2/page/x")
	w.until(func() bool {
		out, code = w.try("run", "web*,!web1,!web3")
		return code == exitFailed
	})
	if !strings.Contains(out, "web2: file#page failed: ") || strings.Count(out, "web2: ") != 1 {
		t.Errorf("a failing run says\n%s", out)
	}
	w.sh("rm -r web2/page")
	if got := w.ok("run", "web2"); !strings.HasPrefix(got, "web2: done\n") {
		t.Errorf("a run just after a repair says\n%s", got)
	}
	// whoever has paused a machine is named
	pause := w.command("settle", "pause", "--all", "--reason", "moving the database", "--state-dir", w.path("db1/settle"))
	if text, err := pause.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	w.until(func() bool {
		out, code = w.try("run", "db1")
		return code == exitLater
	})
	if !strings.Contains(out, "db1: not done: ") || !strings.Contains(out, "paused by ") || !strings.Contains(out, "moving the database") {
		t.Errorf("a paused machine says\n%s", out)
	}
	if got := w.ok("machines", "db1"); !strings.HasPrefix(got, "db1   web@1   paused ") {
		t.Errorf("a paused machine is shown as\n%s", got)
	}
	w.until(func() bool {
		return strings.HasPrefix(w.ok("machines", "--silent"), "web3   web@1   ok   silent since ")
	})
	if out, code := w.try("run", "web2,wbe1"); code != exitUsage || !strings.Contains(out, `no machine matches "wbe1": did you mean web1?`) {
		t.Errorf("a machine that does not exist exits %d\n%s", code, out)
	}
	if out, code := w.try("rollout", "web@1", "--sign", "key", "--first", "web2", "--first", "nosuch"); code != exitUsage || !strings.Contains(out, `no machine matches "nosuch": settle-fleet machines lists them`) {
		t.Errorf("a canary that does not exist exits %d\n%s", code, out)
	}
	if out, code := w.try("run", "web1,,"); code != exitUsage || !strings.Contains(out, "write NAME, NAME* or LABEL=VALUE") {
		t.Errorf("a wrong selector exits %d\n%s", code, out)
	}
}

func TestWaitNeedsNoTime(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]waitFlag{
		"web1": "10m", "web1 --wait": "10m", "--wait web1": "10m", "--wait --plan web1": "10m", "--wait 0s web1": "0s", "--wait=5s web1": "5s",
	} {
		g, _, err := parse(strings.Fields("run --fleet demo "+args), io.Discard)
		if err != nil || g.Run.Wait != want || g.Run.Selector != "web1" {
			t.Errorf("%s does not wait %s for web1: %v", args, want, err)
		}
	}
}
