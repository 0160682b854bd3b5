package archive

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// traces returns the archive's ownership records. If the resource is deleted from the manifest, these paths are reported as
// orphaned but never pruned, because applications keep data among unpacked files.
func (a *archive) traces() (list []model.Trace) {
	switch {
	case a.absent:
		return []model.Trace{{Object: model.PathObject(a.path), Part: model.PartContent, How: model.TraceGone}}
	case a.keeps():
		list = append(list, model.Trace{Object: model.PathObject(a.path), Part: model.PartContent, How: model.TraceFound})
	}
	if a.extract != "" {
		list = append(list, model.Trace{Object: model.PathObject(a.extract), Part: a.part, How: model.TraceFound})
	}
	return list
}

// leftover is an orphaned path of an archive. Its Check only detects whether the path has been removed.
type leftover struct {
	*types
	path string
}

func (leftover) About() model.About { return model.About{Independent: true} }

func (l leftover) Check(context.Context, model.Ask) (model.Decision, error) {
	found, err := l.Disk.Look(l.path)
	if err != nil || found.Kind == disk.Missing {
		return model.Decision{}, err
	}
	return model.Decision{Keep: "an archive is never removed"}, nil
}

func (leftover) Run(context.Context, model.Stage) (model.Effect, error) {
	return model.Effect{Unchanged: true}, nil
}
