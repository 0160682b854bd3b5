package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// run is one attempt to bring a unit into its declared state.
type run struct {
	declaration
	manager  Manager
	service  *service
	stage    model.Stage
	start    time.Time
	deadline time.Time // zero: no limit
	said     []string  // output of the manager's programs
	changed  bool      // a step had an effect that a look at the unit does not show
	linked   time.Time // when links were changed of which the manager does not know yet
	linkless bool      // enable succeeded and made no link
	traces   []model.Trace
	notes    []string
	alerts   []string // the notes that --quiet prints too
}

func newRun(m Manager, d declaration, s *service, stage model.Stage) *run {
	r := &run{declaration: d, manager: m, service: s, stage: stage, start: time.Now()}
	if d.timeout > 0 {
		r.deadline = r.start.Add(d.timeout)
	}
	return r
}

// load has the manager load all files, unless it has done so since a moment: services that
// act one after another share that work.
func (r *run) load(ctx context.Context, since time.Time) error {
	return r.service.machine.query.load(since, func() error {
		_, err := r.do(ctx, step{verb: "daemon-reload"})
		return err
	})
}

// look returns the state of the unit since the last step that a service took.
func (r *run) look(ctx context.Context) (units.Unit, error) {
	return r.service.machine.query.look(ctx, r.manager, &r.service.declaration, model.Moment{})
}

// do takes one step within the time that is left.
func (r *run) do(ctx context.Context, s step) (string, error) {
	timeout, err := r.remaining()
	if err != nil {
		return "", err
	}
	text, err := r.manager.Do(ctx, r.stage, timeout, s.verb, s.unit)
	if text = strings.TrimSpace(text); text != "" {
		r.said = append(r.said, text)
		if r.stage.Output != nil {
			for line := range strings.Lines(text) {
				r.stage.Output([]byte(strings.TrimSuffix(line, "\n")))
			}
		}
	}
	switch {
	case err == nil:
		return text, nil
	case ctx.Err() == nil && !r.deadline.IsZero() && !time.Now().Before(r.deadline): // its error names only the time that was left
		err = fmt.Errorf("%w after %s", model.ErrTimedOut, r.timeout)
	}
	return text, fmt.Errorf("%s: %w", s.verb, err)
}

func (r *run) remaining() (time.Duration, error) {
	if r.deadline.IsZero() {
		return 0, nil
	}
	left := time.Until(r.deadline)
	if left <= 0 {
		return 0, fmt.Errorf("%w after %s", model.ErrTimedOut, r.timeout)
	}
	return left, nil
}

func (r *run) text() string { return strings.Join(r.said, "\n") }

// reach takes all steps that are due, and stops at the first failure. It returns the verb
// that started, stopped or refreshed the unit, "" for none.
func (r *run) reach(ctx context.Context, u units.Unit, refreshed bool) (verb string, err error) {
	w, err := r.decideNow(u, refreshed)
	if err != nil || !w.isDue() {
		return "", err
	}
	if w.steps[0].verb == "unmask" { // only now the manager knows the unit behind the mask
		if err := r.changeLinks(ctx, w.steps[0]); err != nil {
			return "", err
		}
		if err := r.load(ctx, r.linked); err != nil {
			return "", err
		}
		if u, err = r.look(ctx); err != nil {
			return "", err
		}
		if w, err = r.decideNow(u, refreshed); err != nil {
			return "", err
		}
	}
	for _, s := range w.steps {
		switch s.verb {
		case "start", "restart", "reload", "stop", "watch":
			verb = s.verb
			if err = r.loadBeforeStop(ctx, s, u); err == nil {
				err = r.changeState(ctx, s, u)
			}
		default:
			err = r.changeLinks(ctx, s)
		}
		if err != nil {
			return verb, err
		}
		r.traces = append(r.traces, r.service.traces(&work{steps: []step{s}}, u, r.manager)...)
	}
	return verb, nil
}

// decideNow compares the unit with its declaration, as Check does.
func (r *run) decideNow(u units.Unit, refreshed bool) (work, error) {
	return r.decide(u, situation{refreshed: refreshed, links: r.service.readLinks(r.manager, u, r.stage.LastState)})
}

// changeLinks enables, disables or masks the unit.
func (r *run) changeLinks(ctx context.Context, s step) error {
	text, err := r.do(ctx, s)
	r.linked = time.Now()
	r.service.machine.query.forget()
	linked := strings.Contains(text, "Created symlink") || strings.Contains(text, "Removed ")
	r.changed = r.changed || linked
	r.linkless = r.linkless || s.verb == "enable" && err == nil && !linked
	return err
}

// changeState starts, stops, restarts or reloads the unit, and watches one that shall run.
func (r *run) changeState(ctx context.Context, s step, before units.Unit) error {
	restarts := before.Restarts
	if s.verb == "watch" {
		return r.watch(ctx, s.verb, restarts)
	}
	if s.verb == "start" || s.verb == "restart" {
		// systemd refuses a unit that failed or was started too often. It keeps no count for
		// a unit that it has not loaded, and says so in an error.
		timeout, err := r.remaining()
		if err != nil {
			return err
		}
		for _, unit := range append(strings.Fields(before.Parts), s.unit) {
			_, _ = r.manager.Do(ctx, r.stage, timeout, "reset-failed", unit)
		}
		restarts = 0
	}
	_, err := r.do(ctx, s)
	if err != nil && (s.verb == "start" || s.verb == "restart") {
		err = r.retrySocket(ctx, before, err)
	}
	r.service.machine.query.forget()
	r.changed = r.changed || s.verb == "reload" // a failed reload may have had an effect, too
	if err != nil || s.verb == "stop" {
		return err
	}
	return r.watch(ctx, s.verb, restarts)
}

// steadyPace is the longest pause between two looks at a unit that has started.
const steadyPace = time.Second

// watch looks at a unit until its steady time is over, and returns an error when it has
// stopped or the manager has restarted it more often than before. Other resources run meanwhile.
func (r *run) watch(ctx context.Context, verb string, restarts int) error {
	if r.stage.Watching != nil {
		r.stage.Watching()
		r.stage.Watching = nil // the engine allows one call, and startParts may watch again after a reload
	}
	for end := time.Now().Add(r.steady); time.Now().Before(end); {
		if err := model.Sleep(ctx, min(time.Until(end), steadyPace)); err != nil {
			return err
		}
		r.service.machine.query.forget()
		u, err := r.look(ctx)
		switch {
		case err != nil:
			return err
		case !u.IsRunning():
			return fmt.Errorf("%s: %s", verb, u.WhyNotRunning())
		case u.Restarts > restarts:
			return fmt.Errorf("%s: it stopped within %s and was restarted (NRestarts %d)", verb, r.steady, u.Restarts)
		}
	}
	return nil
}

// unmetCondition matches the line about a condition that kept a unit from starting. Each version of
// systemd words it differently: in the journal with or without parentheses, or only in the status.
var unmetCondition = model.Pattern(`(?m)condition check \(?(Condition\w+=.*?)(?:\)\.)?$|(Condition\w+=.*) was not met`)

// findCondition returns the unmet condition that a log names, "" for none.
func findCondition(log string) string {
	found := unmetCondition().FindStringSubmatch(log)
	if found == nil {
		return ""
	}
	return found[1] + found[2]
}

// explainFailure completes the effect of an attempt that did not reach the declared
// state: its output is the unit's own last lines, so that the report is enough to repair it.
func (r *run) explainFailure(ctx context.Context, effect model.Effect, after units.Unit, verb string, failure error) (model.Effect, error) {
	if verb == "" || r.manager.Log == nil {
		return effect, failure
	}
	speaker := after.ID
	if failed, ok := errors.AsType[*partError](failure); ok {
		speaker = failed.part.ID
	}
	if after.Active == "inactive" && verb != "stop" {
		if dependency := r.manager.FindFailedDependency(ctx, showTimeout, after.ID); dependency != "" {
			speaker, failure = dependency, fmt.Errorf("%s: %s, which it needs, failed", verb, dependency)
		}
	}
	if log := strings.TrimSpace(r.manager.Log(ctx, showTimeout, speaker, r.start)); log != "" {
		effect.Output = log
		// systemd forgets the condition together with the unit that did not start.
		if condition := findCondition(log); condition != "" && after.Active == "inactive" {
			return effect, fmt.Errorf("%s: a condition of the unit is not met: %s", verb, condition)
		}
	}
	if after.Active == "failed" && !strings.Contains(failure.Error(), "failed (") {
		failure = fmt.Errorf("%s: %s", verb, after.WhyNotRunning())
	}
	return effect, failure
}
