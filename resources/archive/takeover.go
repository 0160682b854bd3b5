package archive

import (
	"path/filepath"

	"github.com/settle-cm/settle/model"
)

// takeOver returns the traces that end the records of the paths which the archive has written.
// Pruning would else remove them for a former file resource.
func (a *archive) takeOver(names []string) []model.Trace {
	traces := make([]model.Trace, 0, len(names))
	for _, name := range names {
		if path := filepath.Join(a.extract, name); path != a.extract && path != a.path {
			traces = append(traces, model.Trace{Object: model.PathObject(path), How: model.TraceGone})
		}
	}
	return traces
}
