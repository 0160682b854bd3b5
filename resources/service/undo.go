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

// partsOf has the part of a unit that each verb changes.
var partsOf = map[string]string{
	"mask": partMasked, "unmask": partMasked, "enable": partEnabled, "disable": partEnabled, "unlink": partEnabled,
	"start": partStarted, "stop": partStarted, "restart": model.PartRefresh, "reload": model.PartRefresh,
}

// detail is model.Subject.Detail of a unit. It is empty for the unit of a package.
type detail struct {
	Provider  string          `json:"provider,omitempty"`
	Refresh   string          `json:"refresh,omitempty"`
	OnRefresh model.OnRefresh `json:"on_refresh,omitempty"`
	Steady    time.Duration   `json:"steady,omitempty"`
	Timeout   time.Duration   `json:"timeout,omitempty"`
	// WasOn is the part as Check saw it. A departing daemon may be stopped before it is described.
	WasOn *bool `json:"was_on,omitempty"`
	// IsWatched says that the part may not change at all. Its description has a sum, which tells.
	IsWatched bool `json:"watched,omitempty"`
}

func (d *declaration) subject(part string, seen detail) model.Subject {
	s := kit.UnitSubject(d.unit, part)
	text, _ := json.Marshal(detail{d.provider, d.refresh, d.onRefresh, d.steady, d.timeout, seen.WasOn, seen.IsWatched}) // it has no value that JSON refuses
	s.Detail = string(text)
	return s
}

// listSwitches returns model.Footprint.Switches.
func (d *declaration) listSwitches() []model.Subject {
	return []model.Subject{d.subject(partStarted, detail{IsWatched: true}), d.subject(partEnabled, detail{IsWatched: true})}
}

// reversal returns the parts of a unit in state u that a work changes. Where the work is unknown,
// these are all that are declared.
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
			r.Subjects = append(r.Subjects, d.subject(p.part, detail{WasOn: &p.isOn}))
		}
	}
	return r
}

func isEnabled(u units.Unit, l links) bool {
	file := cmp.Or(u.Hidden, u.File)
	return file == "enabled" || file == "alias" || file == "indirect" && len(l.made)+len(l.kept) > 0
}

// isStarted reports whether a unit runs or is about to. An undo does not repeat a job.
func isStarted(u units.Unit) bool { return !u.Transient && (u.IsRunning() || u.Active == "activating") }

// Reverser describes whether units run, start at boot and are masked, and puts that back.
func Reverser(opts Options) model.Reverser {
	return model.Reverser{Describe: opts.describe, Return: opts.restore}
}

// read returns a service that declares nothing yet. It shares no answer of the manager with
// another one, and so has the manager load the returned unit files before it acts.
func (opts Options) read(subject model.Subject) (s *service, d detail, err error) {
	if err = json.Unmarshal([]byte(cmp.Or(subject.Detail, "{}")), &d); err != nil {
		err = fmt.Errorf("read the record of %s: %w", subject.Name, err)
	}
	return &service{
		machine: &machine{Options: opts, query: query{began: time.Now()}},
		declaration: declaration{
			unit: subject.Name, ensure: "any", provider: d.Provider, refresh: d.Refresh, onRefresh: d.OnRefresh,
			steady: d.Steady, timeout: d.Timeout, isLeftover: true,
		},
	}, d, err
}

func (opts Options) describe(ctx context.Context, subject model.Subject, _ string) (model.Description, error) {
	s, seen, err := opts.read(subject)
	if err != nil || seen.WasOn != nil {
		return model.Description{IsAbsent: !isTrue(seen.WasOn)}, err
	}
	m, d, unmanaged := s.manager()
	if unmanaged != nil {
		return model.Description{IsAbsent: true}, nil //nolint:nilerr // then the unit does not run either
	}
	list, err := m.Show(ctx, showTimeout, d.unit)
	if err != nil {
		return model.Description{IsAbsent: true}, err
	}
	isOn := isStarted(list[0])
	if subject.Part == partEnabled {
		s.enable = new(true) // else no link is read
		isOn = isEnabled(list[0], s.readLinks(m, list[0], ""))
	}
	if !seen.IsWatched {
		return model.Description{IsAbsent: !isOn}, nil
	}
	return model.Description{IsAbsent: !isOn, Sum: strconv.FormatBool(isOn)}, nil
}

// undoStep puts one part of a unit back, as a service that declares only this part.
type undoStep struct {
	*service
	part string
	isOn bool  // before the run
	err  error // about its record
}

func (opts Options) restore(r model.Return) model.Spec {
	s, _, err := opts.read(r.Subject)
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
	if r.Part != model.PartRefresh {
		s.onRefresh = model.RefreshChecks // one step alone restarts the unit
	}
	return undoStep{s, r.Part, isOn, err}
}

// Check reads the unit anew: any step before it may have changed it.
func (s undoStep) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if s.part == model.PartRefresh && !s.isOn && !isSSHD(s.unit) || s.err != nil { // the socket of sshd may have listened
		return model.Decision{Reason: "it did not run before"}, s.err
	}
	s.machine.query.forget()
	if s.part == model.PartRefresh && s.needsRestart(ctx, ask) {
		s.refresh = "restart"
	}
	d, err := s.service.Check(ctx, ask)
	d.Traces, d.LastState = nil, ""
	if d.Act && s.part == kit.PartDaemon { // the step has the id of its package, whose creation reads "installed"
		d.Action, d.Reason, d.Causes = model.ActionChange, s.unit+" ran before", nil
	}
	return d, err
}

// needsRestart reports whether the unit stands for a unit that has failed, which a reload would not start.
func (s undoStep) needsRestart(ctx context.Context, ask model.Ask) bool {
	m, _, err := s.manager()
	if err != nil {
		return false
	}
	u, err := s.machine.query.look(ctx, m, &s.declaration, ask.Moment())
	return err == nil && len(m.listFailedParts(ctx, u)) > 0
}
