// Package sshd controls the ssh server directly through systemctl, to keep it listening and to recover from a lockout.
// Packages lockout and remote/server call it. Start at [Reload].
package sshd

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// Reload makes sshd load its configuration, and starts it if it has failed. A rollback needs this because a command or a
// reboot may have loaded the bad configuration. With socket activation, new ports take effect only after a daemon-reload
// and a restart of the socket.
func Reload() (err error) {
	if Systemctl("is-active", "ssh.service", "sshd.service") == nil {
		err = execute("/usr/sbin/sshd", "-t") // do not risk a running sshd if the configuration is invalid
	}
	if err != nil {
		return err
	}
	if HasSocket() {
		_ = Systemctl("daemon-reload") // on errors, still try to start the units
		_ = Systemctl("stop", "ssh.socket", "ssh.service")
		_ = Systemctl("reset-failed", "ssh.socket", "ssh.service")
		_ = Systemctl("start", "ssh.socket")
		return Systemctl("start", "ssh.service")
	}
	for _, unit := range []string{"ssh.service", "sshd.service"} {
		verb := "try-reload-or-restart"
		if Systemctl("is-failed", unit) == nil {
			_ = Systemctl("reset-failed", unit) // if this fails, the start reports it
			verb = "start"
		}
		err = Systemctl(verb, unit)
		if err == nil {
			break
		}
	}
	return err
}

// IsActive reports whether sshd is running or its socket is listening.
func IsActive() bool {
	return Systemctl("is-active", "ssh.service", "ssh.socket", "sshd.service", "sshd.socket") == nil
}

// HasSocket reports whether sshd is activated by Debian's unit ssh.socket, even if that unit has failed.
func HasSocket() bool {
	return Systemctl("is-active", "ssh.socket") == nil || Systemctl("is-failed", "ssh.socket") == nil
}

// Wake starts an idle socket-activated sshd, as a connection would, and reports whether it did.
func Wake() bool {
	if Systemctl("is-active", "ssh.socket") != nil || Systemctl("is-active", "ssh.service") == nil {
		return false
	}
	return Systemctl("start", "ssh.service") == nil
}

// Systemctl runs systemctl with args.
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
