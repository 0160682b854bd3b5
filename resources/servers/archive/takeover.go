package archive

import (
	"path/filepath"

	"github.com/settle-cm/settle/model"
)

// takeOver returns traces that delete existing ownership records for the unpacked paths. Otherwise pruning would remove a
// path that a file resource used to manage.
func (a *archive) takeOver(names []string) []model.Trace {
	traces := make([]model.Trace, 0, len(names))
	for _, name := range names {
		if path := filepath.Join(a.extract, name); path != a.extract && path != a.path {
			traces = append(traces, model.Trace{Object: model.PathObject(path), How: model.TraceGone})
		}
	}
	return traces
}
