package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// isOff reports whether the unit is declared as stopped or disabled. Masked units are excluded, because nothing can start
// them.
func (d *declaration) isOff() bool {
	return (d.ensure == "stopped" || d.isDisabled()) && !isTrue(d.masked) && !d.isLeftover
}

func (d *declaration) isDisabled() bool { return d.enable != nil && !*d.enable }

// tellOfSockets adds a note or warning for each undeclared socket that would start a stopped or disabled unit.
func (s *service) tellOfSockets(m Manager, u units.Unit, notes, warnings *[]string) {
	if !s.isOff() || u.IsMasked() && s.masked == nil {
		return
	}
	if s.warns {
		notes = warnings
	}
	for socket := range strings.FieldsSeq(u.Sockets) {
		// Disabling removes the unit's aliases, so a socket that activates it by an alias no longer can.
		losesIt := s.isDisabled() && u.File == "enabled" && slices.Contains(m.AskedLinks(u.ID), strings.TrimSuffix(socket, ".socket")+".service")
		if _, isDeclared := s.machine.declared.Load(socket); !isDeclared && !losesIt {
			*notes = append(*notes, fmt.Sprintf("%s starts %s on demand: declare that socket too and require it, with ensure: stopped and enable: false, or as it should stay", socket, u.ID))
		}
	}
}

// loadBeforeStop reloads the service manager before stopping a triggered unit whose symlinks changed. Otherwise a socket
// could restart the unit through a removed alias, as syslog.socket does when rsyslog's shutdown is logged.
func (r *run) loadBeforeStop(ctx context.Context, s step, u units.Unit) error {
	if s.verb != "stop" || !u.IsTriggered || r.linked.IsZero() {
		return nil
	}
	return r.load(ctx, r.linked)
}
