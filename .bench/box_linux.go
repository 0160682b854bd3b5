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

// box is a disposable machine. It has the measured settle as /share/settle, and the last release as /share/released.
type box struct {
	lab     *lab
	machine *machine.Machine // nil until it is booted
	offline bool             // it has a network of its own
}

// newBox returns a machine that is not booted yet. It is stopped when the benchmark ends.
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
	// Tests tune apt and the garbage collector of Python, which a server does not.
	return errors.Join(err, b.shell("rm -f /etc/apt/apt.conf.d/50machine; find /etc -maxdepth 2 -name sitecustomize.py -exec sed -i /gc.set_threshold/d {} +"))
}

func (b *box) stop() {
	if b.machine != nil {
		b.machine.Stop()
		b.machine = nil
	}
}

// write writes a file that the machine sees below /share.
func (b *box) write(name, text string) error {
	path := filepath.Join(b.machine.Share, name)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644))
}

// shell runs a script in the machine, which has to succeed.
func (b *box) shell(script string) error {
	return build(b.machine.Command(context.Background(), "sh", "-euc", script), "")
}

// install installs the packages, separated by blanks, that the machine lacks.
func (b *box) install(names string) error {
	install := "DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends --no-upgrade install " + names
	download := install + " --download-only"
	if err := build(b.machine.Online().Command(context.Background(), "sh", "-c", download+" || { apt-get -qq update && "+download+"; }"), ""); err != nil {
		return err
	}
	return b.shell(install)
}

// measure returns the command that measures a program in the machine, and the file of its result.
func (b *box) measure(ctx context.Context, argv []string) (cmd *exec.Cmd, result string) {
	result = filepath.Join(b.machine.Share, "measured")
	_ = os.Remove(result) // of the last run
	return b.machine.Command(ctx, append([]string{"/share/floor", "measure", "/share/measured"}, argv...)...), result
}
