package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// errLimit is wrapped by the error for a --limit that does not match the hosts.
var errLimit = errors.New("--limit")

// compareHosts returns an error if the selected hosts differ from the saved plan's hosts. refused is any error from
// selecting them.
func (c *Command) compareHosts(refused *exit.Refusal) *exit.Refusal {
	if c.Plan == nil {
		return refused
	}
	if refused != nil {
		if errors.Is(refused, errLimit) && slices.Equal(c.Flags.Limit, c.Plan.Flags.Limit) { // the same --limit worked for the plan, so the plan is stale
			return state.RefuseStale(c.PlanFile, refused.Err.Error())
		}
		return refused
	}
	var planned, causes []string
	for _, h := range c.Plan.Hosts {
		planned = append(planned, h.Host)
	}
	if missing := subtract(planned, c.names); len(missing) > 0 {
		causes = append(causes, "it has "+model.ListPaths(missing)+", which this run leaves out")
	}
	if added := subtract(c.names, planned); len(added) > 0 {
		causes = append(causes, "it lacks "+model.ListPaths(added))
	}
	if causes == nil {
		return nil
	}
	return state.RefuseStale(c.PlanFile, strings.Join(causes, "; "))
}

func subtract(names, others []string) []string {
	others = slices.Sorted(slices.Values(others))
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, found := slices.BinarySearch(others, name)
		return found
	})
}

// listTerms returns the controller's settings for host n that must match between a saved plan and its apply. It omits the
// ssh key file and ssh options, which differ between users; the host's HMAC key already identifies the machine.
func (c *Command) listTerms(run *rollout.Run, n int) map[string]string {
	h, b := &run.Hosts[n], &c.pace
	return map[string]string{
		"login":   fmt.Sprintf("%q %q %q %q %t", h.User, h.Address, h.Port, h.Next, run.Dialer.UsesSudo(h.Login)),
		"rollout": fmt.Sprint(n, b.Stages[h.ID], b.Sizes, b.MaxFailures, b.Unreachable == "stop"),

		"command before": c.hooks.Before.Command,
		"command after":  c.hooks.After.Command,
	}
}

// attachPlans makes each host follow its part of the saved plan or, without a plan, send one. It returns the parts in host
// order.
func (c *Command) attachPlans(run *rollout.Run, load *payload.Payload) []plannedHost {
	parts, numbers := make([]plannedHost, len(c.names)), map[string]int{}
	for n, name := range c.names {
		parts[n].Host, numbers[name] = name, n
	}
	for i := 0; c.Plan != nil && i < len(c.Plan.Hosts); i++ {
		parts[numbers[c.Plan.Hosts[i].Host]] = c.Plan.Hosts[i]
	}
	prepare := run.Prepare
	run.Prepare = func(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
		request, partner, err := prepare(ctx, h, s)
		if err != nil {
			return nil, partner, err
		}
		part := &parts[numbers[h.Name]]
		request.Saved = &wire.Saved{File: c.PlanFile, Terms: c.listTerms(run, numbers[h.Name])}
		if sums := load.SumHelpers(h); sums != "" {
			request.Saved.Terms["helper"] = sums
		}
		if c.Plan != nil {
			request.Saved.Plan = &wire.Plan{Saved: part.Plan, Terms: part.Terms}
			request.Site.Name, request.Site.Origin = part.Site, part.Origin
		} else {
			part.Site, part.Origin = request.Site.Name, request.Site.Origin
			partner.Plan = func(plan *wire.Plan) { part.Plan, part.Terms = plan.Saved, plan.Terms }
		}
		return request, partner, nil
	}
	return parts
}

// savePlan writes the plan file, if every host sent a plan.
func (c *Command) savePlan(parts []plannedHost, outcomes []runinfo.HostRun) error {
	var lacking []string
	for n := range parts {
		if parts[n].Plan == nil || outcomes[n].Error != "" {
			lacking = append(lacking, parts[n].Host)
		}
	}
	if len(lacking) > 0 { // the hosts' exit codes already report the failure
		c.Publish.Err.PrintError(fmt.Sprintf("%s is not saved: there is no plan for %s; --limit leaves hosts out", c.PlanFile, model.ListPaths(lacking)))
		return nil
	}
	blank := c.Blank()
	return state.WritePlan(c.PlanFile, &Plan{Schema: planSchema, Version: blank.Version, Created: blank.Started, Manifest: c.Payload.Path, Flags: c.Flags.save(), Hosts: parts})
}

// applyPlan has every host verify its saved plan. If all plans are still valid, the hosts apply them over the same
// connections. Otherwise no host changes, and it returns the error.
func (c *Command) applyPlan(ctx context.Context, run *rollout.Run) *exit.Refusal {
	show := c.newShow(c.Publish.Files)
	run.Show = c.newUnheardShow()
	run.Start(ctx, rollout.Batches{})
	run.Show = show
	waiting := run.Waiting()
	if len(waiting) == len(run.Hosts) {
		run.Confirm(ctx, c.batches)
		show.PrintText(run.Outcomes)
		return nil
	}
	refused := exit.Refuse(exit.Stale, "no host was changed: the plan %s cannot be applied to %s", c.PlanFile, model.CountNoun(len(run.Hosts)-len(waiting), "host")).See("ssh#saved-plans")
	cause := cmp.Or(context.Cause(ctx), errors.New("the plan cannot be applied to another host"))
	for _, n := range waiting {
		run.Outcomes[n] = runinfo.HostRun{Report: c.Blank()}
		run.Outcomes[n].Host, run.Outcomes[n].ExitCode, run.Outcomes[n].Error = c.names[n], exit.Stale, "not started: "+cause.Error()
	}
	for n := range run.Outcomes {
		show.Report(n, run.Outcomes[n])
	}
	show.PrintText(run.Outcomes)
	c.Publish.Err.PrintError(refused.Err.Error())
	return refused
}
