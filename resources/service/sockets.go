package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/units"
)

// isOff reports whether a resource declares its unit as stopped or disabled. Nothing starts a masked one.
func (d *declaration) isOff() bool {
	return (d.ensure == "stopped" || d.isDisabled()) && !isTrue(d.masked) && !d.isLeftover
}

func (d *declaration) isDisabled() bool { return d.enable != nil && !*d.enable }

// tellOfSockets names each socket that would start a stopped or disabled unit, unless the manifest declares it.
func (s *service) tellOfSockets(m Manager, u units.Unit, notes, warnings *[]string) {
	if !s.isOff() || u.IsMasked() && s.masked == nil {
		return
	}
	if s.warns {
		notes = warnings
	}
	for socket := range strings.FieldsSeq(u.Sockets) {
		// A socket that knows the service by an alias loses it with disable.
		losesIt := s.isDisabled() && u.File == "enabled" && slices.Contains(m.AskedLinks(u.ID), strings.TrimSuffix(socket, ".socket")+".service")
		if _, isDeclared := s.machine.declared.Load(socket); !isDeclared && !losesIt {
			*notes = append(*notes, fmt.Sprintf("%s starts %s on demand: declare that socket too and require it, with ensure: stopped and enable: false, or as it should stay", socket, u.ID))
		}
	}
}

// loadBeforeStop tells the manager of changed links before a triggered unit stops. Otherwise a socket would
// start the unit again by an alias that is gone, as syslog.socket does for the message that rsyslog has stopped.
func (r *run) loadBeforeStop(ctx context.Context, s step, u units.Unit) error {
	if s.verb != "stop" || !u.IsTriggered || r.linked.IsZero() {
		return nil
	}
	return r.load(ctx, r.linked)
}
