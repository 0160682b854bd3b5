package walk

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Templates and facts are read before the resources run. If a dependency then rewrites such a file, the resource would use the
// previous content. Reading the file later is no fix, because a step may need the previous value, such as the version before
// a bump. So the resource fails. A task also fails if the commands before it have changed a fact in any other way.

// refuseStale returns a failure if the resource has a value that has changed since settle read it, or nil. A closer
// is exempt, because it has to run once its opener has.
func (w *Walk) refuseStale(ctx context.Context, t *engine.Node) *model.Result {
	r := t.Resource
	if r.IsCloser() || r.Origin.Template == "" && len(r.Origin.Facts) == 0 {
		return nil
	}
	isIdle := r.IsRefreshOnly() && t.Ask.Refresh.Due == model.No
	if isIdle || t.Ask.Progress.IsRepeated {
		return nil
	}
	reason := w.describeStale(r)
	if reason == "" && w.run.Rules.RereadsFacts {
		reason = w.describeChangedFact(ctx, r)
	}
	if reason != "" {
		return &model.Result{ID: t.ID, Status: model.Failed, Ignored: r.IgnoreFailure, Reason: reason}
	}
	return nil
}

// describeStale names a changed file from which r has a value, if r has dependencies. Otherwise it returns "".
func (w *Walk) describeStale(r *model.Resource) string {
	if len(r.Upstream) == 0 || !w.run.HasApplied.Load() {
		return ""
	}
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
	for _, id := range r.Origin.Facts {
		reading := p.Facts.Readings[id]
		if reading.HasMoment {
			continue
		}
		if path := declaredfacts.FindChangedFile(reading); path != "" {
			fact, _ := model.ParseRef(id)
			return fmt.Sprintf("%s has changed since host.%s was read; give that fact require with the resource that writes the file, "+
				"or require: [] for the previous value", show(path), fact.Name)
		}
	}
	return ""
}

// factUse stands for the resources that need only one reading of a fact: the items of a loop that have the same dependencies.
type factUse struct {
	fact, upstream string
	pos            model.Pos
}

// describeChangedFact names a fact of r that the resources before r have changed, or returns "".
func (w *Walk) describeChangedFact(ctx context.Context, r *model.Resource) string {
	last := w.run.LastApplied.Load()
	for _, id := range r.Origin.Facts {
		wasChanged := sync.OnceValue(func() bool { return last != nil && w.run.Project.Facts.WasChanged(ctx, id) })
		stored, _ := w.reread.LoadOrStore(factUse{id, fmt.Sprint(r.Upstream), r.Pos}, wasChanged)
		if wasChanged, _ = stored.(func() bool); last != nil && wasChanged() {
			return w.adviseOnChangedFact(r, id, *last)
		}
	}
	return ""
}

// adviseOnChangedFact returns the reason why r fails. Any dependency may have changed the fact, so the advice names them all,
// or else the resource that has run last. If other commands use the fact, `require` would give them these dependencies too.
func (w *Walk) adviseOnChangedFact(r *model.Resource, id, last string) string {
	var before []string
	for _, e := range r.Upstream {
		if e.On < len(w.declared) {
			before = append(before, w.declared[e.On].ID())
		}
	}
	required := last
	if len(before) > 1 {
		required = "[" + strings.Join(before, ", ") + "]"
	} else if len(before) == 1 {
		required = before[0]
	}
	remedy := "give it"
	if slices.ContainsFunc(w.whole.Resources, func(other model.Resource) bool { return other.Pos != r.Pos && slices.Contains(other.Origin.Facts, id) }) {
		remedy = "use a second fact with"
	}
	fact, _ := model.ParseRef(id)
	return fmt.Sprintf("host.%s has another value after %s; for the previous value, give that fact require: []; for the new value, %s require: %s",
		fact.Name, required, remedy, required)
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
