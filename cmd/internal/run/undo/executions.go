package undo

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// If a run continues an unverified record, the record can have several executions of one command. Its `undo` command is then
// taken to roll back one execution at a time, the newest first.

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
		h.Release, h.Restored = h.Release.fill(s.Release), h.Restored.fill(restored)
		isRestoredKnown = isRestoredKnown && restored != nil
	}
	if !isRestoredKnown {
		h.Restored = nil
	}
	if h.EndsByRelease() && a.opts.Fingerprint != nil {
		others := slices.DeleteFunc(h.ListChanged(), func(id string) bool { return isCommand(id) && h.Release != nil && h.Uses(id) })
		h.Release = h.Release.fill(a.opts.Fingerprint(others...))
	}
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

// hashReleasedInputs returns seal.Inputs. It runs git only if a recorded release has a tracked input.
func (c *Recorder) hashReleasedInputs(ctx context.Context) TrackedInputs {
	if c.HashInputs == nil || !slices.ContainsFunc(c.record.steps, func(s *step) bool { return s.Release != nil && len(s.Release.Inputs) > 0 }) {
		return nil
	}
	return c.HashInputs(ctx)
}
