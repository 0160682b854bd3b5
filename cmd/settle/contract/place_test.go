//go:build linux

package contract_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/machine"
)

// place is where a case runs: a temporary directory, here or in a disposable machine.
type place struct {
	contractCase
	t       *testing.T
	machine *machine.Machine // nil: here
	dir     string           // as the case sees it
	outside string           // the same directory, as the test sees it
	program string
	output  strings.Builder // of all commands
}

func newPlace(t *testing.T, c contractCase) *place {
	t.Helper()
	p := &place{contractCase: c, t: t, program: "settle"}
	if c.needsMachine() {
		p.enterMachine()
	} else {
		p.dir = makeDir(t)
		p.outside = p.dir
	}
	for name, text := range c.Files {
		p.write(name, text)
	}
	p.write("settle.yaml", p.formatHead()+"resources:\n"+c.Resources)
	p.script(c.Setup)
	return p
}

// shared has the machines that cases share, by the name in their key shares. Such cases run one
// after the other.
var shared = map[string]*machine.Machine{}

// lasting is a test whose cleanups wait for the end of its parent.
type lasting struct {
	*testing.T
	parent *testing.T
}

func (l lasting) Cleanup(f func()) { l.parent.Cleanup(f) }

// enterMachine boots the machine of the case, or gives the case a directory in a shared one.
func (p *place) enterMachine() {
	tool, err := exec.LookPath(cmp.Or(p.Program, "sh"))
	if err != nil {
		p.t.Skipf("needs %s on PATH", p.Program)
	}
	var owner testing.TB = p.t
	isShared := p.Shares != "" && p.parent != nil
	if isShared {
		owner, p.machine = lasting{p.t, p.parent}, shared[p.Shares]
	}
	switch {
	case p.machine != nil:
	case p.Offline:
		p.machine = machine.StartOffline(owner)
	default:
		p.machine = machine.StartWithSettle(owner)
	}
	p.dir, p.outside, p.program = "/share", p.machine.Share, "/share/settle"
	if isShared {
		shared[p.Shares] = p.machine
		owner.Cleanup(func() { delete(shared, p.Shares) })
		dir, err := os.MkdirTemp(p.outside, "case")
		if err = errors.Join(err, os.Chmod(dir, 0o755)); err != nil {
			p.t.Fatal(err)
		}
		p.dir, p.outside = "/share/"+filepath.Base(dir), dir
	}
	if p.Packages != "" {
		p.machine.Install(p.t, p.Packages)
	}
	if p.Program != "" {
		p.machine.Shell(p.t, "cp '"+tool+"' /usr/local/sbin/")
	}
}

// makeDir returns a directory that other users can read. It is in memory where that is possible:
// syncs to a disk would take most of the time of a case.
func makeDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "settle-contract") //nolint:usetesting // t.TempDir takes no place
	if err == nil {
		t.Cleanup(func() { _ = os.RemoveAll(dir) })
	} else {
		dir = t.TempDir()
		err = os.Chmod(filepath.Dir(dir), 0o755)
	}
	if err := errors.Join(err, os.Chmod(dir, 0o755)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func (p *place) expand(text string) string { return strings.ReplaceAll(text, "@DIR@", p.dir) }

func (p *place) write(name, text string) {
	path := filepath.Join(p.outside, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(p.expand(text)), 0o644)); err != nil {
		p.t.Fatal(err)
	}
}

// run runs a script, and returns both of its streams and its exit code.
func (p *place) run(script string) (out string, code int) {
	defer func() { p.output.WriteString(out) }()
	argv := []string{"sh", "-ec", p.expand("cd '@DIR@'; export SETTLE_STATE_DIR='@DIR@/state'\n" + script)}
	if p.machine != nil {
		return p.machine.Run(p.t, argv...)
	}
	cmd := exec.CommandContext(p.t.Context(), argv[0], argv[1:]...)
	text, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		p.t.Fatal(err)
	}
	return string(text), cmd.ProcessState.ExitCode()
}

// script runs a script of the case, which has to succeed.
func (p *place) script(script string) {
	p.t.Helper()
	if script == "" {
		return
	}
	if out, code := p.run(script); code != 0 {
		p.t.Fatalf("exit %d of:\n%s\n%s", code, script, out)
	}
}

// settle runs settle, wants an exit code, and returns the report.
func (p *place) settle(want int, arguments string) (report model.Report) {
	p.t.Helper()
	out, code := p.run(p.program + " " + arguments + " -v --report json=report.json")
	text, err := os.ReadFile(filepath.Join(p.outside, "report.json"))
	if err == nil {
		p.output.Write(text)
		err = json.Unmarshal(text, &report)
	}
	if code != want || err != nil {
		p.t.Fatalf("settle %s: want exit %d, got %d (%v):\n%s", arguments, want, code, err, out)
	}
	return report
}
