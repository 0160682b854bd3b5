package undo

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// If a run continues an unverified record, the record can have several executions of one command. settle assumes that each
// run of its `undo` command rolls back one execution, the newest first.

// listExecutions returns the steps in which the command of item n has succeeded.
func (r *Record) listExecutions(n int) []*step {
	if it := r.items[n]; it.Kind != model.ObjectCommand || it.isRefresh() {
		return nil
	}
	return slices.DeleteFunc(r.listSteps(), func(s *step) bool { return s.outcome != outcomeChanged || !slices.Contains(s.Items, n) })
}

// hasEarlierExecution reports whether the `undo` command of item n has run, but less often than the command.
func (r *Record) hasEarlierExecution(n int) bool {
	return r.items[n].undos > 0 && r.items[n].undos < len(r.listExecutions(n))
}

// ListPartlyUndone returns the ids of the commands that have run more often than their `undo` command.
func (r *Record) ListPartlyUndone() (ids []string) {
	for n, it := range r.items {
		if r.hasEarlierExecution(n) {
			ids = append(ids, it.ID)
		}
	}
	return ids
}

// listLive returns the executions of the command id that are not rolled back, the newest last.
func (r *Record) listLive(id string) []*step {
	for n, it := range r.items {
		if it.ID == id && it.Kind == model.ObjectCommand && !it.isRefresh() {
			all := r.listExecutions(n)
			return all[:max(0, len(all)-it.undos)]
		}
	}
	return nil
}

// HasDeployed reports whether the command id has succeeded, and is not rolled back.
func (r *Record) HasDeployed(id string) bool { return len(r.listLive(id)) > 0 }

// noteReleases sets h.Release. Call it before the record has the end of this rollback.
func (a *attempt) noteReleases(h *Hold) {
	for _, s := range slices.Backward(a.record.listSteps()) {
		live := a.record.listLive(s.ID)
		if s.Release == nil || !h.HasChange(s.ID) || len(live) > 0 && s != live[len(live)-1] {
			continue
		}
		h.Release = h.Release.withMissingFrom(s.Release)
	}
	h.Release = h.Release.withMissingFrom(a.record.nonCommandRelease.selectPart(h.ListChanged()...))
}

// sealReleases sets s.Release and s.Inputs. It runs git only if a recorded release has an input.
func (c *Recorder) sealReleases(ctx context.Context, s *seal) {
	r := c.record
	if c.Fingerprint == nil {
		return
	}
	if ids := c.listChangedNonCommands(); ids != nil {
		s.Release = c.Fingerprint(ctx, ids...)
	}
	hasInputs := func(release *Release) bool { return release != nil && len(release.Inputs) > 0 }
	if hasInputs(s.Release) || slices.ContainsFunc(r.steps, func(st *step) bool { return hasInputs(st.Release) }) {
		s.Inputs = c.HashInputs(ctx)
	}
}

// listChangedNonCommands returns the ids for seal.Release: the resources other than commands that this run has changed, or that a
// killed run has changed.
func (c *Recorder) listChangedNonCommands() (ids []string) {
	r := c.record
	for n, s := range r.steps {
		isOfThisRun := c.hasBegun && n >= r.firstStepOfRun
		if !isCommand(s.ID) && !s.IsRemoval && (isOfThisRun || !r.nonCommandRelease.has(s.ID)) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
