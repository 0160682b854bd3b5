package undo

import (
	"slices"
	"strings"
)

// RunningPrefix and the id of a service are a key of Record.Before. The key is set if the service's process ran.
const RunningPrefix = "running:"

// ListRunning returns the ids of the services that ran according to a Record.Before.
func ListRunning(before map[string]bool) (ids []string) {
	for key, isSet := range before {
		if id, isOfService := strings.CutPrefix(key, RunningPrefix); isOfService && isSet {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// CompleteRunning reads Hold.Running from the record of the undone run, if settle 0.7 has stored the hold.
func (s Store) CompleteRunning(h *Hold) {
	if h.Digests.Manifest.Values != "" || h.Running != nil || h.IsOfFailure {
		return
	}
	if r, err := s.read(h.nameRecord()); err == nil { // settle undo reports the error
		h.Running = r.running
	}
}
