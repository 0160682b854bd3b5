package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/model"
)

// Validate refuses reports that would replace an input or the state. kong calls it.
func (c *validateCommand) Validate() error {
	if c.As != nil && *c.As == "" {
		return errors.New("--as is empty: name a host as the file of hosts does")
	}
	return errors.Join(c.manifestArgs.Validate(), c.checkFiles(append(defaultToSettleYAML(c.Manifests), c.files()...)), c.checkOutsideState(""))
}

type validateCommand struct {
	manifestArgs
	reportFlags
	valueFlags
	As *string `placeholder:"HOST" help:"Validate only with the groups and values of this host, and not with those of each host. validate ignores SETTLE_AS."`
}

// Help is shown by settle validate --help.
func (*validateCommand) Help() string {
	return `Examples:

    settle validate                     settle.yaml in this directory
    settle validate --strict *.yaml     treat warnings as problems
    settle validate --as web1           only for this host of hosts.yaml
    settle validate manifests           every manifest in a directory
    generate | settle validate -        a manifest from standard input

For a directory, settle validates each *.yaml and *.yml file. It validates an included file only as part of the manifest that includes it.

Only settle plan tests that programs and inputs exist.

Exits 0 when there is no problem, 65 when there are problems, 66 when a manifest cannot be read.`
}

func (c *validateCommand) run(a *app) []exit.Ending {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	a.previewed = c.As
	o := project.LoadOptions{Version: version, Mode: mode.Validate, Strict: c.Strict, Values: a.inputs(ctx, c.valueFlags, c.Manifests...)}
	paths := defaultToSettleYAML(c.Manifests)
	found, wrong := make([][]string, len(paths)), make([]error, len(paths))
	for i, path := range paths {
		found[i], wrong[i] = argfiles.ListManifests(path)
	}
	o.Elsewhere = a.declaredByOthers(ctx, slices.Concat(found...))
	var all []*scope.Project
	for i, path := range paths {
		if wrong[i] != nil {
			all = append(all, scope.NewProject(newReport(mode.Validate, path), o.RefuseUnreadable(path, wrong[i])))
			continue
		}
		all = append(all, a.loadListed(ctx, found[i], o)...)
	}
	show := a.newPublisher(mode.Validate, c.reportFlags, len(all) > 1)
	var endings []exit.Ending
	for _, l := range all {
		if l.Refused == nil {
			l.RefuseProblems(task.FindSwaps(l.Whole))
		}
		if l.Refused == nil {
			l.Report.Summary = model.Summary{Total: len(l.Manifest.Resources)}
		}
		e := exit.Ending{Refused: l.Refused, Report: &l.Report, Began: time.Now()}
		show.Begin(published(l))
		e.Finish()
		show.End(l.Redactor.Redact)
		endings = append(endings, e)
	}
	a.closeReports(show, new(run.Request), all, endings)
	return endings
}

// dropIncluded leaves out files that another file includes. Such a file need not be
// valid alone, and its problems are reported there. Of files that include each other
// the first one stays.
func dropIncluded(all []*scope.Project) []*scope.Project {
	var kept []*scope.Project
	for i, l := range all {
		part := false
		for j, other := range all {
			part = part || i != j && includes(other, l) && (j < i || !includes(l, other))
		}
		if !part {
			kept = append(kept, l)
		}
	}
	return kept
}

// includes reports whether a manifest has read another file.
func includes(l, part *scope.Project) bool {
	if l.Files == nil {
		return false
	}
	_, ok := l.Files.Read[part.Source.Identity]
	return ok || slices.Contains(l.InventoryFiles, part.Source.Identity)
}

// loadListed loads the manifests of a directory, or one file. Files that others of them
// include are left out.
func (a *app) loadListed(ctx context.Context, files []string, o project.LoadOptions) []*scope.Project {
	var all []*scope.Project
	for _, file := range files {
		all = append(all, a.load(ctx, file, o))
	}
	return dropIncluded(all)
}
