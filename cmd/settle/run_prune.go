package main

import (
	"context"
	"os"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/cli/restore"
	"github.com/settle-cm/settle/cmd/internal/remote/server"
	"github.com/settle-cm/settle/cmd/internal/run/known"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
)

// preparePruning finds the objects that have left a manifest, and adds their removals to it
// when the run prunes.
func (m *memory) preparePruning(j *job, l *loadedManifest, guest *server.Guest) (err error) {
	whole := *l.whole // l.manifest may be the same one, and gets the steps
	l.whole = &whole
	if j.mode == "apply" {
		l.facts.PostponePurges(l.manifest)
	}
	lazySum := sync.OnceValue(func() model.KeyedSum { return j.sum(false) })
	creations, waiting := l.facts.SplitCreations(l.whole, m.Creations)
	m.waiting = waiting
	opts := prune.Options{
		Whole: l.whole, Selected: l.manifest, Types: known.AddRecorded(l.src, l.types, creations), Creations: creations,
		Sum: func(text string) string { return lazySum()(text) }, Redact: l.redactor.Redact, Real: files.Real,
		Exists: files.Exists, Now: j.began.UnixNano(), Warnings: l.report.Warnings, Files: l.files.Read, Levels: l.files.Listed,
		Confirmed: j.Prune, First: j.PruneNow, Prune: j.Prune || l.whole.Prune, Veto: j.findVeto(l), Path: manifestPath(l), Rival: findRival(m.Manifest, l), Adopt: j.adopt,
	}
	opts.FailFast = j.FailFast || whole.FailFast
	prunes := opts.Prune
	opts.Prune = prunes && (j.mode == "plan" || !l.facts.NeedsPass(l.manifest)) // the last pass prunes
	if l.report.State.Dir != "" {
		opts.Last = journal.Store{Dir: l.report.State.Dir, Identity: whole.Identity}.ReadStanding()
	}
	if guest != nil {
		opts.Origin = guest.Site.Origin
		opts.Real = func(path string) string { return guest.Settled(files.Real(path)) }
	}
	opts.Others = func() [][]byte { return j.listOtherClaims(l, opts.Sum) }
	if m.locked != nil {
		opts.Journal = m.locked
		if slices.ContainsFunc(whole.Resources, func(r model.Resource) bool { return len(r.Objects) > 0 }) {
			journal.Key(l.report.State.Dir)(true) // for the digests; without it, objects are kept
		}
		if len(l.facts.Unread) == 0 { // else the list of the last run knows more
			err = m.locked.SaveObjects(prune.ListClaims(l.whole, opts.Sum, opts.Redact))
		}
		if err != nil {
			return err
		}
	}
	if m.pruning, err = prune.New(opts); err != nil {
		return err
	}
	if prunes && !opts.Prune {
		l.facts.AfterPruning = m.pruning.ListFormerSubscribers()
	}
	*l.manifest = *m.pruning.Manifest
	return nil
}

// finishPruning reports what a run has left behind and where its backup is, and saves what the
// next pruning has to know.
func (m *memory) finishPruning(ctx context.Context, j *job, l *loadedManifest, results []model.Result) (err error) {
	l.report.LeftBehind, err = m.pruning.Finish(ctx, results, j.skipGuards)
	l.report.Warnings = append(l.report.Warnings, m.pruning.Notes...)
	if m.locked == nil {
		return err
	}
	l.report.Backup, _ = restore.Measure(journal.BackupDir(l.report.State.Dir, l.report.Run))
	if text := m.pruning.Standing(results); text != nil && err == nil {
		err = m.locked.SaveStanding(text)
	}
	return err
}

// findVeto returns why a run cannot tell which objects have left the manifest, or "".
func (j *job) findVeto(l *loadedManifest) string {
	switch {
	case !j.selection().SelectsAll():
		return "a run with --only, --tags or --skip-tags removes nothing"
	case len(j.Fact)+len(j.FactsFile) > 0:
		return "a run that replaces a fact removes nothing"
	case l.facts.IsOnlyBlocked() && !j.PruneNow: // a leftover may hold the port of the failed resource
		return "a failed resource keeps " + l.facts.FindFailure().Name + " from being read; --prune-now removes without waiting"
	case l.facts.FindFailure() != nil && !l.facts.IsOnlyBlocked():
		return "a run that cannot read " + l.facts.FindFailure().Name + " removes nothing"
	case len(l.whole.Resources) == 0 && !j.Prune:
		return "the manifest has no resources; --prune confirms that"
	}
	return ""
}

// findRival returns the other manifest file from which the state was last applied, or "".
func findRival(recorded string, l *loadedManifest) string {
	if _, err := os.Stat(recorded); err == nil && l.whole.Path == "-" {
		return recorded
	}
	return journal.FindRival(recorded, manifestPath(l))
}

// listOtherClaims returns the claims of the other manifests of the state directory, and of those
// that this command is going to apply.
func (j *job) listOtherClaims(l *loadedManifest, sum model.KeyedSum) [][]byte {
	lists := journal.Store{Dir: l.report.State.Dir, Identity: l.whole.Identity}.ReadOtherObjects()
	for _, other := range j.loaded {
		if other != l && other.whole != nil {
			lists = append(lists, prune.ListClaims(other.whole, sum, other.redactor.Redact))
		}
	}
	return lists
}
