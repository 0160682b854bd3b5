// Package sshd brings the ssh server back after the undo of a lock-out, and keeps it listening, outside of any resource.
package sshd

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// Reload is for after an undo. A command or a boot may have had sshd read the files of the run,
// and an undo repeats neither. An sshd that these files have kept from starting is started.
// Behind a socket, the ports follow the files only when systemd has loaded its units and restarted that socket.
func Reload() (err error) {
	if Systemctl("is-active", "ssh.service", "sshd.service") == nil {
		err = execute("/usr/sbin/sshd", "-t") // an sshd that runs is the only one left if its files are still wrong
	}
	if err != nil {
		return err
	}
	if HasSocket() {
		_ = Systemctl("daemon-reload") // whatever fails, the starts are tried
		_ = Systemctl("stop", "ssh.socket", "ssh.service")
		_ = Systemctl("reset-failed", "ssh.socket", "ssh.service")
		_ = Systemctl("start", "ssh.socket")
		return Systemctl("start", "ssh.service")
	}
	for _, unit := range []string{"ssh.service", "sshd.service"} {
		verb := "try-reload-or-restart"
		if Systemctl("is-failed", unit) == nil {
			_ = Systemctl("reset-failed", unit) // the start reports a limit that is left
			verb = "start"
		}
		err = Systemctl(verb, unit)
		if err == nil {
			break
		}
	}
	return err
}

// IsActive reports whether sshd runs, or its socket listens.
func IsActive() bool {
	return Systemctl("is-active", "ssh.service", "ssh.socket", "sshd.service", "sshd.socket") == nil
}

// HasSocket reports whether sshd starts by its socket, which may have failed.
func HasSocket() bool {
	return Systemctl("is-active", "ssh.socket") == nil || Systemctl("is-failed", "ssh.socket") == nil
}

// Wake starts an sshd that waits behind its socket, as a connection does, and reports whether it has.
func Wake() bool {
	if Systemctl("is-active", "ssh.socket") != nil || Systemctl("is-active", "ssh.service") == nil {
		return false
	}
	return Systemctl("start", "ssh.service") == nil
}

// Systemctl runs that program.
func Systemctl(args ...string) error { return execute("systemctl", args...) }

func execute(program string, args ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) //nolint:forbidigo // it also cleans up after a signal
	defer cancel()
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", program, args[0], err, strings.TrimSpace(string(out)))
	}
	return nil
}
