package undo

import (
	"slices"
	"strings"
)

// RunningPrefix marks the keys in Record.Before that track processes instead of health checks.
// Before["running:service#web"] is true if that service had a process before the run, whereas Before["service#web"] is
// whether it was healthy.
const RunningPrefix = "running:"

// ListRunning returns the ids of the services that a Record.Before map marks as running.
func ListRunning(before map[string]bool) (ids []string) {
	for key, isSet := range before {
		if id, isOfService := strings.CutPrefix(key, RunningPrefix); isOfService && isSet {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// CompleteRunning fills in h.Running from the undo record, if the hold is older than that field; see package migrate.
func (s Store) CompleteRunning(h *Hold) {
	isNewer := h.Digests.Manifest.Values != "" || h.Release != nil // a member of RolledBack has no Digests
	if isNewer || h.Running != nil || h.IsOfFailure {
		return
	}
	if r, err := s.read(h.nameRecord()); err == nil { // `settle undo` reports the error
		h.Running = r.running
	}
}
