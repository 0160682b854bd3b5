package main

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

// runSaved applies the saved plan named by --plan. The plan file determines whether the apply is local or runs on remote
// hosts.
func (c *applyCommand) runSaved(a *app, j *job) []exit.Ending {
	text, refused := state.ReadPlan(c.Plan)
	j.hostsPlan = operator.DecodePlan(text)
	if j.hostsPlan != nil {
		return c.runSavedOnHosts(a, j)
	}
	if err := c.checkRemote(c.Manifests); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	paths := c.Manifests
	if refused == nil {
		paths, refused = c.followLocalPlan(j, text)
	}
	switch {
	case c.Remote.IsRemote():
		j.unreadPlan = refused
		return a.runRemote(j, &c.Remote, paths, false)
	case refused != nil:
		l := scope.NewProject(newReport(j.Mode, c.Plan), &project.Loaded{Path: c.Plan, Failure: refused})
		return a.runManifests(context.Background(), j, []*scope.Project{l})
	}
	return a.walk(j, paths)
}

// followLocalPlan decodes a saved plan for a single machine, restricts j to that plan, and returns the manifest paths to
// apply.
func (c *applyCommand) followLocalPlan(j *job, text []byte) ([]string, *exit.Refusal) {
	saved, refused := state.DecodePlan(c.Plan, text)
	switch {
	case refused != nil:
		return c.Manifests, refused
	case c.Remote.IsRemote():
		return c.Manifests, exit.Refuse(exit.Usage, "the plan %s is of one machine, and this run is for hosts: give --local, or make the plan for the hosts", c.Plan)
	}
	j.HoldToSaved(saved)
	if len(c.Manifests) == 0 {
		return []string{state.FindManifest(saved)}, nil
	}
	return c.Manifests, nil
}

func (c *applyCommand) runSavedOnHosts(a *app, j *job) []exit.Ending {
	if refused := state.CheckPlanVersion(c.Plan, j.hostsPlan.Version); refused != nil {
		return a.printRefusal(refused)
	}
	paths := c.Manifests
	if len(paths) == 0 {
		paths = []string{j.hostsPlan.Manifest}
	}
	if err := c.Remote.TakeFrom(j.hostsPlan); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	err := c.checkRemote(paths)
	if !c.Remote.IsRemote() {
		return a.printRefusal(state.RefuseStale(c.Plan, "it is for the hosts of "+paths[0]+", which is not there or names none"))
	}
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	return a.runRemote(j, &c.Remote, paths, false)
}

// checkRemote resolves whether the apply runs locally or over ssh, and verifies that no report file would overwrite an
// input file.
func (c *applyCommand) checkRemote(paths []string) error {
	err := c.Remote.Check(paths, c.StateDir)
	return errors.Join(err, c.checkFiles(slices.Concat(defaultToSettleYAML(paths), c.files(), []string{c.Plan}, c.Remote.Hosts)))
}

// planForOperator runs a plan on a target host and sends it to the controller, which saves it.
func (a *app) planForOperator(g *server.Guest, j *job, paths []string) []exit.Ending {
	j.KeepPlan, j.Remote.Terms = true, g.Saved.Terms
	endings := a.walk(j, paths)
	if j.HasPlan() {
		g.SendPlan(&wire.Plan{Saved: j.Plan(), Terms: j.Remote.PlannedTerms})
	}
	return endings
}

// applyForOperator applies the controller's saved plan on a target host. It first plans again, and applies only after the
// controller confirms that the saved plan is still valid on all hosts.
func (a *app) applyForOperator(g *server.Guest, j *job, paths []string) []exit.Ending {
	saved, isRest := g.Saved, g.Earlier != nil
	j.PlanFile, j.Remote.Terms = saved.File, saved.Terms
	if isRest {
		j.RehearseAfterReboot(saved.Plan.Saved)
	} else {
		j.HoldToSaved(saved.Plan.Saved)
		j.Remote.PlannedTerms = saved.Plan.Terms
	}
	plan := j.asPlan()
	endings := a.walk(plan, paths)
	if !plan.HasPlan() || !a.askToApply(endings[0].Report) {
		return endings
	}
	if isRest {
		j.HoldToShown(&plan.Request)
	}
	return a.walk(j, paths)
}
