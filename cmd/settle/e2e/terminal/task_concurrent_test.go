package terminal

import (
	"strings"
	"testing"
)

// servers has two servers, which write their process ids to the files api and web.
const servers = `
- build: {command: touch built, creates: built}
- dev:api: {command: 'echo $$ >api && echo api listens && exec sleep 600', concurrent: true, on_request: true}
- dev:web: {command: 'echo $$ >web && echo web listens && exec sleep 600', concurrent: true, on_request: true}
- dev: {steps: [build, "dev:*"]}
- test: {command: 'printf "<%s>" "$@" >tested', arguments: [all], require: exec#build}`

func TestATestRunsBesideTwoServersThatOneCtrlCEnds(t *testing.T) {
	d := startDesk(t, servers)
	d.runs("settle task dev")
	d.sees("api listens", "web listens")

	second := &desk{terminals: startTerminal(t, 200, d.dir), dir: d.dir}
	second.runs("settle task test -- -run 'X y'")
	second.sees("exit=0")
	d.has("tested", "<-run><X y>")
	if !d.isRunning("api") || !d.isRunning("web") {
		t.Fatal("a server has ended before Ctrl-C")
	}

	d.presses("C-c")
	screen := d.sees("exit=130")
	d.hasEnded("api")
	d.hasEnded("web")
	if strings.Count(screen, "settle: exec#dev:api") != 1 || strings.Contains(screen, "command  ") || strings.Contains(screen, "unchanged") {
		t.Errorf("want one line, and no report of a failure:\n%s", screen)
	}
}

func TestANoteSaysWhyTheSecondServerWaits(t *testing.T) {
	d := startDesk(t, `
- api: {command: echo api listens && exec sleep 600, interactive: true, unchanged: true}
- web: {command: echo web listens && exec sleep 600, interactive: true, unchanged: true}
- dev: {command: [], require: [exec#api, exec#web]}`)
	d.runs("settle task -q dev")
	d.sees("exec#web cannot start until it has ended; give servers concurrent: true", "api listens")
	d.presses("C-c")
	d.sees("exit=130")
}

// cat stands for a watcher that ends with its input.
func TestOnlyAnInteractiveWatcherKeepsItsInput(t *testing.T) {
	d := startDesk(t, `
- dev:css: {command: 'echo $$ >css && echo css watches && exec cat', concurrent: true, interactive: true}
- dev:js: {command: 'until [ -s css ]; do sleep 0.01; done; cat', concurrent: true}
- dev: {steps: ["dev:*"]}`)
	d.runs("settle task dev")
	d.sees("css watches", "exec#dev:js has ended")
	if !d.isRunning("css") {
		t.Fatal("the interactive watcher has ended before Ctrl-C")
	}
	d.presses("C-c")
	d.sees("exit=130")
	d.hasEnded("css")
}
