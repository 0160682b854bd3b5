//go:build linux

package docs

import (
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/machine"
)

// Blocks with the mark "server" run as root in a disposable machine, one for each page.
func TestPagesOnAServer(t *testing.T) {
	t.Parallel()
	machine.Require(t)
	for name, text := range pages(t) {
		address := fmt.Sprintf("127.0.0.1:%d", loopback.Port(t)) // the machine shares the host's network
		blocks, err := parsePage(strings.ReplaceAll(text, "localhost:8080", address))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		blocks = slices.DeleteFunc(blocks, func(b docBlock) bool { _, ok := b.mark("server"); return !ok })
		if len(blocks) == 0 {
			continue
		}
		t.Run(path.Base(name), func(t *testing.T) {
			t.Parallel()
			m := startServer(t, &blocks[0])
			if out, err := exec.Command("sh", "-c", `cp "$(command -v settle)" "$0"`, m.Share).CombinedOutput(); err != nil { // TestMain has built it
				t.Fatalf("copy settle: %v: %s", err, out)
			}
			m.Shell(t, "mkdir /root/site && cp /share/settle /usr/bin")
			for i := range blocks {
				tryOnServer(t, m, &blocks[i])
			}
		})
	}
}

// startServer boots the machine of a page. With the mark "offline" on the first block, the machine
// has the packages of that mark and a network of its own, so a daemon may listen on its usual port.
func startServer(t *testing.T, first *docBlock) *machine.Machine {
	t.Helper()
	packages, isOffline := first.mark("offline")
	if !isOffline {
		return machine.Start(t)
	}
	m, err := machine.BootOffline() // StartOffline would build settle again
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Stop)
	m.Install(t, packages)
	m.Shell(t, "systemctl start systemd-user-sessions") // it ends the time in which nobody may log in
	return m
}

// tryOnServer saves a file, applies a manifest twice, or runs commands.
func tryOnServer(t *testing.T, m *machine.Machine, b *docBlock) {
	t.Helper()
	const enter = "cd /root/site; export TERM=dumb; "
	for _, mark := range b.marks {
		if mark.key == "server" && mark.value != "" {
			m.RequirePackages(t, mark.value)
		}
		if mark.key == "setup" {
			m.Shell(t, enter+mark.rest)
		}
	}
	saved := m.Write(t, "block", b.text)
	switch name, isFile := b.mark("file"); {
	case isFile:
		m.Shell(t, enter+"install -m 644 "+saved+" "+name)
	case b.lang == "yaml":
		m.Shell(t, enter+"install -m 644 "+saved+" settle.yaml; settle plan --strict")
		m.Shell(t, enter+"settle apply --strict")
		m.Shell(t, enter+"settle apply --detailed-exitcode")
	case b.lang == "sh":
		m.Shell(t, enter+b.text)
	default:
		commands, err := parseConsole(b.text)
		if err != nil {
			t.Fatalf("line %d: %v", b.line, err)
		}
		for _, c := range commands {
			if output, exit := m.Run(t, "sh", "-c", enter+c.command); exit != c.exit || !looksLike(c.output, output) {
				t.Errorf("line %d: %s exits %d\n-- shown\n%s-- is\n%s", b.line, strings.TrimSpace(c.command), exit, c.output, output)
			}
		}
	}
}
