package rollout

import (
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// Hook is a shell command that runs on the controller once per host. Command may be empty.
type Hook struct {
	Name, Command string
	Pos           model.Pos
	IsOmitted     bool // the manifest sets the hook, but an empty flag value disables it
}

// Hooks contains the commands that run before a host's first change and after its run succeeds.
type Hooks struct {
	Before, After Hook
	Dir           string // absolute working directory
	Redact        model.Redactor
	IsDetailed    bool // --detailed-exitcode
}

// drain is the state of the `before` and `after` hooks for one host. It survives the host's reboot.
type drain struct {
	earlier *wire.Drained          // set if an earlier run left the host drained
	isBegun bool                   // the host announced its first change
	stays   bool                   // `after` was skipped, so the host stays drained
	ran     []model.ResourceReport // result of `before`, if there is such a hook
}

// attachHooks makes the host wait for the `before` hook before its first change.
func (r *Run) attachHooks(ctx context.Context, n int, request *wire.Request, partner *client.Partner) {
	d := &r.drains[n]
	request.HasHooks = r.Hooks.Before.Command+r.Hooks.After.Command != ""
	partner.Drained = func(earlier wire.Drained) {
		if !d.isBegun {
			d.earlier = &earlier
		}
	}
	partner.WillChange = func() bool {
		if !d.isBegun {
			d.isBegun, d.ran = true, r.runHook(ctx, n, r.Hooks.Before)
		}
		return haveSucceeded(d.ran) && ctx.Err() == nil
	}
}

func haveSucceeded(hooks []model.ResourceReport) bool {
	return !slices.ContainsFunc(hooks, func(o model.ResourceReport) bool { return o.Status != model.Changed })
}

func (h Hook) describe(status model.Status, reason string) []model.ResourceReport {
	if h.Command == "" {
		return nil
	}
	return []model.ResourceReport{{
		ID: runinfo.HookType + "#" + h.Name, Type: runinfo.HookType, Name: h.Name, Pos: h.Pos,
		Status: status, Reason: reason, Command: strings.TrimSpace(h.Command),
	}}
}

const hookPlace = "on the admin's machine"

// runHook runs h and returns its report entry, or nil if h is empty. The host name is passed in SETTLE_HOST, so the shell
// never parses it as code.
func (r *Run) runHook(ctx context.Context, n int, h Hook) []model.ResourceReport {
	ran := h.describe(model.Changed, hookPlace)
	if ran == nil {
		return nil
	}
	o, began := &ran[0], time.Now()
	r.Show.Event(n, runinfo.Event{Type: runinfo.EventResourceStarted, ID: o.ID})
	env := slices.DeleteFunc(os.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "SETTLE_HOST=") })
	end, err := proc.Run(ctx, model.Command{
		Argv: []string{"/bin/sh", "-c", h.Command}, Dir: r.Hooks.Dir, Env: append(env, "SETTLE_HOST="+r.Hosts[n].ID), Grace: 10 * time.Second, Redact: r.Hooks.Redact,
	})
	o.Output, o.Truncated, o.Signal, o.Attempts, o.DurationMS = end.Output, end.Truncated, end.Signal, 1, time.Since(began).Milliseconds()
	if end.Began && end.Signal == "" {
		o.Exit = &end.Code
	}
	switch {
	case err != nil && ctx.Err() != nil:
		o.Status, o.Reason = model.Interrupted, err.Error()
	case err != nil:
		o.Status, o.Reason = model.Failed, err.Error()
	case end.Signal != "" || end.Code != 0:
		o.Status, o.Reason = model.Failed, end.String()
	}
	r.Show.Event(n, runinfo.Event{Type: runinfo.EventResourceFinished, Resource: o})
	return ran
}

// concludeHooks runs the `after` hook if the host succeeded, and adds the hook results to its outcome.
func (r *Run) concludeHooks(ctx context.Context, n int, o *runinfo.HostRun) {
	d := &r.drains[n]
	if mode.Parse(o.Mode) == mode.Plan && !d.isBegun {
		r.planHooks(n, o)
		return
	}
	var after []model.ResourceReport
	switch s := r.session(n); {
	case !d.isBegun && d.earlier == nil:
		return
	case !exit.HasFinished(&o.Report):
		r.skipAfter(d, o, "the host has not ended well")
	case s == nil || s.reboot.Boot != "":
		r.skipAfter(d, o, "the reboot is still to come")
	case d.earlier != nil && !d.earlier.IsWhole:
		r.skipAfter(d, o, "an earlier run has not ended well, and this one does not check all resources")
	case r.Hooks.After.IsOmitted: // `after` stays pending for a later run
	default:
		after = r.runHook(context.WithoutCancel(ctx), n, r.Hooks.After) // Ctrl-C must not leave a healthy host drained
		if !haveSucceeded(after) {
			o.ExitCode = exit.Failed
		} else {
			s.Release()
		}
	}
	r.addHooks(o, d.ran, after)
}

func (r *Run) skipAfter(d *drain, o *runinfo.HostRun, why string) {
	d.stays = true
	if h := r.Hooks.After; h.Command != "" {
		o.Warnings = append(o.Warnings, model.Problem{
			Pos: h.Pos, ID: runinfo.HookType + "#" + h.Name,
			Message: "it has not run, because " + why, Suggestion: "the next apply of all resources that ends well runs it",
		})
	}
}

// planHooks adds the hooks that an apply would run to the host's plan.
func (r *Run) planHooks(n int, o *runinfo.HostRun) {
	var before, after []model.ResourceReport
	for i := range o.Resources {
		status := o.Resources[i].Status
		if status == model.WouldRefresh {
			status = model.WouldRun
		}
		if o.Resources[i].Action != model.ActionCheck && (status == model.WouldRun || status == model.MayRun && before == nil) {
			before, after = r.Hooks.Before.describe(status, hookPlace), r.Hooks.After.describe(status, hookPlace)
		}
	}
	switch earlier := r.drains[n].earlier; {
	case !exit.HasFinished(&o.Report) || o.Held != nil: // the apply would fail, so `after` would not run
		after = nil
	case earlier == nil:
	case earlier.IsWhole:
		after = r.Hooks.After.describe(model.WouldRun, hookPlace+"; owed by an earlier run")
	default:
		after = nil
	}
	for _, hook := range slices.Concat(before, after) {
		r.Show.Event(n, runinfo.Event{Type: runinfo.EventResourceFinished, Resource: &hook})
	}
	r.addHooks(o, before, after)
}

func (r *Run) addHooks(o *runinfo.HostRun, before, after []model.ResourceReport) {
	if len(before)+len(after) == 0 {
		return
	}
	o.Resources = slices.Concat(before, o.Resources, after)
	o.Times = slices.Concat(make([]model.Times, len(before)), o.Times, make([]model.Times, len(after)))
	owedTo := o.Summary.OwedTo
	o.Summary = model.Summarize(mode.Parse(o.Mode) == mode.Plan, o.Resources, o.Summary.Owed)
	o.Summary.OwedTo = owedTo
	if r.Hooks.IsDetailed && o.ExitCode == exit.OK {
		o.ExitCode = exit.Pending
	}
}
