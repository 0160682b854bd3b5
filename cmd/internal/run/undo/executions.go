package undo

import (
	"context"
	"path/filepath"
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

// noteReleases sets h.Release and h.Restored. Call it before the record has the end of this rollback.
func (a *attempt) noteReleases(h *Hold) {
	isRestoredKnown := true
	for _, s := range slices.Backward(a.record.listSteps()) {
		live := a.record.listLive(s.ID)
		if s.Release == nil || !h.HasChange(s.ID) || len(live) > 0 && s != live[len(live)-1] {
			continue
		}
		restored := a.findRestored(s.ID, live)
		h.Release, h.Restored = h.Release.withMissingFrom(s.Release), h.Restored.withMissingFrom(restored)
		isRestoredKnown = isRestoredKnown && restored != nil
	}
	if !isRestoredKnown {
		h.Restored = nil
	}
	// No health check guards a sticky hold. So it leaves the other resources out if the commands have deployed something new, or
	// an edit of an unrelated file would hide that the same code is checked out.
	isNewCode := h.Release != nil && !h.hasRestoredTheSame()
	if h.EndsByRelease() || h.Rule == model.HoldRelease && !isNewCode {
		h.Release = h.Release.withMissingFrom(a.record.selectObjects(h.ListChanged()))
	}
}

// selectObjects returns the part of r.objects that covers the resources ids and their dependencies, or nil.
func (r *Record) selectObjects(ids []string) *Release {
	if r.objects == nil {
		return nil
	}
	part := &Release{Resources: map[string]fingerprint{}, Inputs: r.objects.Inputs, HasSources: r.objects.HasSources}
	for queue := slices.Clone(ids); len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		f, isCovered := r.objects.Resources[id]
		if _, isAdded := part.Resources[id]; isCovered && !isAdded {
			part.Resources[id] = f
			queue = append(queue, f.Dependencies...)
		}
	}
	if len(part.Resources) == 0 {
		return nil
	}
	return part
}

// findRestored returns the release that is live after the rollback of the command id, or nil if its record has expired.
// live is the result of listLive.
func (a *attempt) findRestored(id string, live []*step) *Release {
	if len(live) > 1 {
		return live[len(live)-2].Release
	}
	store := Locate(a.opts.State)
	names, _ := store.list() // without the restored release, a revert needs --again
	for _, name := range names {
		if name >= filepath.Base(a.record.log.dir) {
			continue
		}
		if r, err := store.read(name); err == nil && r.HasDeployed(id) {
			earlier := r.listLive(id)
			return earlier[len(earlier)-1].Release
		}
	}
	return nil
}

// sealReleases sets s.Release and s.Inputs. It runs git only if a recorded release has an input.
func (c *Recorder) sealReleases(ctx context.Context, s *seal) {
	r := c.record
	if c.Fingerprint == nil {
		return
	}
	if ids := c.listUnsealedObjects(); ids != nil {
		s.Release = c.Fingerprint(ctx, ids...)
	}
	hasInputs := func(release *Release) bool { return release != nil && len(release.Inputs) > 0 }
	if hasInputs(s.Release) || slices.ContainsFunc(r.steps, func(st *step) bool { return hasInputs(st.Release) }) {
		s.Inputs = c.HashInputs(ctx)
	}
}

// listUnsealedObjects returns the ids for seal.Release: the resources other than commands that this run has changed, or that a
// killed run has changed.
func (c *Recorder) listUnsealedObjects() (ids []string) {
	r := c.record
	if r.rule != model.HoldRelease {
		return nil
	}
	for n, s := range r.steps {
		isOfThisRun := c.hasBegun && n >= r.firstStepOfRun
		if !isCommand(s.ID) && !s.IsRemoval && (isOfThisRun || !r.objects.has(s.ID)) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
