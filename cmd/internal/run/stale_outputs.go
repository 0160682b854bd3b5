package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/stale"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/providers/posix"
)

// This file applies the property `prune` of loops over files() to the outputs that package stale finds.

// unverifiedReason says why the files in stale.Command.Unverified stay.
const unverifiedReason = "prune skips files that are new or changed since the command last succeeded, " +
	"and symlinked directories"

// HideStaleOutputs hides the outputs that the run will remove from files() and from `inputs`, and returns the resulting
// manifest. It runs before the selection, so that a plan and its apply have the same resources. It takes no lock, so
// admitStaleOutputs finds the files again.
func (j *Request) HideStaleOutputs(ctx context.Context, l *scope.Project) *model.Manifest {
	if l.Refused == nil && !j.NoState {
		hidePruned(ctx, l, j.StateDir)
	}
	return l.Whole
}

// RetryWithoutStaleOutputs loads a manifest with unresolved references again, without the outputs that a run would
// remove. A later loop's item for such an output may `require` a command that no longer exists. Call it right after
// the load. stateDir is the value of --state-dir.
func RetryWithoutStaleOutputs(ctx context.Context, l *scope.Project, stateDir string) {
	if l.Refused != nil && l.Unresolved != nil {
		hidePruned(ctx, l, stateDir)
		adviseOnUnresolved(ctx, l, stateDir)
	}
}

// openStaleFinder returns a function that calls stale.Find with the stored state, which it reads once and without a
// lock.
func openStaleFinder(ctx context.Context, l *scope.Project, stateDir string) func(*model.Manifest) []stale.Command {
	store, err := l.LocateState(stateDir)
	memory := &inputs.Memory{Load: store.ReadInputs, Dir: l.InputFiles.Dir}
	return func(m *model.Manifest) []stale.Command {
		if err != nil || m.Identity == "" { // the run reports the error
			return nil
		}
		return stale.Find(ctx, m, memory, store.Dir)
	}
}

func hidePruned(ctx context.Context, l *scope.Project, stateDir string) {
	prunes := func(loop model.FileLoop) bool { return loop.Prune != nil && *loop.Prune }
	m := cmp.Or(l.Whole, l.Unresolved)
	if !slices.ContainsFunc(m.FileLoops, prunes) {
		return
	}
	find, hidden := openStaleFinder(ctx, l, stateDir), map[string]bool{}
	for ; m != nil; m = cmp.Or(l.Whole, l.Unresolved) {
		needsReload := false
		for _, path := range stale.ListPruned(find(m)) {
			isListed := slices.ContainsFunc(m.FileLoops, func(loop model.FileLoop) bool { return loop.Matches(path) })
			needsReload = needsReload || isListed && !hidden[path]
			hidden[path] = true
		}
		if !needsReload {
			break
		}
		l.ReloadWithout(ctx, hidden)
	}
	l.InputFiles.Hide(hidden)
}

// adviseOnUnresolved replaces the suggestion for each unresolved reference of an item that exists only because a
// stale output stays. settle forget cannot help, because the loop would still list the file.
func adviseOnUnresolved(ctx context.Context, l *scope.Project, stateDir string) {
	m := l.Unresolved
	if m == nil || !stale.HasLoops(m) {
		return
	}
	paths := stale.MapStaleSources(m, openStaleFinder(ctx, l, stateDir)(m))
	for i := range l.Report.Problems {
		if p := &l.Report.Problems[i]; paths[p.ID] != "" {
			name := strings.TrimPrefix(paths[p.ID], m.Dir+"/")
			p.Suggestion = "delete or move " + name + ": it is the output of a source that has left its loop"
		}
	}
}

// findStale returns the former items of the loops.
func (r *run) findStale(ctx context.Context) []stale.Command {
	if r.l.Whole.Identity == "" || r.NoState || !stale.HasLoops(r.l.Whole) {
		return nil
	}
	dir := r.l.Store.Dir
	if r.state.isUnlocked {
		dir = r.state.location.Dir
	}
	r.markStartedItems()
	return stale.Find(ctx, r.l.Whole, r.l.InputFiles, dir)
}

// markStartedItems records which loop items have started. The journal has this even after a kill, but deletes it when the
// item leaves the manifest.
func (r *run) markStartedItems() {
	for _, ids := range []map[string]string{r.state.Unfinished, r.state.LastStates} {
		for id := range ids {
			r.l.InputFiles.MarkStarted(id)
		}
	}
	for _, id := range r.state.removedCommands {
		r.l.InputFiles.MarkStarted(id)
	}
	for n := range r.results {
		if r.results[n].Began {
			r.l.InputFiles.MarkStarted(r.results[n].ID)
		}
	}
}

// admitStaleOutputs refuses a run that would read a stale output which it does not remove, unless the loop has `prune: false`.
func (r *run) admitStaleOutputs(ctx context.Context) *exit.Refusal {
	hasNoFiles := func(c stale.Command) bool { return len(c.Outputs)+len(c.Unverified) == 0 }
	r.stale = slices.DeleteFunc(r.findStale(ctx), hasNoFiles)
	if len(r.stale) == 0 {
		return nil
	}
	conflict := stale.NewReaders(r.l.Manifest).FindUndecided(r.stale)
	if conflict == nil {
		return nil
	}
	message := r.scope.Redact(fmt.Sprintf("%s: %s would read the output of a source that has left this loop: %s",
		conflict.Command.Loop.Pos, conflict.Reader, joinNames(shortenPaths(r.l.Whole.Dir, conflict.Paths))))
	advice := r.scope.Redact(adviseOnStale(conflict, r.l.Path))
	if r.Mode == mode.Plan {
		r.state.warnOfRefusal(r.l, message, advice)
		return nil
	}
	return exit.Refuse(exit.Invalid, "%s; %s", message, advice)
}

// adviseOnStale returns the ways to end the refusal.
func adviseOnStale(conflict *stale.Conflict, manifest string) string {
	if !conflict.IsUnverified {
		return "beside for_each, write prune: true to move such outputs to the backup, or prune: false to keep them; or delete them yourself"
	}
	command := "settle forget " + posix.Quote(conflict.Command.ID)
	if manifest != argfiles.DefaultManifest {
		command += " " + posix.Quote(manifest)
	}
	return unverifiedReason + "; delete what is stale, or keep all files of the item with: " + command
}

// pruneStaleOutputs moves the outputs to the backup, or names them in a plan. It begins with the last stage, because a kill
// must not leave an output whose source is gone without the `prune` that it inherits through that source.
func (r *run) pruneStaleOutputs(ctx context.Context) error {
	paths := stale.ListPruned(r.stale)
	if len(paths) == 0 || r.state.isUnlocked {
		return nil
	}
	names := joinNames(nameFiles(r.l.Whole.Dir, slices.Sorted(slices.Values(paths))))
	if r.Mode == mode.Plan {
		r.scope.Alert("would move to the backup, because the source has left its loop: "+names, "")
		return nil
	}
	if err := r.scope.AwaitBeforeHook(ctx); err != nil {
		return err
	}
	if err := files.BackUpAll(paths, r.backupDir()); err != nil {
		return err
	}
	for _, path := range slices.Backward(paths) {
		if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("prune %s: %w", path, model.WithoutPath(err))
		}
	}
	r.l.InputFiles.Hide(nil) // a command may write such a path again
	r.scope.Alert("moved to the backup, because the source has left its loop: "+names, "")
	return nil
}

// putBackStaleOutputs restores the pruned outputs if a new item of their loop has not succeeded, because its source may be the
// old source under a new name. The removal cannot simply wait, since a command with a wildcard would read the outputs. All
// loops get their outputs back, because a later stage inherits `prune` through the outputs of an earlier stage.
func (r *run) putBackStaleOutputs() {
	paths := stale.ListPruned(r.stale)
	if len(paths) == 0 || r.state.isUnlocked || r.Mode == mode.Plan {
		return
	}
	id := stale.FindUnbuilt(r.l.Whole, r.l.InputFiles, r.stale, r.results)
	if id == "" {
		return
	}
	taken, err := backup.PutBack(r.backupDir(), paths)
	if err != nil {
		r.scope.Alert("cannot put a pruned output back: "+err.Error(), "settle restore lists the backups")
		return
	}
	isTaken := map[string]bool{}
	for _, path := range taken {
		isTaken[path] = true
	}
	if paths = slices.DeleteFunc(paths, func(path string) bool { return isTaken[path] }); len(paths) > 0 {
		backup.Drop(r.backupDir(), paths)
		r.scope.Alert("put back until "+id+" has succeeded: "+joinNames(nameFiles(r.l.Whole.Dir, slices.Sorted(slices.Values(paths)))), "")
	}
}

// noteUndecidedOutputs names the stale files that stay without `prune: false`, in the run that drops the last
// states of their commands, unless a plan has warned of the refusal. It returns the ids of all former items.
func (r *run) noteUndecidedOutputs() (isStale map[string]bool) {
	isStale, isNew := map[string]bool{}, map[string]bool{}
	for _, id := range r.state.removedCommands {
		isNew[id] = true
	}
	var outputs, unverified []string
	for _, c := range r.stale {
		if isStale[c.ID] = true; !isNew[c.ID] || c.IsKept() {
			continue
		}
		if unverified = append(unverified, c.Unverified...); c.Prune == nil {
			outputs = append(outputs, c.Outputs...)
		}
	}
	note := func(paths []string, advice string) {
		if paths != nil && r.state.refusal == nil {
			paths = slices.Compact(slices.Sorted(slices.Values(paths))) // items may share a directory
			names := joinNames(nameFiles(r.l.Whole.Dir, paths))
			r.scope.Alert("left behind, because the source has left its loop: "+names, advice)
		}
	}
	note(outputs, "beside for_each, write prune: true to move such outputs to the backup, or prune: false to keep them")
	note(unverified, unverifiedReason)
	return isStale
}

// saveLoopItems writes new items to the state before any command starts, so that their outputs are known after a kill.
func (r *run) saveLoopItems() error {
	if r.Mode != mode.Apply || r.state.locked == nil || !stale.HasLoops(r.l.Whole) {
		return nil
	}
	r.recorded = r.l.Whole
	if stale.Record(r.l.Whole, r.l.InputFiles); !r.l.InputFiles.HasChanged() {
		return nil
	}
	return r.state.saveInputs(r.l, r.l.InputFiles.ListCommands())
}

// recordLoops stores the items that facts have added since saveLoopItems. It returns the former items that a later run has to
// decide about or to remove, and forgets the others, so that a new file at the same path stays.
func (r *run) recordLoops(ctx context.Context) (pending []string) {
	if r.state.locked == nil || !stale.HasLoops(r.l.Whole) {
		return nil
	}
	if r.recorded != r.l.Whole {
		stale.Record(r.l.Whole, r.l.InputFiles)
	}
	for _, c := range r.findStale(context.WithoutCancel(ctx)) { // an earlier step of a task may have deleted a source
		if len(c.ListUndecided()) > 0 || c.IsPruned() && len(c.Outputs) > 0 {
			pending = append(pending, c.ID)
		} else {
			r.l.InputFiles.ForgetLoopItem(c.ID)
		}
	}
	return pending
}
