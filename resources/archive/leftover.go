package archive

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// traces returns what the resource leaves behind when it leaves the manifest. It is reported and
// never removed: programs keep their data among unpacked files.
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

// leftover is such a path. Its check only finds out whether someone else has removed it.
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
