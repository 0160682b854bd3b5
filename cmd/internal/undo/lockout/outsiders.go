package lockout

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// Access that the manifest forbids (`others`, `only_from`) is tested before the first change and at the very end, so a
// violation never delays a change or causes a rollback. While a violation exists, runs without changes test too.

// outsidersState tracks a run's tests for forbidden access.
type outsidersState struct {
	tested.Outsiders
	violations model.Openings
	isVerified bool
}

// TestOutsiders probes the host for the accounts, keys and addresses in o.Query, and returns those that get in or may.
func (m *Machine) TestOutsiders(ctx context.Context, o *tested.Outsiders) model.Openings {
	o.Survey = m.Survey(ctx, o.ListSurveyed())
	if q := o.Query(); !q.IsEmpty() {
		return m.FindOpenings(ctx, q)
	}
	return nil
}

// FindViolations tests `others` and `only_from` outside of a run. It returns nil if neither is set.
func (m *Machine) FindViolations(ctx context.Context, list *model.Access, former tested.Memory) model.Openings {
	if list.Others == nil && !list.OnlyFrom {
		return nil
	}
	outsiders := &tested.Outsiders{Former: former, List: list}
	return outsiders.ListViolations(m.TestOutsiders(ctx, outsiders))
}

// readOutsidersBaseline records who has access before the first change. A baseline left by an interrupted run is reused.
func (p *Policy) readOutsidersBaseline(ctx context.Context) {
	o := &p.outsiders.Outsiders
	if o.Before != nil {
		return
	}
	violations := o.ListViolations(p.machine.TestOutsiders(ctx, o))
	if ctx.Err() == nil { // a canceled test is incomplete
		o.Before = &tested.OutsidersBaseline{Survey: o.Survey, Violations: violations}
	}
}

func (p *Policy) isOutsidersTestDue() bool {
	o := &p.outsiders
	mayBeViolated := o.Former.IsViolated || len(o.Former.Returned) > 0
	return p.access.hasFinalTest || o.Before != nil || mayBeViolated
}

// verifyOutsiders reports violations of `others` and `only_from`. Even without these settings, it warns about access that
// the run tried to revoke but left open.
func (p *Policy) verifyOutsiders(ctx context.Context) {
	if !p.hasAccess() || !p.isOutsidersTestDue() {
		return
	}
	o, began := &p.outsiders, time.Now()
	o.AcceptReturned(p.isFullyApplied)
	done := p.run.Progress.Await(model.CheckAccess)
	openings := p.machine.TestOutsiders(ctx, &o.Outsiders)
	done()
	if ctx.Err() != nil { // the next run repeats the test
		return
	}
	o.violations, o.isVerified = o.ListViolations(openings), true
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
	if o.HasReplacedAllKeys() {
		p.reportReplacedKeys()
	}
	p.run.Report().Violations = slices.Clone(o.violations)
	p.run.Report().Violations.Redact(p.run.Redact)
}

// reportViolations reports violations as one passed or failed health check. The check is omitted if all violations are only
// unmet or unconfirmed.
func (p *Policy) reportViolations(id string, violations model.Openings, began time.Time) {
	var failures []string
	for _, v := range violations {
		switch {
		case p.outsiders.Fails(v):
			failures = append(failures, v.Reason+"; "+v.Suggestion)
		case v.IsOpen(): // the run has not caused it
			p.run.AddUnmet("access", p.outsiders.List.Pos, v.Reason+"; "+v.Suggestion)
		default:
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
