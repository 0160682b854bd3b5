package walk

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/inputs"
)

// Templates and facts are read before the resources run. If a dependency then rewrites such a file, the resource would use the
// previous content. Reading the file later is no fix, because a step may need the previous value, such as the version before
// a bump. So the resource fails.

// refuseStale returns a failure if the resource has a value from a file that has changed since settle read it, or nil. A closer
// is exempt, because it has to run once its opener has.
func (w *Walk) refuseStale(t *engine.Node) *model.Result {
	r := t.Resource
	if len(r.Upstream) == 0 || r.IsCloser() || !w.run.HasApplied.Load() {
		return nil
	}
	isIdle := r.IsRefreshOnly() && t.Ask.Refresh.Due == model.No
	if isIdle || t.Ask.Progress.IsRepeated {
		return nil
	}
	if reason := w.describeStale(r); reason != "" {
		return &model.Result{ID: t.ID, Status: model.Failed, Ignored: r.IgnoreFailure, Reason: reason}
	}
	return nil
}

func (w *Walk) describeStale(r *model.Resource) string {
	p := w.run.Project
	show := func(path string) string {
		if name, err := filepath.Rel(p.Source.Dir, path); err == nil && filepath.IsLocal(name) {
			return name
		}
		return path
	}
	if path := r.Origin.Template; path != "" && hasOtherContent(path, p.Files.Read[path]) {
		return fmt.Sprintf("its template %s has changed since settle read it; apply again", show(path))
	}
	for _, id := range r.Origin.FileFacts {
		versions := p.Facts.Readings[id].Files
		for _, path := range slices.Sorted(maps.Keys(versions)) {
			if inputs.ReadVersion(path) != versions[path] {
				fact, _ := model.ParseRef(id)
				return fmt.Sprintf("%s has changed since host.%s was read; give that fact require with the resource that writes the file, "+
					"or require: [] for the previous value", show(path), fact.Name)
			}
		}
	}
	return ""
}

// hasOtherContent reports whether path is a regular file whose content differs. A template of the library is not on the disk,
// and a pipe cannot be read twice. content is nil if the loader has not read the file.
func hasOtherContent(path string, content []byte) bool {
	if info, err := os.Stat(path); content == nil || err != nil || !info.Mode().IsRegular() {
		return false
	}
	now, err := os.ReadFile(path)
	return err == nil && !bytes.Equal(now, content)
}
