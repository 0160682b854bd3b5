//go:build linux

package contract_test

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/machine"
)

// place is a temporary directory, here or in a disposable machine. Its own methods end the test
// at a failure.
type place struct {
	*typetest.Place
	t       *testing.T
	parent  *testing.T       // ends the shared machines; nil shares none
	machine *machine.Machine // nil: here
}

// newPlace returns the place of a case after its setup.
func newPlace(t *testing.T, c typetest.Case) *place {
	t.Helper()
	p := openPlace(t, nil, c)
	p.Prepare()
	p.endAtFailure()
	return p
}

// openPlace returns the empty place of a case.
func openPlace(t, parent *testing.T, c typetest.Case) *place {
	t.Helper()
	p := &place{Place: &typetest.Place{Case: c, Command: "settle"}, t: t, parent: parent}
	if c.NeedsMachine() {
		p.enterMachine()
	} else {
		p.enterDir(makeDir(t))
	}
	return p
}

func (p *place) enterDir(dir string) {
	p.Dir, p.Outside, p.Shell = dir, dir, typetest.LocalShell(p.t.Context())
}

// shared has the machines that cases share, by the name in their key shares. Such cases run one
// after the other.
var shared sync.Map

// stopShared ends a shared machine after its last case. Its daemons would take time from the other cases.
func stopShared(name string) {
	found, _ := shared.LoadAndDelete(name)
	if m, ok := found.(*machine.Machine); ok {
		m.Stop()
	}
}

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
		found, _ := shared.Load(p.Shares)
		p.machine, _ = found.(*machine.Machine)
		owner = lasting{p.t, p.parent}
	}
	switch {
	case p.machine != nil:
	case p.Offline:
		p.machine = machine.StartOffline(owner)
	default:
		p.machine = machine.StartWithSettle(owner)
	}
	p.Dir, p.Outside = "/share", p.machine.Share
	p.Shell = p.runInMachine
	p.machine.Shell(p.t, "ln -sf /share/settle /usr/bin/settle")
	if isShared {
		shared.Store(p.Shares, p.machine)
		owner.Cleanup(func() { shared.Delete(p.Shares) })
		dir, err := os.MkdirTemp(p.Outside, "case")
		if err = errors.Join(err, os.Chmod(dir, 0o755)); err != nil {
			p.t.Fatal(err)
		}
		p.Dir, p.Outside = "/share/"+filepath.Base(dir), dir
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

func (p *place) runInMachine(script string) (out string, code int, err error) {
	out, code = p.machine.Run(p.t, "sh", "-ec", script)
	return out, code, nil
}

func (p *place) endAtFailure() {
	p.t.Helper()
	if p.Err != nil {
		p.t.Fatal(p.Err)
	}
}

func (p *place) write(name, text string) {
	p.t.Helper()
	p.Write(name, text)
	p.endAtFailure()
}

func (p *place) run(script string) (out string, code int) {
	p.t.Helper()
	out, code = p.Run(script)
	p.endAtFailure()
	return out, code
}

func (p *place) script(script string) {
	p.t.Helper()
	p.Script("a script", script)
	p.endAtFailure()
}

func (p *place) settle(want int, arguments string) model.Report {
	p.t.Helper()
	report := p.Settle(want, arguments)
	p.endAtFailure()
	return report
}
