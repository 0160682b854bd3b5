package main

import (
	"context"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/ssh/cargo"
	"github.com/settle-cm/settle/cmd/internal/ssh/operator"
	"github.com/settle-cm/settle/cmd/internal/ssh/site"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// runRemote has the hosts of the flags do a job.
func (a *app) runRemote(j *job, f *operator.Flags, paths []string, confirm bool) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), time.Duration(j.Grace))
	defer stop()
	path := defaultToSettleYAML(paths)[0]
	in := a.inputs(ctx, j.valueFlags, path, f.HostsFile())
	in.Elsewhere = nil // the file of hosts is no manifest, but may be standard input too
	c := &operator.Command{
		Flags: f, Confirm: confirm, Refused: in.refused, In: a.in, CanAsk: a.canAsk, Signals: &a.signals,
		Publish: a.publishOptions(j.mode, j.reportFlags), Blank: func() model.Report { return newReport(j.mode, path) },
		Cargo: cargo.Options{
			Path: path, Args: operator.PassFlags(a.commands(), j.mode, a.args), Inputs: in.Inputs, Identities: j.Identity,
			Private: j.files(), Strict: j.Strict, Loader: newLoader(), CheckSelection: j.checkSelection,
		},
	}
	return []exit.Ending{c.Run(ctx)}
}

func newLoader() site.Loader {
	return site.Loader{Limits: loadLimits(), Types: func(src manifests.Source) (manifests.Source, []model.Type) {
		return shareBudget(src, resources.World{})
	}}
}

// checkSelection refuses names of --only, --tags and --refresh that a manifest does not have.
func (j *job) checkSelection(m *model.Manifest) *exit.Refusal {
	all := []*loadedManifest{{report: newReport(j.mode, m.Path), manifest: m, whole: m}}
	if selectResources(all, j.selection()); all[0].refused == nil {
		resolveRefreshes(all, j.Refresh)
	}
	return all[0].refused
}
