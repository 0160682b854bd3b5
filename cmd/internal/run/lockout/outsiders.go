package lockout

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// Who must stay out is tested before the first change, and once at the very end. So a violation delays
// nothing, and causes no undo. While one stands, a run without a change tests too.

// outsidersState is what a run knows of those who must stay out.
type outsidersState struct {
	tested.Outsiders
	violations model.Openings
	isJudged   bool
}

// TestOutsiders tests the machine as it is now, and returns all openings that it has looked for.
func (m *Machine) TestOutsiders(ctx context.Context, o *tested.Outsiders) model.Openings {
	o.Survey = m.Survey(ctx, o.ListSurveyed())
	if q := o.Query(); !q.IsEmpty() {
		return m.FindOpenings(ctx, q)
	}
	return nil
}

// FindViolations tests the keys others and only_from outside of a run. Without them, it tests nothing.
func (m *Machine) FindViolations(ctx context.Context, list *model.Access, former tested.Memory) model.Openings {
	if list.Others == nil && !list.OnlyFrom {
		return nil
	}
	outsiders := &tested.Outsiders{Former: former, List: list}
	return outsiders.ListViolations(m.TestOutsiders(ctx, outsiders))
}

// readExposure is the test before the first change. That of a run which was stopped still counts.
func (p *Policy) readExposure(ctx context.Context) {
	o := &p.outsiders.Outsiders
	if o.Before != nil {
		return
	}
	violations := o.ListViolations(p.machine.TestOutsiders(ctx, o))
	if ctx.Err() == nil { // a test that was stopped has found nothing
		o.Before = &tested.Exposure{Survey: o.Survey, Violations: violations}
	}
}

func (p *Policy) isOutsidersTestDue() bool {
	o := &p.outsiders
	mayBeViolated := o.Former.IsViolated || len(o.Former.Returned) > 0
	return p.access.hasVerdict || o.Before != nil || mayBeViolated
}

// judgeOutsiders adds the violations to the report, and what the run has failed to close without the keys for them.
func (p *Policy) judgeOutsiders(ctx context.Context) {
	if !p.hasAccess() || !p.isOutsidersTestDue() {
		return
	}
	o, began := &p.outsiders, time.Now()
	o.AcceptReturned(p.hasCarriedOut)
	done := p.run.Progress.Await(model.CheckAccess)
	openings := p.machine.TestOutsiders(ctx, &o.Outsiders)
	done()
	if ctx.Err() != nil { // the next run judges this one
		return
	}
	o.violations, o.isJudged = o.ListViolations(openings), true
	isOfFirewall := func(v model.Opening) bool { return v.From != "" }
	if o.List.Others != nil {
		p.reportViolations(model.CheckOthers, o.violations.Filter(func(v model.Opening) bool { return !isOfFirewall(v) }), began)
	}
	if o.List.OnlyFrom {
		p.reportViolations(model.CheckOnlyFrom, o.violations.Filter(isOfFirewall), began)
	}
	for _, alert := range o.ListAlerts(openings) {
		p.run.Alert(alert.Message, alert.Suggestion)
	}
	p.run.Report().Violations = slices.Clone(o.violations)
	p.run.Report().Violations.Redact(p.run.Redact)
}

// reportViolations adds a check that has failed or passed. Beside a violation that only gets a note, it has done neither.
func (p *Policy) reportViolations(id string, violations model.Openings, began time.Time) {
	var failures []string
	for _, v := range violations {
		if p.outsiders.Fails(v) {
			failures = append(failures, v.Reason+"; "+v.Suggestion)
		} else {
			p.run.Note(v.Reason, v.Suggestion)
		}
	}
	check := model.CheckReport{ID: id, Pos: p.outsiders.List.Pos, Status: model.CheckPassed, DurationMS: time.Since(began).Milliseconds()}
	switch {
	case failures != nil:
		check.Status, check.Reason = model.CheckFailed, p.run.Redact(strings.Join(failures, "; "))
	case len(violations) > 0:
		return
	}
	p.run.Report().Checks = append(p.run.Report().Checks, check)
}
