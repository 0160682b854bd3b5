package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/sshd"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/providers/replace"
)

// unitDir survives a reboot. systemd finds new units there without a daemon-reload, which would also load unit files that
// the run is still changing.
const unitDir = "/etc/systemd/system"

// deadline is the time at which to roll back a run that ended without a confirmed ssh login. Only the binary that wrote the
// file reads it.
type deadline struct {
	wire.Watched
	At time.Time `json:"at,omitzero"` // zero until the run is known to be waiting for a login
}

func hasSystemd() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil
}

func (p place) store(d deadline) error {
	text, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return replace.File(p.file("deadline"), text, 0o600)
}

func (p place) unit() string { return "settle-" + filepath.Base(string(p)) }

func (p place) unitFiles() (service, timer, link string) {
	path := filepath.Join(unitDir, p.unit())
	return path + ".service", path + ".timer", filepath.Join(unitDir, "timers.target.wants", p.unit()+".timer")
}

// arm installs a systemd timer that calls EnforceDeadline at short intervals.
func (p place) arm(w wire.Watched) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	quote := func(word string) string {
		return strings.NewReplacer("%", "%%", "$", "$$").Replace(strconv.Quote(word))
	}
	head := "[Unit]\nDescription=Undo a run of settle if it has closed the login\n"
	// Use env, because SELinux does not let systemd execute a binary in /var/lib directly.
	serviceText := fmt.Sprintf("%s[Service]\nType=oneshot\nExecStart=-/usr/bin/env %s %s deadline %s\n", head, quote(program), wire.Command, quote(string(p)))
	timerText := fmt.Sprintf("%s[Timer]\nOnActiveSec=%dms\nOnUnitInactiveSec=%[2]dms\nAccuracySec=100ms\n", head, w.Beat.Pace().Milliseconds())
	service, timer, link := p.unitFiles()
	err = errors.Join(p.store(deadline{Watched: w}), os.MkdirAll(filepath.Dir(link), 0o755), os.Symlink(timer, link),
		replace.File(service, []byte(serviceText), 0o644), replace.File(timer, []byte(timerText), 0o644))
	if err != nil {
		return err
	}
	return sshd.Systemctl("start", p.unit()+".timer")
}

// disarm removes the rollback timer. If that fails, the timer finds no deadline file and calls disarm again.
func (p place) disarm() {
	_ = os.Remove(p.file("deadline"))
	_ = sshd.Systemctl("stop", p.unit()+".timer")
	service, timer, link := p.unitFiles()
	for _, path := range []string{link, timer, service} {
		_ = os.Remove(path)
	}
}

// lock provides mutual exclusion between the rollback timer and a reconnecting login, until release is called or the
// process exits.
func (p place) lock(kind lockKind) (release func(), err error) {
	file, err := os.OpenFile(p.file("lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return func() {}, err
	}
	return func() { _ = file.Close() }, setLock(file, kind)
}

// EnforceDeadline rolls back the run recorded in dir if the run has ended and no ssh login confirmed it before its
// deadline.
func EnforceDeadline(dir string) error {
	p := place(dir)
	if !strings.HasPrefix(filepath.Base(dir), placePrefix) {
		return fmt.Errorf("%s is not the directory of a run", dir)
	}
	if p.isRunning() {
		return nil
	}
	release, _ := p.lock(exclusive) // continue on error: a full disk must not prevent the rollback
	defer release()
	var d deadline
	err := json.Unmarshal(readOrNil(p.file("deadline")), &d)
	switch left := time.Until(d.At); {
	case err != nil:
	case d.At.IsZero() || left > d.Beat.Wait(): // a reboot may have set the clock back
		if p.store(deadline{d.Watched, time.Now().Add(d.Beat.Wait())}) == nil {
			return nil
		}
		fallthrough
	case left <= 0:
		err = undoLost(d.Watched)
		if ended, ok := errors.AsType[*exec.ExitError](err); ok && ended.ExitCode() == exit.Later {
			return nil
		}
		if d.Boot != proc.BootID() || wasUndone(d.Watched) {
			_ = sshd.Reload() // may fail if the host uses another ssh server
		}
	default:
		return nil
	}
	p.disarm()
	p.remove()
	return err
}

func wasUndone(w wire.Watched) bool {
	report, _ := findReport(w)
	return report != nil && report.Undo != nil
}

func undoLost(w wire.Watched) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	undo := exec.CommandContext(context.Background(), program, "undo", "--yes", "--state-dir="+w.StateDir, "--name="+w.Identity, "--lost-login="+w.User, "--run="+w.Run) //nolint:forbidigo // the service manager ends it
	undo.Stdout, undo.Stderr = os.Stdout, os.Stderr
	return undo.Run()
}
