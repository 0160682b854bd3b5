package verdict

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
)

// Try runs a health check up to c.Tries times, and returns nil once it passes, or the last error.
func Try(ctx context.Context, c model.Check) error {
	a := Answer{Check: c}
	a.try(ctx)
	return a.Err
}

// try runs the check until it passes, at most a.Tries times.
func (a *Answer) try(ctx context.Context) {
	for try := 1; ; try++ {
		before := *a
		if a.ask(ctx); !a.IsAsked && try > 1 { // an interrupted attempt has no result
			*a = before
			return
		}
		if a.Err == nil || try >= a.Tries {
			return
		}
		if err := model.Sleep(ctx, a.TrySleep); err != nil {
			return
		}
	}
}

// wait reruns failed checks every second until they pass or their `patience` runs out.
func (j *Judge) wait(ctx context.Context, matters func(Answer) bool) {
	for round := 0; ; round++ {
		awaited := j.findAwaited(matters)
		if awaited == nil || j.isHurried || ctx.Err() != nil {
			return
		}
		if round == 0 && !j.isUndone {
			j.announce(awaited)
		}
		if err := model.Sleep(ctx, min(time.Second, awaited.Patience)); err != nil {
			return
		}
		before := slices.Clone(j.answers)
		if j.retryFailed(ctx); ctx.Err() != nil { // an interrupted attempt has no result
			j.answers = before
		}
	}
}

func (j *Judge) announce(a *Answer) {
	j.run.Progress.Inform("waiting up to " + a.Patience.String() + " for " + a.ID)
}

// findAwaited returns the failed check with the longest `patience` that may still pass in time, or nil.
func (j *Judge) findAwaited(matters func(Answer) bool) *Answer {
	patient := j.listAnswers(j.decidesRollback)
	if len(patient) == 0 { // other checks must not delay a rollback
		patient = j.listAnswers(func(a Answer) bool { return j.hasExplicitPatience(a) && matters(a) })
	}
	slices.SortStableFunc(patient, func(a, b Answer) int { return cmp.Compare(b.Patience, a.Patience) })
	for i := range patient {
		a := &patient[i]
		isHopeless := !j.isUndone && slices.ContainsFunc(patient, a.coversFailed)
		if time.Since(j.askedAt) < a.Patience && !isHopeless {
			return a
		}
	}
	return nil
}

func (j *Judge) listAnswers(isListed func(Answer) bool) []Answer {
	return slices.DeleteFunc(slices.Clone(j.answers), func(a Answer) bool { return !isListed(a) })
}

// decidesRollback reports whether a failure would trigger a rollback, or shows that the rollback did not help. Such a check is
// always retried for its `patience`.
func (j *Judge) decidesRollback(a Answer) bool {
	if !j.run.HasAutoUndo() || !a.Undoes || !j.IsRegression(a) {
		return false
	}
	return j.isUndone || j.opts.MayUndo(a.ListUndone())
}

// hasExplicitPatience reports whether a check with an explicit `patience` fails after a change. It is retried even if it did not
// pass before, since a first start or a fix also takes time.
func (j *Judge) hasExplicitPatience(a Answer) bool {
	if !j.hasActed || j.isUndone {
		return false
	}
	return a.HasPatience && a.Patience > 0 && a.Status() == model.CheckFailed
}

// coversFailed reports whether other is a permanently failed service that check a covers.
func (a *Answer) coversFailed(other Answer) bool {
	isFailedService := other.IsSign && other.Covers != nil && other.Patience == 0
	if a.IsSign || !isFailedService {
		return false
	}
	return a.ListUndone() == nil || slices.Contains(a.Covers, other.ID)
}

// retryFailed reruns the checks that regressed, or that fail and have an explicit `patience`.
func (j *Judge) retryFailed(ctx context.Context) {
	signs := sync.OnceValue(func() []Answer { return j.runBuiltinChecks(ctx) })
	for i := range j.answers {
		switch a := &j.answers[i]; {
		case !j.IsRegression(*a) && !j.hasExplicitPatience(*a):
		case !a.IsSign:
			j.await(a.ID, func() { a.ask(ctx) })
			j.runPreviousVersion(ctx, a)
		default:
			if at := slices.IndexFunc(signs(), func(s Answer) bool { return s.ID == a.ID }); at >= 0 {
				*a = signs()[at]
			}
		}
	}
}
