// Package service is the resource type for services of the machine's service
// manager: whether a unit runs, starts at boot, is masked, and how a refresh
// reaches it. The managers themselves (systemd, OpenRC) are handed in as functions.
package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Options are what the type needs from the program around it.
type Options struct {
	Managers []Manager // the one that is booted is taken, else the first that is installed
	Root     bool      // settle runs as root
	SSHD     SSHD

	Caches *kit.Caches // may be nil
}

// Type returns the service type.
func Type(opts Options) model.Type {
	shared := &machine{Options: opts, query: query{began: time.Now().Add(-fileTick)}}
	opts.Caches.Add(shared.forget)
	return model.Type{
		Name:       "service",
		Meaning:    "a service of the machine: whether it runs, starts at boot or is masked",
		More:       more,
		Example:    example,
		Properties: properties,
		Decode: func(b *model.Body) model.Spec {
			s := &service{machine: shared, declaration: decode(b), ref: b.Ref, fromPlaybook: b.FromPlaybook}
			shared.declare(s, b)
			b.Hooks.CheckAhead = model.AheadReadsState
			return s
		},
		Remove:    shared.remove,
		ReadSigns: shared.readSigns,
		Usage:     model.Usage{Needs: shared.listNeeds, NeedsAfter: shared.listNeedsAfter, Suspend: shared.suspend, Halt: shared.halt, Resume: shared.resume},

		ListQuestions: shared.listQuestions,
	}
}

// machine is what all services of a run share.
type machine struct {
	Options
	declared sync.Map // unit → *service, to find a unit that is declared under two of its names
	query    query
}

// service is one service as declared.
type service struct {
	declaration
	machine      *machine
	ref          model.Ref
	fromPlaybook bool
	// isLinkless says that systemctl enable has made no link in this run, so the unit stays disabled.
	isLinkless bool
	// formerParts are its parts before the first try of a refresh. A further try finds them failed already.
	formerParts []units.Unit
	// blamed is the part by which it has failed, or nil.
	blamed atomic.Pointer[partError]
}

// declare makes the resource the owner of its unit. A resource that is off declares nothing.
func (m *machine) declare(s *service, b *model.Body) {
	if s.unit == "" || b.Off {
		return
	}
	property, _ := unitProperty(b)
	b.Owns(property, model.UnitObject(s.unit), model.Whole)
	b.Objects.Definitions = []string{s.unit}
	if template, _, isInstance := strings.Cut(s.unit, "@"); isInstance {
		b.Objects.Definitions = append(b.Objects.Definitions, template+"@"+path.Ext(s.unit))
	}
	m.declared.LoadOrStore(s.unit, s)
	m.query.add(&s.declaration)
	s.readFiles(b)
	m.SSHD.prepare(b, s.unit)
	b.Undo.Switches = s.listSwitches()
	if s.ensure != "stopped" {
		b.Undo.Refresh = new(s.subject(model.PartRefresh, detail{}))
	}
}

// About describes the resource without asking the service manager. The command is what a
// person runs to look at the unit, or at the part by which it has failed.
func (s *service) About() model.About {
	about := model.About{
		Shown:   model.Display{Command: "systemctl status " + s.unit},
		Process: model.ProcessTraits{Waits: true, Watches: s.steady > 0 && s.ensure != "stopped"},
	}
	if m, d, err := s.manager(); err == nil && m.Name == "openrc" {
		about.Shown.Command = "rc-service " + d.unit + " status"
	}
	if failed := s.blamed.Load(); failed != nil {
		about.Shown.Command = "systemctl status " + failed.part.ID
	}
	return about
}

// manager returns the service manager that handles the resource, and the declaration
// with the unit's name as that manager writes it.
func (s *service) manager() (Manager, declaration, error) {
	d := s.declaration
	m, err := choose(s.machine.Managers, &d)
	if err == nil && m.CannotMask && d.masked != nil {
		err = fmt.Errorf("%s cannot mask a service: drop masked, and set enable: false and ensure: stopped", m.Name)
	}
	if err == nil {
		d.unit = m.nameFor(d.unit)
	}
	return m, d, err
}

var errNotRoot = model.NotPermitted(errors.New("changing services needs root"))

// refuseSecondName returns an error when another resource declares the same unit, under its
// main name or another one. Each would undo the work of the other.
func (s *service) refuseSecondName(unit, id string) error {
	if s.isLeftover {
		return nil
	}
	if other, found := s.machine.declared.LoadOrStore(id, s); found && s.isRivalOf(other.(*service)) {
		return fmt.Errorf("%s is another name of %s, which %s declares: declare it in one place", unit, id, other.(*service).ref)
	}
	return nil
}

// isRivalOf is false for two tasks, each of which acts at its place.
func (s *service) isRivalOf(other *service) bool {
	return other.ref != s.ref && !(other.fromPlaybook && s.fromPlaybook)
}

// Check asks the service manager for the unit's state and compares it with the
// declaration.
func (s *service) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if ask.SkipGuards {
		return model.Decision{Basis: model.Basis{Unread: []string{"service"}}}, nil
	}
	m, d, err := s.manager()
	if err != nil {
		return model.Decision{}, err
	}
	u, err := s.machine.query.look(ctx, m, &s.declaration, ask.Moment())
	if err != nil {
		return model.Decision{}, err
	}
	if err := s.refuseSecondName(d.unit, u.ID); err != nil {
		return model.Decision{}, err
	}
	if ask.Refresh.Restart {
		d.refresh = "restart"
	}
	refreshed := ask.Refresh.Due == model.Yes && !s.ignoresRefresh
	in := situation{refreshed: refreshed, linkless: ask.Last.State == noLink, links: s.readLinks(m, u, ask.Last.State)}
	w, err := d.decide(u, in)
	if refreshed && !w.isDue() && s.isBehindSocket(u) { // the socket listens while sshd is stopped
		w.addMaybe("follow", u.ID, "its socket may have new ports")
	}
	if err == nil && !w.isDue() { // otherwise Run looks at the parts after its steps
		w.addPartStarts(s.listPartsToStart(ctx, m, u))
	}
	decision := model.Decision{
		Act: w.isDue(), Action: w.action(), Reason: w.reason(ask, refreshed), Messages: model.NewMessages(w.warnings, nil),
		Causes: w.causes(model.UnitObject(s.unit), u), Traces: s.traces(&w, u, m),
		Prediction: model.Prediction{MayChange: !w.isCertain()},
		Details:    model.Details{Diff: strings.Join(w.diff, "\n")},
	}
	if ask.NeedsReversal && (w.isDue() || err != nil) {
		decision.Reversal = s.reversal(&w, u, in.links, err == nil)
	}
	decision.Reason += m.describeRestarts(ctx, &w, u)
	_, isMissing := errors.AsType[*missingError](err)
	switch {
	case isMissing && ask.Preview && !u.Stale:
		planned, err := s.await(ask, m, err)
		planned.Reversal = decision.Reversal
		return planned, err
	case err != nil && u.Stale: // what speaks against it may be gone once the files are loaded
		decision = model.Decision{
			Act: true, Reason: "its files changed since systemd loaded them; until then " + err.Error(),
			Reversal: decision.Reversal, Prediction: model.Prediction{MayChange: true},
		}
	case err != nil && ask.Planned.Early: // the unit may exist by then
		return model.Decision{}, err
	case err != nil:
		return model.Decision{}, suggestUnit(err, m)
	case !w.isDue():
		decision.Reason = describe(u)
		if ask.RemembersState && in.links.state != ask.Last.State {
			decision.LastState = in.links.state
		}
	}
	if !decision.Act || ask.Preview { // else Run tells what is left
		decision.Warn(s.listSocketWarnings(m, u)...)
		decision.Unmet = d.listUnmet(u)
	}
	if !refreshed || s.ensure != "running" { // a refreshed one acts in any state
		decision.Read = []string{"service"}
	}
	decision.Foreseen = ask.Planned.Early && !changesUnits(ask.Planned.State)
	if decision.Act && !s.machine.Root {
		decision.Obstacles = append(decision.Obstacles, errNotRoot)
	}
	return decision, nil
}

// describe describes a unit that is as declared.
func describe(u units.Unit) string {
	if u.File == "" {
		return u.State()
	}
	return u.State() + ", " + u.File
}

// noLink is the last state of a service for which `systemctl enable` succeeded without
// making a link. Its state says disabled for ever.
const noLink = "enable makes no link"

// Run does everything that is due, looks again, and watches a started unit.
func (s *service) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if !s.machine.Root {
		return model.Effect{}, errNotRoot
	}
	m, d, err := s.manager()
	if err != nil {
		return model.Effect{}, err
	}
	if stage.Restart {
		d.refresh = "restart"
	}
	r := newRun(m, d, s, stage)
	refreshed := stage.Refreshed && !s.ignoresRefresh
	if refreshed && isSSHD(s.unit) {
		hasMoved, err := r.followPorts(ctx)
		if refreshed = !hasMoved; err != nil {
			return model.Effect{Began: r.changed, Output: r.text()}, err
		}
	}
	if err := r.load(ctx, time.Time{}); err != nil {
		return model.Effect{}, err
	}
	before, err := r.look(ctx)
	if err != nil {
		return model.Effect{}, err
	}
	if refreshed && s.formerParts == nil {
		s.formerParts = m.showParts(ctx, before)
	}
	verb, failure := r.reach(ctx, before, refreshed)
	if !r.linked.IsZero() {
		failure = cmp.Or(failure, r.load(ctx, r.linked))
	}
	after, err := r.look(ctx)
	effect := model.Effect{Began: r.changed || err != nil || after.Differs(before), Output: r.text(), Traces: r.traces}
	effect.Note(r.notes...)
	effect.MarkAlerts(r.alerts)
	if failure == nil && err == nil {
		failure = cmp.Or(r.verify(after), r.verifyParts(ctx, verb, s.formerParts, after))
	}
	s.blamePart(failure)
	effect.Warn(s.listSocketWarnings(m, after)...)
	if failure != nil {
		return r.explainFailure(ctx, effect, after, verb, failure)
	}
	if err == nil {
		effect.Unmet, err = r.startParts(ctx, verb, after)
		effect.Unmet, effect.Began = append(effect.Unmet, d.listUnmet(after)...), effect.Began || r.changed
	}
	s.machine.query.forgetStale(s.unit)
	if effect.Unchanged = !effect.Began; effect.Unchanged {
		effect.Reason = describe(after)
	}
	effect.LastState = s.readLinks(m, after, "").state
	if r.linkless && (after.File == "disabled" || after.File == "linked") {
		effect.LastState = noLink
		s.isLinkless = true
	}
	return effect, err
}

// verify checks that the unit is in the declared state.
func (r *run) verify(u units.Unit) error {
	u.Stale = false // its files have just been loaded
	w, err := r.decide(u, situation{linkless: r.linkless, links: r.service.readLinks(r.manager, u, "")})
	if err != nil || !w.isCertain() {
		return err
	}
	return errors.New("after the change: " + strings.Join(w.reasons, ", "))
}
