package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// readSigns implements model.Type.ReadSigns: it runs the built-in health check of each service. If a service manager does
// not respond, its services get no result, because their health is unknown.
func (m *machine) readSigns(ctx context.Context) (signs []model.Sign) {
	services, names := map[string][]*service{}, map[string][]string{} // keyed by service manager
	for unit, value := range m.declared.Range {
		s := value.(*service)
		if unit != s.unit || s.ensure != "running" && (s.ensure != "any" || !isSSHD(s.unit)) {
			continue
		}
		if chosen, d, err := s.manager(); err == nil {
			services[chosen.Name], names[chosen.Name] = append(services[chosen.Name], s), append(names[chosen.Name], d.unit)
		}
	}
	for _, manager := range m.Managers {
		if len(names[manager.Name]) == 0 {
			continue
		}
		list, _ := manager.Show(ctx, showTimeout, names[manager.Name]...)
		for i, u := range list {
			if sign, hasSign := services[manager.Name][i].readSign(ctx, manager, u); hasSign {
				signs = append(signs, sign)
			}
		}
	}
	if m.SSHD.FindLost != nil {
		signs = append(signs, model.Sign{ID: model.CheckPort, Err: m.SSHD.FindLost(), IsFinal: true})
	}
	slices.SortFunc(signs, func(a, b model.Sign) int { return cmp.Compare(a.ID, b.ID) })
	return signs
}

// readSign runs the built-in health check of one service. sshd is checked together with its socket, even with `ensure:
// any`: an idle sshd is healthy while the socket listens, and down if the socket has failed.
func (s *service) readSign(ctx context.Context, m Manager, u units.Unit) (_ model.Sign, hasSign bool) {
	if u.Parts != "" && u.IsRunning() {
		return judgeParts(s.ref.String(), m.showParts(ctx, u)), s.ensure == "running"
	}
	isYoung := !u.IsRunning() || u.Up < loopTime && !isSSHD(s.unit) // a rollback may just have restarted sshd
	sign := model.Sign{ID: s.ref.String(), Err: explainDown(u), IsYoung: isYoung}
	sign.IsFinal = hasGivenUp(u) // retrying would only prolong the outage
	if u.IsRunning() && u.Up > 0 {
		sign.Started = time.Now().Add(-u.Up)
	}
	var sockets []units.Unit
	if s.isBehindSocket(u) {
		sockets, _ = m.Show(ctx, showTimeout, s.machine.SSHD.findSocket(u))
	}
	for _, socket := range sockets {
		if socket.IsRunning() {
			sign.IsYoung = false
			return sign, true
		}
		if socket.Active == "failed" && !u.IsRunning() {
			sign.Err, sign.IsFinal = fmt.Errorf("%s has failed, so nothing listens", socket.ID), true
			return sign, true
		}
	}
	return sign, s.ensure == "running" && !isPlainOneshot(u)
}

// isPlainOneshot reports whether a unit is a oneshot that does not group other units.
func isPlainOneshot(u units.Unit) bool {
	isOneshot := u.IsOneshot && u.Load == "loaded" // systemd also reports oneshot for a unit that lost its ExecStart
	standsForParts := u.Parts != "" && !u.Transient
	return isOneshot && !standsForParts
}

// hasGivenUp reports whether a unit has failed, and systemd will not start it again.
func hasGivenUp(u units.Unit) bool { return u.Sub == "failed" && !u.IsTriggered }

// explainDown returns why a unit is down or crash-looping, or nil if it is healthy.
func explainDown(u units.Unit) error {
	switch {
	case u.Active == "inactive" && u.IsTriggered && u.Load == "loaded":
		return nil
	case !u.IsRunning():
		return errors.New(u.WhyNotRunning())
	case u.Restarts > 0 && u.Up < loopTime: // a crash-looping unit is usually running when polled
		return fmt.Errorf("it ended by itself and was restarted %s ago (NRestarts %d)", u.Up.Round(time.Second), u.Restarts)
	}
	return nil
}
