package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	"github.com/settle-cm/settle/model/units"
)

// isOff reports whether the unit is declared as stopped or disabled. Masked units are excluded, because nothing can start
// them.
func (d *declaration) isOff() bool {
	return (d.ensure == "stopped" || d.isDisabled()) && !isTrue(d.masked) && !d.isLeftover
}

func (d *declaration) isDisabled() bool { return d.enable != nil && !*d.enable }

// listSocketWarnings returns a warning for each undeclared socket that would start a stopped or disabled unit.
func (s *service) listSocketWarnings(m Manager, u units.Unit) (warnings []string) {
	if !s.isOff() || u.IsMasked() && s.masked == nil {
		return nil
	}
	for socket := range strings.FieldsSeq(u.Sockets) {
		// Disabling removes the unit's aliases, so a socket that activates it by an alias no longer can.
		losesIt := s.isDisabled() && u.File == "enabled" && slices.Contains(m.AskedLinks(u.ID), strings.TrimSuffix(socket, ".socket")+".service")
		if _, isDeclared := s.machine.declared.Load(socket); !isDeclared && !losesIt {
			warnings = append(warnings, fmt.Sprintf("%s starts %s on demand: declare that socket too and require it, with ensure: stopped and enable: false, or as it should stay", socket, u.ID))
		}
	}
	return warnings
}

// loadBeforeStop reloads the service manager before stopping a triggered unit whose symlinks changed. Otherwise a socket
// could restart the unit through a removed alias, as syslog.socket does when rsyslog's shutdown is logged.
func (r *run) loadBeforeStop(ctx context.Context, s step, u units.Unit) error {
	if s.verb != "stop" || !u.IsTriggered || r.linked.IsZero() {
		return nil
	}
	return r.load(ctx, r.linked)
}

// isPlainSocket reports whether u is a socket that activates one service other than sshd.
func isPlainSocket(u units.Unit) bool {
	return units.Suffix(u.ID) == ".socket" && u.Activates != "" && !isSSHD(u.ID)
}

// describeRestarts returns the end of a reason that names the running units which restart if w starts the socket u, or "".
func (m Manager) describeRestarts(ctx context.Context, w *work, u units.Unit) string {
	if !isPlainSocket(u) || !slices.ContainsFunc(w.steps, func(s step) bool { return s.verb == "start" || s.verb == "restart" }) {
		return ""
	}
	daemon, err := m.Show(ctx, showTimeout, u.Activates)
	if err != nil {
		return ""
	}
	names, _ := m.listStoppedWith(ctx, daemon[0]) // Run reports an error
	if names == nil {
		return ""
	}
	return "; that restarts " + strings.Join(names, ", ")
}

// refuseForeignAddress returns an error if a socket names an IP address that this machine lacks.
func refuseForeignAddress(socket, daemon units.Unit) error {
	for _, address := range listAddresses(socket) {
		probe, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(address.Addr(), 0)))
		if err == nil {
			_ = probe.Close() // nothing was written
		} else if errors.Is(err, syscall.EADDRNOTAVAIL) {
			return fmt.Errorf("this machine lacks the address %s, so %s was not restarted: correct the address, or with FreeBind stop that service first",
				address.Addr(), daemon.ID)
		}
	}
	return nil
}

// retrySocket starts a socket that systemd has refused to start because its service is running. It returns failure if the
// start failed for another reason. followPorts handles sshd, which needs further precautions.
func (r *run) retrySocket(ctx context.Context, u units.Unit, failure error) error {
	if !isPlainSocket(u) {
		return failure
	}
	list, err := r.manager.Show(ctx, showTimeout, u.ID, u.Activates)
	if err != nil {
		return failure
	}
	socket, daemon := list[0], list[1]
	isRefused := socket.Load == "loaded" && socket.Active == "inactive" && daemon.IsRunning()
	if !isRefused || r.manager.FindFailedDependency(ctx, showTimeout, socket.ID) != "" {
		return failure
	}
	// The service still listens on the previous addresses, so keep it running if the socket cannot open the new ones.
	if g := (gate{SSHD: r.service.machine.SSHD, service: daemon, socket: socket}); g.Listeners != nil {
		if err := g.refuseTaken(listAddresses(socket)); err != nil {
			return err
		}
	}
	if err := refuseForeignAddress(socket, daemon); err != nil {
		return err
	}
	return r.startBeforeService(ctx, socket, daemon)
}

// startBeforeService stops a service, starts its socket, and starts all units again that have stopped. It ignores
// cancellation, because nothing listens until it completes.
func (r *run) startBeforeService(ctx context.Context, socket, daemon units.Unit) error {
	stopped, err := r.manager.listStoppedWith(ctx, daemon)
	if err != nil {
		return err
	}
	do := func(verb, unit string) error {
		if _, err := r.manager.Do(context.WithoutCancel(ctx), r.stage, r.timeout, verb, unit); err != nil {
			return fmt.Errorf("%s %s: %w", verb, unit, err)
		}
		return nil
	}
	r.changed = true
	said := "restarting " + strings.Join(stopped, ", ") + ", because a socket cannot start while its service runs"
	r.said = append(r.said, said)
	if r.stage.Output != nil {
		r.stage.Output([]byte(said))
	}
	err = cmp.Or(do("stop", daemon.ID), do("start", socket.ID))
	for _, unit := range stopped {
		_ = do("reset-failed", unit) // the start reports any remaining start limit
		err = cmp.Or(err, do("start", unit))
	}
	if err != nil {
		note := "settle has stopped units to start the socket; correct the error, apply again, and run systemctl start " + strings.Join(stopped, " ")
		r.notes, r.alerts = append(r.notes, note), append(r.alerts, note)
	}
	return err
}

// listStoppedWith returns the names of u and of the running units that systemd stops together with u.
func (m Manager) listStoppedWith(ctx context.Context, u units.Unit) (names []string, _ error) {
	for queue := []units.Unit{u}; len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		if !next.IsRunning() || slices.Contains(names, next.ID) {
			continue
		}
		names = append(names, next.ID)
		dependents, err := m.Show(ctx, showTimeout, strings.Fields(next.Dependents)...)
		if err != nil {
			return nil, err
		}
		queue = append(queue, dependents...)
	}
	return names, nil
}
