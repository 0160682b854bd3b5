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

// readSigns is model.Type.ReadSigns. A manager that does not answer gives no sign: that
// says nothing about its services.
func (m *machine) readSigns(ctx context.Context) (signs []model.Sign) {
	services, names := map[string][]*service{}, map[string][]string{} // by manager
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

// readSign judges sshd together with its socket: while that listens, logins work although sshd is idle.
// That also applies with ensure: any. An idle sshd is down when its socket has failed.
func (s *service) readSign(ctx context.Context, m Manager, u units.Unit) (_ model.Sign, hasSign bool) {
	if u.Parts != "" && u.IsRunning() {
		return judgeParts(s.ref.String(), m.showParts(ctx, u)), s.ensure == "running"
	}
	isYoung := !u.IsRunning() || u.Up < loopTime && !isSSHD(s.unit) // the undo of the last try may just have started sshd
	sign := model.Sign{ID: s.ref.String(), Err: explainDown(u), IsYoung: isYoung}
	sign.IsFinal = hasGivenUp(u) // waiting only prolongs the outage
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

// isPlainOneshot reports whether a unit is a oneshot that stands for no parts.
func isPlainOneshot(u units.Unit) bool {
	isOneshot := u.IsOneshot && u.Load == "loaded" // systemd also gives that type to a unit that has lost its ExecStart
	standsForParts := u.Parts != "" && !u.Transient
	return isOneshot && !standsForParts
}

// hasGivenUp reports whether a unit has failed, and systemd will not start it again.
func hasGivenUp(u units.Unit) bool { return u.Sub == "failed" && !u.IsTriggered }

// explainDown returns why a unit does not do its job, nil when it does.
func explainDown(u units.Unit) error {
	switch {
	case u.Active == "inactive" && u.IsTriggered && u.Load == "loaded":
		return nil
	case !u.IsRunning():
		return errors.New(u.WhyNotRunning())
	case u.Restarts > 0 && u.Up < loopTime: // a unit in a crash loop mostly runs when it is looked at
		return fmt.Errorf("it ended by itself and was restarted %s ago (NRestarts %d)", u.Up.Round(time.Second), u.Restarts)
	}
	return nil
}
