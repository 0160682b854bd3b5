package main

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/model"
)

// A caller has started this process: a localUser, or a controller that runs settle here over ssh. It is chosen once, with the
// app, and has the steps that differ in code which several commands share. For one command's differences, see onTarget.
type caller interface {
	// mayRelay reports whether a command may be sent on to other hosts.
	mayRelay() bool

	// supplyValues and supplyFiles add what the caller has sent for loading a manifest.
	supplyValues(*project.Values)
	supplyFiles(*project.LoadOptions)
	// formerName returns the manifest's `renamed_from` for a command that has only the manifest's name, or "".
	formerName() string
	// refuseManifest returns how the command ends if the manifest may not run for this caller, or nil.
	refuseManifest(mode.Mode, *scope.Project) []exit.Ending

	// listHostFlags is run.Request.ListHostFlags.
	listHostFlags() []string

	// confirm asks whether to apply a plan that was just shown.
	confirm(plan *model.Report) bool
	// needsEmptyApply reports whether --confirm has to apply even a plan without changes.
	needsEmptyApply() bool
	// reportFailedPlan says that --confirm has applied nothing.
	reportFailedPlan()
	// setBeforeHook sets run.Remote.BeforeHook. isWhole means that the run checks all resources.
	setBeforeHook(j *run.Request, isWhole bool)

	// newMasks returns the set that collects the secrets which commands declare with ::add-mask::. ci is the value of --ci.
	newMasks(ci string) *redact.Set
	// redirectLog and sendHelperCounts pass on the job log and the metrics of `provision`, if the caller writes them.
	redirectLog(*publish.Options)
	sendHelperCounts(*run.Request, []*scope.Project)
}

// localUser is a person, a timer or a CI job on this machine.
type localUser struct{ app *app }

func (localUser) mayRelay() bool                                         { return true }
func (localUser) supplyValues(*project.Values)                           {}
func (localUser) supplyFiles(*project.LoadOptions)                       {}
func (localUser) formerName() string                                     { return "" }
func (localUser) refuseManifest(mode.Mode, *scope.Project) []exit.Ending { return nil }
func (localUser) needsEmptyApply() bool                                  { return false }
func (localUser) setBeforeHook(*run.Request, bool)                       {}
func (localUser) redirectLog(*publish.Options)                           {}
func (localUser) sendHelperCounts(*run.Request, []*scope.Project)        {}

// listHostFlags returns --local if a command without that flag would run on the hosts of settle.yaml.
func (localUser) listHostFlags() []string {
	var targets operator.Targets
	if err := targets.Resolve(); err != nil || targets.IsRemote() {
		return []string{"--local"}
	}
	return nil
}

func (u localUser) confirm(plan *model.Report) bool {
	question := "apply this plan?"
	if plan.Undo != nil && len(plan.Resources) == 0 {
		question = "mark run " + plan.Undo.Run + " as undone, so that the next settle undo takes the run before it?"
	}
	return u.app.err.AskToApply(context.Background(), u.app.in, question)
}

func (u localUser) reportFailedPlan() {
	u.app.out.Flush()
	u.app.err.PrintText("nothing applied, because the plan has a failure")
}

// newMasks returns a set that prints each mask again on GitHub, so that later workflow steps hide the value too.
func (u localUser) newMasks(ci string) *redact.Set {
	hide := publish.NewPipeline(ci, u.app.err).HideSecrets
	return &redact.Set{OnAdd: hide, OnRefuse: hide, ReadsAzure: u.app.disablesAzure()}
}
