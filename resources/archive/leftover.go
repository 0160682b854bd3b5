package archive

import "github.com/settle-cm/settle/model"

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
