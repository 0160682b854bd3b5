package service

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/resources/internal/kit"
)

const partMasked = "masked"

// partsOf maps each systemctl verb to the aspect of a unit that it changes.
var partsOf = map[string]string{
	"mask": partMasked, "unmask": partMasked, "enable": partEnabled, "disable": partEnabled, "unlink": partEnabled,
	"start": partStarted, "stop": partStarted, "restart": model.PartRefresh, "reload": model.PartRefresh,
}

// detail is the model.UndoTarget.Detail of a unit's undo target. It is empty for a unit recorded by a package resource.
type detail struct {
	Provider string        `json:"provider,omitempty"`
	Refresh  string        `json:"refresh,omitempty"`
	Steady   time.Duration `json:"steady,omitempty"`
	Timeout  time.Duration `json:"timeout,omitempty"`
	// WasOn is the state that Check observed, such as started or enabled. It is stored because a daemon that is being
	// removed may be stopped before the snapshot is taken.
	WasOn *bool `json:"was_on,omitempty"`
	// IsWatched is set if the run might leave the state unchanged. The snapshot then has a Sum, to detect whether the state
	// changed.
	IsWatched bool `json:"watched,omitempty"`
}

func (d *declaration) subject(part string, seen detail) model.UndoTarget {
	s := kit.UnitSubject(d.unit, part)
	text, _ := json.Marshal(detail{d.provider, d.refresh, d.steady, d.timeout, seen.WasOn, seen.IsWatched}) // cannot fail for this type
	s.Detail = string(text)
	return s
}

// listSwitches returns the value of model.Rollback.Switches.
func (d *declaration) listSwitches() []model.UndoTarget {
	return []model.UndoTarget{
		d.subject(partStarted, detail{IsWatched: true}), d.subject(partEnabled, detail{IsWatched: true}),
	}
}

// reversal returns the undo targets for applying w to a unit in state u. If the steps are not known yet, it returns a
// target for every declared aspect of the unit.
func (d *declaration) reversal(w *work, u units.Unit, l links, isKnown bool) *model.Reversal {
	r := &model.Reversal{}
	for _, p := range []struct {
		part             string
		isDeclared, isOn bool
	}{
		{partMasked, d.masked != nil, u.IsMasked()},
		{partEnabled, d.enable != nil, isEnabled(u, l)},
		{partStarted, d.ensure != "any", isStarted(u)},
		{model.PartRefresh, d.ensure != "stopped", isStarted(u)},
	} {
		if !isKnown && p.isDeclared || slices.ContainsFunc(w.steps, func(s step) bool { return partsOf[s.verb] == p.part }) {
			r.Targets = append(r.Targets, d.subject(p.part, detail{WasOn: &p.isOn}))
		}
	}
	return r
}

func isEnabled(u units.Unit, l links) bool {
	file := cmp.Or(u.Hidden, u.File)
	return file == "enabled" || file == "alias" || file == "indirect" && len(l.made)+len(l.kept) > 0
}

// isStarted reports whether a unit is running or starting. A oneshot job does not count, so that a rollback never reruns
// it.
func isStarted(u units.Unit) bool { return !u.Transient && (u.IsRunning() || u.Active == "activating") }

// Reverser returns the rollback handler for services. It snapshots and restores whether a unit is running, enabled and
// masked.
func Reverser(opts Options) model.Reverser {
	return model.Reverser{Describe: opts.describe, Return: opts.restore}
}

// read rebuilds a service with no desired state from an undo target. The service gets its own query cache, so it reloads
// the restored unit files before it makes changes.
func (opts Options) read(subject model.UndoTarget) (s *service, d detail, err error) {
	if err = json.Unmarshal([]byte(cmp.Or(subject.Detail, "{}")), &d); err != nil {
		err = fmt.Errorf("read the record of %s: %w", subject.Name, err)
	}
	return &service{
		machine: &machine{Options: opts, query: query{began: time.Now()}},
		unit:    subject.Name, ensure: "any", provider: d.Provider, refresh: d.Refresh,
		steady: d.Steady, timeout: d.Timeout, isLeftover: true,
	}, d, err
}

func (opts Options) describe(ctx context.Context, subject model.UndoTarget, _ string) (model.Snapshot, error) {
	s, seen, err := opts.read(subject)
	if err != nil || seen.WasOn != nil {
		return model.Snapshot{IsAbsent: !isTrue(seen.WasOn)}, err
	}
	m, d, unmanaged := s.manager()
	if unmanaged != nil {
		return model.Snapshot{IsAbsent: true}, nil //nolint:nilerr // then the unit does not run either
	}
	list, err := m.Show(ctx, showTimeout, d.unit)
	if err != nil {
		return model.Snapshot{IsAbsent: true}, err
	}
	isOn := isStarted(list[0])
	if subject.Part == partEnabled {
		s.enable = new(true) // readLinks does nothing unless enable is set
		isOn = isEnabled(list[0], s.readLinks(m, list[0], ""))
	}
	if !seen.IsWatched {
		return model.Snapshot{IsAbsent: !isOn}, nil
	}
	return model.Snapshot{IsAbsent: !isOn, Sum: strconv.FormatBool(isOn)}, nil
}

// undoStep rolls back one aspect of a unit, by applying a service that declares only that aspect.
type undoStep struct {
	*service
	part string
	isOn bool  // state before the run
	err  error // from decoding the undo record
}

func (opts Options) restore(r model.Return) model.Spec {
	s, _, err := opts.read(r.UndoTarget)
	isOn := !r.Former.IsAbsent
	switch {
	case r.Part == partMasked:
		s.masked = &isOn
	case r.Part == partEnabled:
		s.enable = &isOn
	case isOn:
		s.ensure = "running"
	case r.Part == partStarted:
		s.ensure = "stopped"
	}
	s.ignoresRefresh = r.Part != model.PartRefresh
	return undoStep{s, r.Part, isOn, err}
}

// Check bypasses the query cache, because any earlier rollback step may have changed the unit.
func (s undoStep) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if s.part == model.PartRefresh && !s.isOn && !isSSHD(s.unit) || s.err != nil { // an idle sshd may have had a listening socket
		return model.Decision{Reason: "it did not run before"}, s.err
	}
	s.machine.query.forget()
	if s.part == model.PartRefresh && s.needsRestart(ctx, ask) {
		s.refresh = "restart"
	}
	d, err := s.service.Check(ctx, ask)
	d.Traces, d.LastState = nil, ""
	if d.Act && s.part == kit.PartDaemon { // the step has its package's id, so "create" would print as "installed"
		d.Action, d.Reason, d.Causes = model.ActionChange, s.unit+" ran before", nil
	}
	return d, err
}

// needsRestart reports whether one of the unit's sub-units has failed. A reload would not start it.
func (s undoStep) needsRestart(ctx context.Context, ask model.Ask) bool {
	m, _, err := s.manager()
	if err != nil {
		return false
	}
	u, err := s.machine.query.look(ctx, m, &s.declaration, ask.Moment())
	return err == nil && len(m.listFailedParts(ctx, u)) > 0
}
