package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// onTarget is a command that a controller has sent over ssh. It hides the command's host flags from findSelf, because the
// controller supplies the host's name.
type onTarget struct {
	command command
	guest   *server.Guest
}

// A targetCommand runs differently on a target host.
type targetCommand interface {
	runOnTarget(*app, *server.Guest) []exit.Ending
}

func (t onTarget) run(a *app) []exit.Ending {
	if c, ok := t.command.(targetCommand); ok {
		return c.runOnTarget(a, t.guest)
	}
	return t.command.run(a)
}

// addController adds the controller's settings to a plan or an apply on a target host.
func (j *job) addController(g *server.Guest) {
	j.Remote = &run.Remote{HasNextLogin: g.HasNextLogin, Rollout: g.Rollout}
	if !g.HasNextLogin {
		j.Remote.LastingLogin = g.Login().User()
	}
}

// controller is the caller on a target host.
type controller struct{ guest *server.Guest }

func (controller) mayRelay() bool { return false }

func (c controller) supplyValues(in *project.Values) { in.Refused = c.guest.Supply(&in.Inputs) }

func (c controller) supplyFiles(o *project.LoadOptions) {
	o.Guest = c.guest
	o.SupplyHosts = func(manifests.Source, *manifests.Inputs) *exit.Refusal { return nil } // supplyValues has added the host's values
}

func (c controller) formerName() string { return c.guest.Project.FormerName }

// refuseManifest refuses a manifest that changes the uploaded copy of the project.
func (c controller) refuseManifest(m mode.Mode, p *scope.Project) []exit.Ending {
	problems, refused := c.guest.RefuseInside(p.Places)
	if refused == nil {
		return nil
	}
	report := newReport(m, c.guest.Site.Manifest)
	report.Problems = problems
	e := exit.Ending{Refused: refused, Report: &report}
	e.Finish()
	return []exit.Ending{e}
}

func (c controller) listHostFlags() []string { return c.guest.HostFlags }

func (c controller) confirm(plan *model.Report) bool { return c.guest.Confirm(plan) }

// needsEmptyApply is true if the rollout's `after` command is pending, or if the apply continues after a reboot.
func (c controller) needsEmptyApply() bool { return c.guest.IsDrained() || c.guest.Earlier != nil }

func (controller) reportFailedPlan() {} // the controller reports it for all hosts

func (c controller) setBeforeHook(j *run.Request, isWhole bool) {
	if j.Remote == nil { // settle undo does not call addController
		j.Remote = &run.Remote{}
	}
	j.Remote.BeforeHook = c.guest.NewBeforeHook(isWhole)
}

func (c controller) newMasks(string) *redact.Set {
	return &redact.Set{OnAdd: c.guest.SendMasks, ReadsAzure: c.guest.JobLog.ReadsAzure}
}

func (c controller) redirectLog(o *publish.Options) {
	o.JobLog, o.SendLog = c.guest.JobLog, c.guest.SendLog
}

func (c controller) sendHelperCounts(j *run.Request, all []*scope.Project) {
	c.guest.SendHelperCounts(j.ListHelperCounts(all))
}
