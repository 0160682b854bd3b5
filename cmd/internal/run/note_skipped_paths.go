package run

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/file"
)

// noteSkippedPaths names the hidden files and the directories that a selected loop of symlinks has skipped, unless
// an earlier apply has named them. It returns a key for each skipped path, which announceOnce must store. A CI job gets no
// note, because it often starts without the state.
func (r *run) noteSkippedPaths() (keys []string) {
	if !r.canPrintOneTimeNotes() || r.InPipeline {
		return nil
	}
	claims := sync.OnceValue(func() *pathClaims { return listClaims(r.l.Whole) })
	announced := sync.OnceValue(func() map[string]bool {
		set := map[string]bool{}
		for _, key := range r.l.Store.ReadAnnounced() {
			set[key] = true
		}
		return set
	})
	for _, loop := range r.l.Whole.FileLoops {
		if !createsSymlinks(r.l.Whole, &loop) || !r.selectsLoop(&loop) {
			continue
		}
		var unreported []model.SkippedPath
		for _, s := range loop.ListSkipped() {
			path := filepath.Join(loop.Dir, s.Path)
			if claims().readPaths[path] || claims().cover(path) || disk.IsWithin(r.l.Store.Dir, path) {
				continue
			}
			key := sumOnceKey(&model.Problem{OnceKey: "skipped " + strings.TrimPrefix(path, r.l.Whole.Dir+"/")})
			if keys = append(keys, key); !announced()[key] {
				announced()[key], unreported = true, append(unreported, s)
			}
		}
		if unreported != nil {
			r.l.Report.Warnings = append(r.l.Report.Warnings, model.Problem{Pos: loop.Pos, Advice: adviseOnSkipped(unreported), Note: true, IsAlert: true})
		}
	}
	return keys
}

func createsSymlinks(m *model.Manifest, loop *model.FileLoop) bool {
	return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return file.IsSymlink(r.Spec) && r.ID() == loop.Item })
}

func adviseOnSkipped(skipped []model.SkippedPath) model.Advice {
	var names []string
	calls := []string{fmt.Sprintf("files(%q, [])", skipped[0].Pattern)}
	for _, s := range skipped {
		names = append(names, s.Path)
		if call := fmt.Sprintf("files(%q, [])", s.Wider); len(names) <= maxNamedPaths && !slices.Contains(calls, call) {
			calls = append(calls, call)
		}
	}
	return model.Advice{
		Message:    "for_each: the loop leaves out " + joinNames(names) + ", because files() skips directories, and hidden names unless the pattern has the dot",
		Suggestion: "to include these files, replace files(…) by uniq(concat(" + strings.Join(calls, ", ") + "))",
	}
}
