package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// sumAbsent returns model.Record.Absent for resource n, given its result so far.
func (w *walk) sumAbsent(n int, o *model.Result) (sums []string) {
	creates := w.m.Resources[n].Footprint.Creates
	if creates == nil || !o.Missing || !w.opts.RemembersState {
		return nil
	}
	for _, path := range creates.List() {
		if !creates.IsMissing(path) {
			continue
		}
		if sum := creates.Sum(path, true); sum != "" {
			sums = append(sums, sum)
		}
	}
	return sums
}

// findCreators maps each `file` without content to the earlier commands that have its path under `creates`.
func findCreators(m *model.Manifest) map[int][]int {
	if !slices.ContainsFunc(m.Order, func(n int) bool { return m.Resources[n].Footprint.Touches != "" }) {
		return nil
	}
	creators, byPath := map[int][]int{}, map[string][]int{}
	for _, n := range m.Order {
		switch r := &m.Resources[n]; {
		case r.Off != "" || r.Removal:
		case r.Footprint.Creates != nil:
			for _, path := range r.Footprint.Creates.List() {
				byPath[path] = append(byPath[path], n)
			}
		case byPath[r.Footprint.Touches] != nil:
			creators[n] = byPath[r.Footprint.Touches]
		}
	}
	return creators
}

// findFailedCreator returns a failed or skipped command that should have created the missing path of `file` n. That file
// is then skipped, because an empty file would satisfy the command's `creates` in every later run.
func (w *walk) findFailedCreator(n int) (command int, ok bool) {
	for _, command := range w.creators[n] {
		o, creates := &w.results[command], w.m.Resources[command].Footprint.Creates
		if o.Status != model.NotReached && o.Blocks() && creates.IsMissing(w.m.Resources[n].Footprint.Touches) {
			return command, true
		}
	}
	return 0, false
}
