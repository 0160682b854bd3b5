package run

import (
	"context"
	"os"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
)

// preparePruning finds the objects that have left a manifest, and adds their removals to it
// when the run prunes.
func (m *memory) preparePruning(j *Request, l *Loaded) (err error) {
	whole := *l.Whole // l.Manifest may be the same one, and gets the steps
	l.Whole = &whole
	if j.Mode == "apply" {
		l.facts.PostponePurges(l.Manifest)
	}
	lazySum := sync.OnceValue(func() model.KeyedSum { return j.sum(false) })
	creations, waiting := l.facts.SplitCreations(l.Whole, m.Creations)
	m.waiting = waiting
	opts := prune.Options{
		Whole: l.Whole, Selected: l.Manifest, Types: addRecordedTypes(l.Source, l.types, creations), Creations: creations,
		Sum: func(text string) string { return lazySum()(text) }, Redact: l.Redactor.Redact, Real: files.Real,
		Exists: files.Exists, Now: j.began.UnixNano(), Warnings: l.Report.Warnings, Files: l.Files.Read, Levels: l.Files.Listed,
		Confirmed: j.Prune, First: j.PruneNow, Prune: j.Prune || l.Whole.Prune, Veto: j.findVeto(l), Path: manifestPath(l), Rival: findRival(m.Manifest, l), Adopt: j.Adopt,
	}
	opts.FailFast = j.FailFast || whole.FailFast
	prunes := opts.Prune
	opts.Prune = prunes && (j.Mode == "plan" || !l.facts.NeedsPass(l.Manifest)) // the last pass prunes
	if l.Report.State.Dir != "" {
		opts.Last = journal.Store{Dir: l.Report.State.Dir, Identity: whole.Identity}.ReadStanding()
	}
	if guest := l.options.Guest; guest != nil {
		opts.Origin = guest.Origin()
		opts.Real = func(path string) string { return guest.Settled(files.Real(path)) }
	}
	opts.Others = func() [][]byte { return j.listOtherClaims(l, opts.Sum) }
	if m.locked != nil {
		opts.Journal = m.locked
		if slices.ContainsFunc(whole.Resources, func(r model.Resource) bool { return len(r.Objects) > 0 }) {
			journal.Key(l.Report.State.Dir)(true) // for the digests; without it, objects are kept
		}
		if len(l.facts.Unread) == 0 { // else the list of the last run knows more
			err = m.locked.SaveObjects(prune.ListClaims(l.Whole, opts.Sum, opts.Redact))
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
	*l.Manifest = *m.pruning.Manifest
	return nil
}

// finishPruning reports what a run has left behind and where its backup is, and saves what the
// next pruning has to know.
func (m *memory) finishPruning(ctx context.Context, j *Request, l *Loaded, results []model.Result) (err error) {
	l.Report.LeftBehind, err = m.pruning.Finish(ctx, results, j.SkipGuards)
	l.Report.Warnings = append(l.Report.Warnings, m.pruning.Notes...)
	if m.locked == nil {
		return err
	}
	l.Report.Backup, _ = backup.Measure(journal.BackupDir(l.Report.State.Dir, l.Report.Run))
	if text := m.pruning.Standing(results); text != nil && err == nil {
		err = m.locked.SaveStanding(text)
	}
	return err
}

// findVeto returns why a run cannot tell which objects have left the manifest, or "".
func (j *Request) findVeto(l *Loaded) string {
	switch {
	case !j.Selection.SelectsAll():
		return "a run with --only, --tags or --skip-tags removes nothing"
	case j.ReplacesFact:
		return "a run that replaces a fact removes nothing"
	case l.facts.IsOnlyBlocked() && !j.PruneNow: // a leftover may hold the port of the failed resource
		return "a failed resource keeps " + l.facts.FindFailure().Name + " from being read; --prune-now removes without waiting"
	case l.facts.FindFailure() != nil && !l.facts.IsOnlyBlocked():
		return "a run that cannot read " + l.facts.FindFailure().Name + " removes nothing"
	case len(l.Whole.Resources) == 0 && !j.Prune:
		return "the manifest has no resources; --prune confirms that"
	}
	return ""
}

// findRival returns the other manifest file from which the state was last applied, or "".
func findRival(recorded string, l *Loaded) string {
	if _, err := os.Stat(recorded); err == nil && l.Whole.Path == "-" {
		return recorded
	}
	return journal.FindRival(recorded, manifestPath(l))
}

// listOtherClaims returns the claims of the other manifests of the state directory, and of those
// that this command is going to apply.
func (j *Request) listOtherClaims(l *Loaded, sum model.KeyedSum) [][]byte {
	lists := journal.Store{Dir: l.Report.State.Dir, Identity: l.Whole.Identity}.ReadOtherObjects()
	for _, other := range j.loaded {
		if other != l && other.Whole != nil {
			lists = append(lists, prune.ListClaims(other.Whole, sum, other.Redactor.Redact))
		}
	}
	return lists
}
