package engine

import "slices"

// listSubscribers returns the resources that are owed a refresh once a resource has begun:
// its own subscribers, and those of the resources whose work it may do.
func (w *walk) listSubscribers(msg message) []string {
	ids, shared := w.m.Resources[msg.n].Subscribers, msg.result.Change.Shared
	if shared == nil || len(shared.For) == 0 {
		return ids
	}
	ids = slices.Clone(ids)
	for i := range w.m.Resources {
		if r := &w.m.Resources[i]; r.Publishes() && slices.Contains(shared.For, r.ID()) {
			ids = append(ids, r.Subscribers...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
