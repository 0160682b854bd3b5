package rollout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// rebootPace is the delay between attempts to reach a rebooting host.
const rebootPace = time.Second

// errNoReboot means that the host is reachable but its boot id is unchanged.
var errNoReboot = errors.New("the host has not rebooted")

// outlast waits for each reboot of the host and then resumes its run. The result includes the changes from before the
// reboots.
func (r *Run) outlast(ctx context.Context, n int, result client.Result, err error) (client.Result, error) {
	var earlier *runinfo.Earlier
	var began time.Time
	for s := r.session(n); r.RebootTimeout > 0 && ctx.Err() == nil && s != nil && s.reboot.Boot != ""; s = r.session(n) {
		if earlier == nil {
			began = s.began
		}
		earlier = describePart(s, result.Report, earlier)
		r.close(n)
		if s.watch != nil { // the run may have changed the ssh user, address or port
			r.Hosts[n].Login = s.watch.asOwner(s.watch.confirmed)
		}
		r.Show.Log(n, "waiting for the reboot of "+s.reboot.ID)
		next, failure := r.awaitBoot(ctx, n, s.reboot.Boot)
		switch {
		case ctx.Err() != nil:
		case failure != nil:
			return client.Result{}, &client.Error{Stage: client.Unusable, Message: fmt.Sprintf("the host is not back %s after the reboot of %s (--reboot-timeout): %v", r.RebootTimeout, s.reboot.ID, failure)}
		default:
			earlier.Took = time.Since(began)
			result, err = r.resume(ctx, n, next, s.planned, earlier)
			if err == nil && result.Report.Continues == "" { // the host refused to resume the run
				earlier.AddTo(&result.Report)
			}
		}
	}
	if earlier != nil {
		result.Report.DurationMS = time.Since(began).Milliseconds()
	}
	return result, err
}

// describePart returns the changes that an apply made before a reboot, including the resource that caused the reboot.
// earlier may be nil.
func describePart(s *session, part model.Report, earlier *runinfo.Earlier) *runinfo.Earlier {
	if len(part.Resources) == 0 { // the connection broke before the report
		part.Resources = s.finished
	}
	part.Resources = slices.Clone(part.Resources)
	if earlier != nil && part.Continues == "" {
		earlier.AddTo(&part)
	}
	changed := slices.DeleteFunc(part.Resources, func(o model.ResourceReport) bool { return o.Status != model.Changed })
	if !slices.ContainsFunc(changed, func(o model.ResourceReport) bool { return o.ID == s.reboot.ID }) {
		var own model.ResourceReport
		own.ID, own.Status, own.Reason = s.reboot.ID, model.Changed, "it has rebooted the host"
		changed = append(changed, own)
	}
	return &runinfo.Earlier{Run: cmp.Or(part.Run, s.runID, "unknown"), Changed: changed}
}

// awaitBoot polls the host until its boot id differs from boot, and returns the new session.
func (r *Run) awaitBoot(ctx context.Context, n int, boot string) (*client.Session, error) {
	limited, cancel := context.WithTimeout(ctx, r.RebootTimeout)
	defer cancel()
	for last := errNoReboot; ; {
		if model.Sleep(limited, rebootPace) != nil {
			return nil, last
		}
		s, err := r.Dialer.Connect(limited, r.Hosts[n].Login)
		if err == nil {
			var machine wire.Machine
			if machine, err = s.Describe(); err == nil && machine.Boot != boot {
				return s, nil
			}
			s.Close()
		}
		switch {
		case err == nil:
			last = errNoReboot
		case limited.Err() == nil:
			last = err
		}
	}
}

// resume runs the rest of an apply after a reboot. With --confirm, it fails if a resource outside the confirmed plan would
// change.
func (r *Run) resume(ctx context.Context, n int, opened *client.Session, planned []string, earlier *runinfo.Earlier) (client.Result, error) {
	result, err := r.run(ctx, n, opened, earlier)
	if err != nil || !result.Asks {
		return result, err
	}
	s := r.session(n)
	if err := checkPlanned(&result.Report, planned); err != nil {
		return client.Result{}, err
	}
	s.planned = planned
	result, err = s.Confirm(s.partner)
	return r.rejoin(ctx, n, result, err)
}

// checkPlanned returns an error if the plan after a reboot has a change that was not in the confirmed plan.
func checkPlanned(plan *model.Report, planned []string) error {
	for _, id := range listPending(plan) {
		if !slices.Contains(planned, id) {
			return &client.Error{Stage: client.Unusable, Message: "after the reboot " + id + " would change, which the plan did not show: apply again"}
		}
	}
	return nil
}

func listPending(plan *model.Report) (ids []string) {
	for i := range plan.Resources {
		if o := &plan.Resources[i]; o.Status.IsDue() {
			ids = append(ids, o.ID)
		}
	}
	return ids
}
