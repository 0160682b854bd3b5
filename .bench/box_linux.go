package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/testdata/machine"
)

// machineCases lists the cases that run in a disposable machine, which needs root and systemd.
func machineCases() []benchCase {
	if _, err := os.Stat("/lib/systemd/systemd"); err != nil || os.Geteuid() != 0 {
		return nil
	}
	return slices.Concat(
		serverCases(),
		appCases(),
		[]benchCase{libraryCase(), captureCase(), checkCase(), {"packages", "packages that are installed: nothing to do", []int{1000}, installed}},
		accessCases(),
		guidesCases(),
		transactionCases(),
		sshCases(),
		siteCases(),
		partCases(),
	)
}

// box is a disposable machine. It has the settle under test as /share/settle, and the last release as /share/released.
type box struct {
	lab     *lab
	machine *machine.Machine // nil until booted
	offline bool             // use an isolated network
}

// newBox returns an unbooted machine, which is stopped when the benchmark ends.
func (l *lab) newBox() *box {
	b := &box{lab: l}
	l.boxes = append(l.boxes, b)
	return b
}

// boot replaces the machine with a fresh one.
func (b *box) boot() (err error) {
	b.stop()
	start := machine.Boot
	if b.offline {
		start = machine.BootOffline
	}
	if b.machine, err = start(); err != nil {
		return err
	}
	for name, from := range map[string]string{"settle": b.lab.settle, "released": b.lab.last, "floor": b.lab.floor} {
		text, readErr := os.ReadFile(from)
		err = errors.Join(err, readErr, os.WriteFile(filepath.Join(b.machine.Share, name), text, 0o755))
	}
	// Undo the test machine's tuning of apt and Python's garbage collector, which a real server lacks.
	return errors.Join(err, b.shell("rm -f /etc/apt/apt.conf.d/50machine; find /etc -maxdepth 2 -name sitecustomize.py -exec sed -i /gc.set_threshold/d {} +"))
}

func (b *box) stop() {
	if b.machine != nil {
		b.machine.Stop()
		b.machine = nil
	}
}

// write creates /share/name in the machine.
func (b *box) write(name, text string) error {
	path := filepath.Join(b.machine.Share, name)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(pinRules(name, text)), 0o644))
}

func (b *box) shell(script string) error {
	return build(b.machine.Command(context.Background(), "sh", "-euc", script), "")
}

// install installs the space-separated packages, if missing.
func (b *box) install(names string) error {
	install := "DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends --no-upgrade install " + names
	download := install + " --download-only"
	if err := build(b.machine.Online().Command(context.Background(), "sh", "-c", download+" || { apt-get -qq update && "+download+"; }"), ""); err != nil {
		return err
	}
	return b.shell(install)
}

// measure returns the command that measures argv in the machine, and the path of its result file.
func (b *box) measure(ctx context.Context, argv []string) (cmd *exec.Cmd, result string) {
	result = filepath.Join(b.machine.Share, "measured")
	_ = os.Remove(result) // stale result of the previous run
	return b.machine.Command(ctx, append([]string{"/share/floor", "measure", "/share/measured"}, argv...)...), result
}
