package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// A socket-activated sshd listens on the sockets that systemd passes to it. On Ubuntu, a generator copies sshd's Port
// setting into the socket unit at each daemon-reload. systemd then closes the old addresses, which stay open only if sshd
// is running, and opens the new ones when the socket is restarted. Debian has no such generator.

// SSHD has the functions that inspect the ssh server. With the zero value, sshd is treated like any other service.
type SSHD struct {
	// Former and Present return the listen addresses in sshd's configuration, before the run and now.
	Former, Present func() []netip.AddrPort
	// Test validates sshd's configuration.
	Test func(context.Context) error
	// Listeners returns all listening TCP addresses, each mapped to whether process pid has it open.
	Listeners func(pid int) map[netip.AddrPort]bool
	// FindLost returns an error if the run configured a port that sshd's socket has not opened.
	FindLost func() error
}

// DefaultSSHD is the address that sshd listens on if its configuration sets no port.
var DefaultSSHD = netip.AddrPortFrom(netip.Addr{}, 22)

// isSSHD reports whether a unit is the service or the socket of sshd.
func isSSHD(unit string) bool {
	return slices.Contains([]string{"ssh.service", "ssh.socket", "sshd.service", "sshd.socket"}, unit)
}

// prepare caches sshd's addresses before the run changes them, and orders the service after resources that write drop-ins
// for its socket.
func (s SSHD) prepare(b *model.Body, unit string) {
	if s.Former != nil && isSSHD(unit) {
		s.Former()
		b.ReadTree(administratorDir + strings.TrimSuffix(unit, path.Ext(unit)) + ".socket.d")
	}
}

// findSocket returns the name of sshd's socket unit if u is that socket or the service that it activates, and "" otherwise.
func (s SSHD) findSocket(u units.Unit) string {
	socket := strings.TrimSuffix(u.ID, path.Ext(u.ID)) + ".socket"
	if s.Present == nil || !isSSHD(u.ID) || u.ID != socket && !slices.Contains(strings.Fields(u.Triggers), socket) {
		return ""
	}
	return socket
}

// isBehindSocket reports whether u is a socket-activated sshd or its socket, and neither s nor the socket has `ensure:
// stopped`.
func (s *service) isBehindSocket(u units.Unit) bool {
	socket := s.machine.SSHD.findSocket(u)
	declared, isDeclared := s.machine.declared.Load(socket)
	return socket != "" && s.ensure != "stopped" && (!isDeclared || declared.(*service).ensure != "stopped")
}

// SubtractPorts returns the addresses in list whose port does not appear in others.
func SubtractPorts(list, others []netip.AddrPort) (rest []netip.AddrPort) {
	for _, a := range list {
		if !slices.ContainsFunc(others, func(other netip.AddrPort) bool { return other.Port() == a.Port() }) {
			rest = append(rest, a)
		}
	}
	return rest
}

// gate is the state of a socket-activated sshd and its socket unit.
type gate struct {
	SSHD
	service, socket units.Unit
	listen          []netip.AddrPort // addresses of sshd's socket
	others          []netip.AddrPort // addresses of all other systemd sockets
}

// readGate reads the state of sshd and its socket. It returns nil if sshd does not get its ports from the socket.
func (r *run) readGate(ctx context.Context, socket string) (*gate, error) {
	list, err := r.manager.Show(ctx, showTimeout, strings.TrimSuffix(socket, ".socket")+".service", socket)
	if err != nil {
		return nil, err
	}
	g := &gate{SSHD: r.service.machine.SSHD, service: list[0], socket: list[1], listen: listAddresses(list[1])}
	if g.findSocket(g.service) == "" || !g.socket.IsRunning() && (g.socket.Active != "failed" || g.service.IsRunning()) {
		return nil, nil
	}
	sockets, err := r.manager.ShowSockets(ctx, showTimeout)
	if err != nil {
		return nil, err
	}
	for _, other := range sockets {
		if other.ID != g.socket.ID && other.IsRunning() {
			g.others = append(g.others, listAddresses(other)...)
		}
	}
	return g, nil
}

func listAddresses(socket units.Unit) (list []netip.AddrPort) {
	for word := range strings.FieldsSeq(socket.Listen) {
		address, err := netip.ParseAddrPort(word)
		if err == nil {
			list = append(list, address)
		}
	}
	return list
}

// followPorts applies port changes to a socket-activated sshd, as the first part of a refresh. It reports whether it
// restarted the socket and sshd. Predictable errors are returned early, while the old addresses are still open.
func (r *run) followPorts(ctx context.Context) (hasMoved bool, err error) {
	u, err := r.look(ctx)
	if err != nil || !r.service.isBehindSocket(u) {
		return false, err
	}
	socket := r.service.machine.SSHD.findSocket(u)
	g, err := r.readGate(ctx, socket)
	if g == nil {
		return false, err
	}
	if err = g.Test(ctx); err != nil {
		return false, err
	}
	if !g.service.IsRunning() && g.refuseTaken(g.Present()) != nil { // start sshd to keep the old addresses open across a daemon-reload
		r.changed = true
		_, _ = r.do(ctx, step{verb: "start", unit: g.service.ID}) // the port conflict is the more useful error
		r.service.machine.query.forget()
	}
	added, removed := r.service.compareSSHD()
	err = g.refuseTaken(added)
	if err != nil {
		return false, err
	}
	if err = r.load(ctx, time.Time{}); err != nil {
		return false, err
	}
	if g, err = r.readGate(ctx, socket); g == nil {
		return false, err
	}
	err = cmp.Or(g.refuseIgnored(added, removed), g.refuseTaken(g.listen))
	if err != nil {
		return false, err
	}
	if g.isCurrent() && u.ID != socket {
		r.avoidReload(g)
		return false, nil
	}
	return true, r.restartGate(ctx, g)
}

// compareSSHD returns the addresses whose ports this run added to or removed from sshd's configuration. Unchanged ports are
// ignored, because they may differ from the socket on purpose. During a rollback it returns nothing.
func (s *service) compareSSHD() (added, removed []netip.AddrPort) {
	present := s.machine.SSHD.Present()
	if s.isLeftover || present == nil {
		return nil, nil
	}
	former := s.machine.SSHD.Former()
	if former == nil { // spelling out the default port is not a change
		return SubtractPorts(present, []netip.AddrPort{DefaultSSHD}), nil
	}
	return SubtractPorts(present, former), SubtractPorts(former, present)
}

// refuseIgnored returns an error if the socket did not pick up a port change in sshd's configuration.
func (g *gate) refuseIgnored(added, removed []netip.AddrPort) error {
	wrong := slices.Concat(SubtractPorts(added, g.listen), SubtractPorts(removed, SubtractPorts(removed, g.listen)))
	if len(wrong) == 0 {
		return nil
	}
	return fmt.Errorf("the change of port %d has no effect: sshd takes its ports from %s, which has %s; set ListenStream in /etc/systemd/system/%[2]s.d/listen.conf, or stop and disable the socket",
		wrong[0].Port(), g.socket.ID, g.describe())
}

func (g *gate) describe() string { return strings.ReplaceAll(g.socket.Listen, " (Stream)", "") }

// refuseTaken returns an error when another program listens on one of the addresses.
func (g *gate) refuseTaken(wanted []netip.AddrPort) error {
	foreign, ofManager := g.Listeners(g.service.PID), g.Listeners(1)
	count := len(foreign)
	maps.DeleteFunc(foreign, func(a netip.AddrPort, isOfService bool) bool {
		return isOfService || ofManager[a] && slices.Contains(g.listen, a) && !slices.Contains(g.others, a)
	})
	if len(foreign) == count { // no working port would be lost, or socket owners are unreadable
		return nil
	}
	for other := range foreign {
		if overlaps(wanted, other) {
			return fmt.Errorf("another program listens on port %d, so %s was not restarted: choose a free port", other.Port(), g.socket.ID)
		}
	}
	return nil
}

func overlaps(list []netip.AddrPort, other netip.AddrPort) bool {
	return slices.ContainsFunc(list, func(a netip.AddrPort) bool {
		return a.Port() == other.Port() && (a == other || a.Addr().IsUnspecified() || other.Addr().IsUnspecified())
	})
}

// isCurrent reports whether the socket has opened all its addresses, and sshd listens on no stale address. Addresses in
// sshd's configuration are not stale: Debian's sshd opens them itself after a reload, and users may rely on them.
func (g *gate) isCurrent() bool {
	present := g.Present()
	for a, isOfService := range g.Listeners(g.service.PID) {
		isConfigured := overlaps(present, a) || present == nil && a.Port() == DefaultSSHD.Port()
		if isOfService && !slices.Contains(g.listen, a) && !isConfigured {
			return false
		}
	}
	ofManager := g.Listeners(1)
	return !slices.ContainsFunc(g.listen, func(a netip.AddrPort) bool { return !ofManager[a] })
}

// restartGate restarts sshd's socket, and sshd too if it was running. The restart ignores cancellation, because nothing
// listens until it completes.
func (r *run) restartGate(ctx context.Context, g *gate) error {
	whole := context.WithoutCancel(ctx)
	do := func(verb string, u units.Unit) error {
		_, err := r.manager.Do(whole, r.stage, showTimeout, verb, u.ID)
		return err
	}
	r.changed = true
	defer r.service.machine.query.forget()
	_, _ = do("reset-failed", g.socket), do("reset-failed", g.service) // the start reports any remaining start limit
	// On Ubuntu, sshd requires the socket, so both restart together. Elsewhere the restart only stops the socket, because
	// systemd refuses to start a socket while its service runs.
	err := do("restart", g.socket)
	if err != nil {
		err = cmp.Or(do("stop", g.service), do("start", g.socket))
	}
	if g.service.IsRunning() || err != nil { // without its socket, sshd opens the ports itself
		err = cmp.Or(err, do("start", g.service))
	}
	if err != nil {
		return fmt.Errorf("restart %s: %w", g.socket.ID, err)
	}
	r.notes = append(r.notes, fmt.Sprintf("restarted %s, which listens on %s", g.socket.ID, g.describe()))
	if g.service.IsRunning() || r.unit == g.socket.ID {
		return r.watch(ctx, "restart", 0)
	}
	return nil
}

// avoidReload turns a reload of sshd into a restart while sshd depends on its socket. On reload, Debian's sshd closes the
// socket's addresses, and then exits or opens its configured addresses. An sshd that already did so is still reloaded,
// because a restart would drop those addresses.
func (r *run) avoidReload(g *gate) {
	ports := g.Listeners(g.service.PID)
	usesSocket := slices.ContainsFunc(g.listen, func(a netip.AddrPort) bool { return ports[a] })
	if usesSocket && strings.HasPrefix(r.refresh, "reload") {
		r.notes = append(r.notes, "restarted sshd, because a reload can close the addresses of "+g.socket.ID)
	}
	if usesSocket || !g.service.IsRunning() { // a connection may start sshd at any moment
		r.refresh = "restart"
	}
}
