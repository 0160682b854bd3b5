//go:build unix

package terminal

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/tier"
)

// TestServerOfTheTaskGuide types the commands of tasks.md that need a terminal.
func TestServerOfTheTaskGuide(t *testing.T) {
	tier.RequireLong(t, "it waits for Python to start a server")
	for _, program := range []string{"python3", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("needs " + program)
		}
	}
	page, err := os.ReadFile("../../docs/tasks.md")
	if err != nil {
		t.Fatal(err)
	}
	_, manifest, _ := strings.Cut(string(page), "<!-- file: settle.yaml -->\n```yaml\n")
	manifest, _, _ = strings.Cut(manifest, "```")
	d := startDesk(t, "", "settle.yaml", manifest)

	d.runs("mkdir pages && echo Hello >pages/home.txt && settle task release && ls *.tar")
	d.sees("site-1.0.tar", "exit=0")

	port := loopback.Port(t)
	d.runs(fmt.Sprintf("settle task serve port=%d", port))
	d.sees("Serving HTTP")
	second := &desk{terminals: startTerminal(t, 200, d.dir), dir: d.dir}
	fetch := fmt.Sprintf("curl -sS 127.0.0.1:%d >>got", port)
	second.runs(fetch + " && echo Changed >pages/home.txt && settle task build && " + fetch)
	second.sees("exit=0")
	second.has("got", "Hello\nChanged\n")
	d.presses("C-c")
	d.sees(fmt.Sprintf("exec#serve port=%d: interrupted", port), "exit=130")
}
