package terminal

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/tier"
)

// slowCleanup has a command whose cleanup lasts until the duplicate of a signal has arrived.
const slowCleanup = `
- deploy: {command: exec sh deploy}`

const deployScript = `trap 'trap "" INT; sleep 0.3; echo yes >>cleaned; exit 1' INT; echo working; while :; do sleep 0.02; done`

// These parents forward the INT that settle has already got from the terminal. dash would not exec settle for npm.
func TestOneCtrlCUnderAParentLeavesTheGracePeriod(t *testing.T) {
	tier.RequireLong(t, "it starts npm several times")
	for program, parent := range map[string]string{
		"npm":     "npm run --cache cache --no-update-notifier --script-shell=bash deploy",
		"timeout": "timeout --foreground 5m settle task deploy",
	} {
		t.Run(program, func(t *testing.T) {
			if _, err := exec.LookPath(program); err != nil {
				t.Skip("needs " + program)
			}
			d := startDesk(t, slowCleanup, "deploy", deployScript, "package.json", `{"scripts": {"deploy": "settle task deploy"}}`)
			// The kernel often merges the two signals. On a busy machine, the parent may once need more than half a second.
			const tries = 8
			for range tries {
				d.runs(parent)
				d.sees("\nworking")
				d.presses("C-c")
				d.sees("exit=130")
			}
			if killed := tries - strings.Count(d.read("cleaned"), "yes"); killed > 1 {
				t.Errorf("the command was killed in %d of %d runs", killed, tries)
			}
		})
	}
}

func TestRepeatedCtrlCKillsTheCommand(t *testing.T) {
	d := startDesk(t, `
- stubborn: {command: "trap '' INT; echo working; sleep 600"}`)
	d.runs("settle task --grace 1h stubborn")
	d.sees("\nworking")
	d.presses("C-c")
	d.sees("press Ctrl-C again")
	d.repeatsCtrlC("SIGKILL")
}

// repeatsCtrlC presses Ctrl-C until text is on the screen. settle takes a press within half a second for a duplicate.
func (d *desk) repeatsCtrlC(text string) {
	d.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if strings.Contains(d.text(), text) {
			return
		}
		d.presses("C-c")
	}
	d.t.Fatalf("%q did not come; the screen is\n%s", text, d.text())
}

// The command sends HUP to itself, as a closed terminal would.
func TestInteractiveCommandInheritsNohup(t *testing.T) {
	d := startDesk(t, `
- ask: {command: 'true </dev/tty && kill -HUP $$ && echo yes >survived', interactive: true}
- later: {command: 'kill -HUP $PPID $$; echo yes >later', require: exec#ask}`)
	d.runs("nohup settle task later >log")
	d.sees("exit=1")
	d.has("survived", "yes\n")
	if log := d.read("log"); !strings.Contains(log, "exec#later failed: killed by SIGHUP") {
		t.Errorf("an ordinary command has to start with the default for HUP, and settle has to ignore it:\n%s", log)
	}
	d.runs("rm survived; settle task ask")
	d.sees("killed by SIGHUP", "exit=1")
	d.has("survived", "")
}
