package main

import (
	"cmp"
	"context"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/cargo"
	"github.com/settle-cm/settle/cmd/internal/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/model"
)

// runRemote has the hosts of the flags do a job.
func (a *app) runRemote(j *job, f *operator.Flags, paths []string, confirm bool) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), time.Duration(j.Grace))
	defer stop()
	c := a.newRemote(ctx, j.mode, defaultToSettleYAML(paths)[0], f, j.valueFlags)
	c.Confirm, c.Publish = confirm, a.publishOptions(j.mode, j.reportFlags)
	c.Cargo.Strict, c.Cargo.CheckSelection = j.Strict, j.checkSelection
	return []exit.Ending{c.Run(ctx)}
}

func (a *app) newRemote(ctx context.Context, mode, path string, f *operator.Flags, values valueFlags) *operator.Command {
	in := a.inputs(ctx, values, append([]string{path}, f.Hosts...)...)
	in.Elsewhere = nil // the file of hosts is no manifest, but may be standard input too
	return &operator.Command{
		Flags: f, Refused: in.refused, In: a.in, CanAsk: a.canAsk, Signals: &a.signals, Blank: func() model.Report { return newReport(mode, path) },
		Cargo: cargo.Options{
			Path: path, Args: operator.PassFlags(a.commands(), mode, a.args), Inputs: in.Inputs, Identities: values.Identity,
			Private: values.files(), Loader: newLoader(),
		},
	}
}

// hostFlags are the flags for other machines of the commands that are no plan and no apply.
type hostFlags struct {
	Remote operator.Targets `embed:"" group:"ssh"`
}

// relayed is such a command.
type relayed struct {
	mode, manifest string
	noManifest     bool     // it is about all manifests, so the manifest only names the hosts
	words          []string // its arguments before the manifest
	format         string   // of its output; "" without a choice
	values         valueFlags
}

// relay runs a command on the hosts that its flags or its manifest name. It returns nil for a command for this machine.
func (a *app) relay(f hostFlags, r relayed) []exit.Ending {
	if a.guest != nil {
		return nil
	}
	if err := f.Remote.Resolve(r.manifest); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	if !f.Remote.IsRemote() {
		return nil
	}
	ctx, stop := a.signals.Watch(context.Background(), time.Minute)
	defer stop()
	c := a.newRemote(ctx, r.mode, cmp.Or(r.manifest, source.DefaultManifest), &operator.Flags{Targets: f.Remote}, r.values)
	c.Publish = a.publishOptions(r.mode, reportFlags{CI: "none"})
	c.Format, c.NoManifest, c.Cargo.Words = cmp.Or(r.format, "text"), r.noManifest, r.words
	for flag, isGiven := range map[string]bool{"--output=" + r.format: r.format != "", "--verbose": a.Verbose, "--quiet": a.Quiet} {
		if isGiven {
			c.Cargo.Args = append(c.Cargo.Args, flag)
		}
	}
	return []exit.Ending{c.Run(ctx)}
}

// checkSelection refuses names of --only, --tags and --refresh that a manifest does not have.
func (j *job) checkSelection(m *model.Manifest) *exit.Refusal {
	all := []*loadedManifest{{report: newReport(j.mode, m.Path), manifest: m, whole: m}}
	if selectResources(all, j.selection()); all[0].refused == nil {
		resolveRefreshes(all, j.Refresh)
	}
	return all[0].refused
}
