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

// Behind a socket, sshd listens on what systemd hands to it. Ubuntu has a generator that copies Port into
// the socket at each daemon-reload. systemd then closes the former addresses, which only a running sshd
// keeps open, and opens the new ones when the socket is restarted. Debian has no generator.

// SSHD is the ssh server as functions. With the zero value it is a service like any other.
type SSHD struct {
	// Former and Present return the addresses whose port its configuration names, before the run and now.
	Former, Present func() []netip.AddrPort
	// Test returns why sshd refuses its configuration.
	Test func(context.Context) error
	// Listeners returns the TCP addresses on which anything listens, and for each whether a process holds it.
	Listeners func(pid int) map[netip.AddrPort]bool
	// FindLost returns an error when the run has configured a port that the socket has not opened.
	FindLost func() error
	// KeepsSocket reports whether sshd keeps the addresses of its socket at a reload.
	KeepsSocket func() bool
}

// DefaultSSHD is the address of an sshd whose configuration names no port.
var DefaultSSHD = netip.AddrPortFrom(netip.Addr{}, 22)

// isSSHD reports whether a unit is the service or the socket of sshd.
func isSSHD(unit string) bool {
	return slices.Contains([]string{"ssh.service", "ssh.socket", "sshd.service", "sshd.socket"}, unit)
}

// prepare has the addresses read before the run changes them, and makes sshd wait for the drop-ins of its socket.
func (s SSHD) prepare(b *model.Body, unit string) {
	if s.Former != nil && isSSHD(unit) {
		s.Former()
		b.ReadTree(administratorDir + strings.TrimSuffix(unit, path.Ext(unit)) + ".socket.d")
	}
}

// findSocket returns the name of the socket of sshd for that socket and for its service, else "".
func (s SSHD) findSocket(u units.Unit) string {
	socket := strings.TrimSuffix(u.ID, path.Ext(u.ID)) + ".socket"
	if s.Present == nil || !isSSHD(u.ID) || u.ID != socket && !slices.Contains(strings.Fields(u.Triggers), socket) {
		return ""
	}
	return socket
}

// isBehindSocket reports whether a refresh of the unit concerns a socket of sshd that is meant to stay.
func (s *service) isBehindSocket(u units.Unit) bool {
	socket := s.machine.SSHD.findSocket(u)
	declared, isDeclared := s.machine.declared.Load(socket)
	return socket != "" && s.ensure != "stopped" && (!isDeclared || declared.(*service).ensure != "stopped")
}

// SubtractPorts returns the addresses whose port none of the others has.
func SubtractPorts(list, others []netip.AddrPort) (rest []netip.AddrPort) {
	for _, a := range list {
		if !slices.ContainsFunc(others, func(other netip.AddrPort) bool { return other.Port() == a.Port() }) {
			rest = append(rest, a)
		}
	}
	return rest
}

// gate is sshd together with its socket.
type gate struct {
	SSHD
	service, socket units.Unit
	listen          []netip.AddrPort // of the socket
	others          []netip.AddrPort // of the other sockets of systemd
}

// readGate returns nil when sshd does not take its ports from the socket.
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

// followPorts is the first part of a refresh of sshd. It reports whether it has restarted the socket and sshd.
// It refuses what it can foresee while the former addresses are still open.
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
	if !g.service.IsRunning() && g.refuseTaken(g.Present()) != nil { // the next daemon-reload may close the former addresses
		r.changed = true
		_, _ = r.do(ctx, step{verb: "start", unit: g.service.ID}) // a refusal says more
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

// compareSSHD returns the addresses whose ports this run has added to the configuration, and removed from it.
// A port that was there before may differ from the socket on purpose. An undo takes what it finds.
func (s *service) compareSSHD() (added, removed []netip.AddrPort) {
	present := s.machine.SSHD.Present()
	if s.isLeftover || present == nil {
		return nil, nil
	}
	former := s.machine.SSHD.Former()
	if former == nil { // to write the default is no change
		return SubtractPorts(present, []netip.AddrPort{DefaultSSHD}), nil
	}
	return SubtractPorts(present, former), SubtractPorts(former, present)
}

// refuseIgnored returns an error when the socket has not followed the configuration.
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
	if len(foreign) == count { // nothing is lost, or the holders cannot be read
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

// isCurrent reports whether the socket has opened all of its addresses, and sshd holds no other. After a reload,
// Debian's sshd opens those of its configuration itself; someone may log in there, so they may stay.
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

// restartGate restarts the socket, and sshd if it ran. It is not interrupted with the run, because nothing listens meanwhile.
func (r *run) restartGate(ctx context.Context, g *gate) error {
	whole := context.WithoutCancel(ctx)
	do := func(verb string, u units.Unit) error {
		_, err := r.manager.Do(whole, r.stage, showTimeout, verb, u.ID)
		return err
	}
	r.changed = true
	defer r.service.machine.query.forget()
	_, _ = do("reset-failed", g.socket), do("reset-failed", g.service) // the start reports a limit that is left
	// Ubuntu's sshd requires the socket, and is restarted with it in one step. Elsewhere the socket
	// only stops, because systemd refuses to start it while its service runs.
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

// avoidReload has sshd restarted while it depends on its socket. At a reload, Debian's closes the addresses of the
// socket, and then ends or opens those of its configuration. One that has done so before keeps them only by a reload.
func (r *run) avoidReload(g *gate) {
	if r.mayReload && g.service.IsRunning() && g.KeepsSocket() {
		return
	}
	ports := g.Listeners(g.service.PID)
	usesSocket := slices.ContainsFunc(g.listen, func(a netip.AddrPort) bool { return ports[a] })
	if usesSocket && strings.HasPrefix(r.refresh, "reload") {
		r.notes = append(r.notes, "restarted sshd, because a reload can close the addresses of "+g.socket.ID)
	}
	if usesSocket || !g.service.IsRunning() { // a connection may start it at any moment
		r.refresh = "restart"
	}
}
