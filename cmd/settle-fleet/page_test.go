//go:build unix

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/executable"
)

// pageCommand is a command of a page, with the output that is shown of it.
type pageCommand struct {
	line           int
	command, shown string
	exit           int
}

var pageExit = regexp.MustCompile(`# exit (\d+)\b`)

// readPage returns the commands of all console blocks of a page, in their order.
func readPage(text string) (commands []pageCommand) {
	inside := false
	for number, line := range strings.Split(text, "\n") {
		command, begins := strings.CutPrefix(line, "$ ")
		switch {
		case strings.HasPrefix(line, "```"):
			inside = line == "```console"
		case inside && begins:
			c := pageCommand{line: number + 1, command: command}
			if exit := pageExit.FindStringSubmatch(command); exit != nil {
				fmt.Sscan(exit[1], &c.exit)
			}
			commands = append(commands, c)
		case inside && strings.HasPrefix(line, "> ") && len(commands) > 0:
			commands[len(commands)-1].command += "\n" + strings.TrimPrefix(line, "> ")
		case inside && len(commands) > 0:
			commands[len(commands)-1].shown += line + "\n"
		}
	}
	return commands
}

// looksLike compares an output with what is shown: … stands for anything in a
// line, and on a line of its own for any lines.
func looksLike(shown, got string) bool {
	pattern := regexp.QuoteMeta(strings.TrimRight(shown, "\n"))
	pattern = regexp.MustCompile(`(?m)^…$`).ReplaceAllString(pattern, `(?s:.*)`)
	pattern = strings.ReplaceAll(pattern, "…", `[^\n]*`)
	return regexp.MustCompile(`\A` + pattern + `\z`).MatchString(got)
}

// The page is typed as it stands, in one shell: what it shows is what happens.
// Only the ports of the servers are other ones.
func TestPageFleet(t *testing.T) {
	t.Parallel()
	typePage(t, "fleet.md", 20)
}

// typePage runs the commands of a page, which has at least so many.
func typePage(t *testing.T, name string, least int) {
	t.Helper()
	server := requireServer(t)
	text, err := os.ReadFile(filepath.Join("docs", name))
	if err != nil {
		t.Fatal(err)
	}
	var ports []string
	for _, port := range []string{"4222", "4223", "4224", "6222", "6223", "6224"} {
		ports = append(ports, port, fmt.Sprint(freePort(t)))
	}
	commands := readPage(strings.NewReplacer(ports...).Replace(string(text)))
	if len(commands) < least {
		t.Fatalf("the page has only %d commands", len(commands))
	}
	examples := filepath.Join("..", "..", "manifests", "examples")
	if os.Getenv("SETTLE_FLEET_PROGRAMS") != "" {
		examples = "examples" // beside the page, where the package puts both
	}
	examples, err = filepath.Abs(examples)
	if err != nil {
		t.Fatal(err)
	}
	const end = "\x01end "
	var script strings.Builder
	script.WriteString("trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT\n")
	reloads := 0
	for _, c := range commands {
		fmt.Fprintf(&script, "%s\nprintf '%s%%d\\n' $?\n", c.command, end)
		if strings.Contains(c.command, "--signal reload") { // nobody types faster than the server reloads
			reloads++
			fmt.Fprintf(&script, "until [ $(grep -c 'Reloaded server' server.log) -ge %d ]; do sleep 0.05; done\n", reloads)
		}
	}
	home := t.TempDir()
	// Hosts that are reached by ssh are directories here, with the files of /etc and /var/lib.
	// ssh gives a command its standard input and none of the caller's environment.
	programs := t.TempDir()
	const ssh = `#!/bin/sh
host=$HOME/hosts/${1#root@}
shift
mkdir -p "$host"
cd "$host"
exec env -i HOME="$HOME" PATH="$PATH" SETTLE_FLEET_DIR="$host" SETTLE_FLEET_CONFIG="$host/fleet.yaml" SETTLE_FLEET_STATE_DIR="$host/agent" SETTLE_STATE_DIR="$host/settle" sh -c "$*"
`
	if err := executable.Write(filepath.Join(programs, "ssh"), []byte(ssh), 0o755); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("bash", "-c", script.String())
	cmd.Dir = home
	cmd.Env = []string{"HOME=" + home, "EXAMPLES=" + examples, "PATH=" + programs + ":" + settleDir + ":" + filepath.Dir(server) + ":" + os.Getenv("PATH"), "TERM=dumb", "LC_ALL=C.UTF-8"}
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	cmd.WaitDelay = 5 * time.Second // what a command left running must not hold the output
	limit := time.AfterFunc(5*time.Minute, func() { _ = cmd.Process.Kill() })
	defer limit.Stop()
	_ = cmd.Run() // each command's exit code is in the output
	rest := out.String()
	for _, c := range commands {
		got, after, ended := strings.Cut(rest, end)
		if !ended {
			t.Fatalf("line %d: $ %s\ndid not come to its end:\n%s", c.line, c.command, rest)
		}
		var code int
		fmt.Sscan(after, &code) // we wrote it
		_, rest, _ = strings.Cut(after, "\n")
		got = strings.TrimRight(regexp.MustCompile(`(?m) +$`).ReplaceAllString(got, ""), "\n")
		if code != c.exit {
			t.Errorf("line %d: $ %s\nexits %d, not %d\n%s", c.line, c.command, code, c.exit, got)
		}
		if !looksLike(c.shown, got) {
			t.Errorf("line %d: $ %s\n-- shown\n%s-- is\n%s", c.line, c.command, c.shown, got)
		}
	}
}
