package verdict

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"
)

// try asks a check until it passes, at most as often as its tries allow.
func (a *Answer) try(ctx context.Context) {
	for try := 1; ; try++ {
		a.ask(ctx)
		if a.Err == nil || try >= a.Tries {
			return
		}
		if err := pause(ctx, a.TrySleep); err != nil {
			return
		}
	}
}

// wait asks again each second while an answer is worse and has patience left.
func (j *Judge) wait(ctx context.Context) {
	if !j.opts.Undoes {
		return
	}
	began := time.Now()
	for round := 0; ; round++ {
		awaited := j.findAwaited(time.Since(began))
		if awaited == nil {
			return
		}
		if round == 0 && !j.isUndone {
			j.opts.Inform(awaited.ID + " passed before this run, and fails now: asking again for " + awaited.Patience.String())
		}
		if err := pause(ctx, min(time.Second, awaited.Patience)); err != nil {
			return
		}
		j.askWorse(ctx)
	}
}

// findAwaited returns the most patient answer that may still pass in time, or nil.
func (j *Judge) findAwaited(waited time.Duration) *Answer {
	decisive := slices.DeleteFunc(slices.Clone(j.answers), func(a Answer) bool { return !j.isDecisive(a) })
	slices.SortStableFunc(decisive, func(a, b Answer) int { return cmp.Compare(b.Patience, a.Patience) })
	for i := range decisive {
		a := &decisive[i]
		isHopeless := !j.isUndone && slices.ContainsFunc(decisive, a.coversFailed)
		if waited < a.Patience && !isHopeless {
			return a
		}
	}
	return nil
}

// isDecisive reports whether an answer would cause an undo, or tells that the undo has not helped.
func (j *Judge) isDecisive(a Answer) bool {
	if !j.IsWorse(a) || !a.Undoes {
		return false
	}
	return j.isUndone || j.opts.MayUndo(a.Covers)
}

// coversFailed reports whether a check covers the service of another answer, and that has failed for good.
func (a *Answer) coversFailed(other Answer) bool {
	isFailedService := other.IsSign && other.Covers != nil && other.Patience == 0
	if a.IsSign || !isFailedService {
		return false
	}
	return a.Covers == nil || slices.Contains(a.Covers, other.ID)
}

func (j *Judge) askWorse(ctx context.Context) {
	signs := sync.OnceValue(func() []Answer { return j.readSigns(ctx) })
	for i := range j.answers {
		switch a := &j.answers[i]; {
		case !j.IsWorse(*a):
		case !a.IsSign:
			a.ask(ctx)
		default:
			if at := slices.IndexFunc(signs(), func(s Answer) bool { return s.ID == a.ID }); at >= 0 {
				*a = signs()[at]
			}
		}
	}
}

// pause returns an error when the context ends first.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
