package verdict

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/settle-cm/settle/model"
)

// maxInstances is how many instances run their health checks at the same time.
const maxInstances = 4

// runDeclaredChecks runs the manifest's health checks, and returns their results in the manifest's order. A check gets its
// `tries` only if getsTries returns true.
//
// The manifest's own checks come first, and run alone. The checks of types with `parallel_checks` then run concurrently,
// where only a pass counts. The remaining checks run alone and in order, so a check that fails because of another check
// causes no rollback.
func (j *Judge) runDeclaredChecks(ctx context.Context, getsTries func(id string) bool) (answers []Answer) {
	for _, c := range j.run.FindWhole().Checks {
		answers = append(answers, Answer{Check: c})
	}
	firstOfInstances := slices.IndexFunc(answers, func(a Answer) bool { return a.Instance != "" })
	for i := range answers {
		if i == firstOfInstances {
			j.runConcurrently(ctx, answers[i:])
		}
		a := &answers[i]
		switch {
		case j.skips(a.Check) || a.Status() == model.CheckPassed:
		case getsTries(a.ID):
			j.await(a.ID, func() { a.try(ctx) })
		default:
			j.await(a.ID, func() { a.ask(ctx) })
		}
		j.runPreviousVersion(ctx, a)
	}
	return answers
}

// runConcurrently runs the checks of different instances at the same time, if their types allow it. Other checks may share
// a scratch file, and so pass wrongly. runConcurrently runs nothing if only one instance allows it.
func (j *Judge) runConcurrently(ctx context.Context, answers []Answer) {
	var instances []string
	queues := map[string][]*Answer{}
	for i := range answers {
		a := &answers[i]
		if !a.IsParallel || j.skips(a.Check) {
			continue
		}
		if queues[a.Instance] == nil {
			instances = append(instances, a.Instance)
		}
		queues[a.Instance] = append(queues[a.Instance], a)
	}
	if len(instances) < 2 {
		return
	}
	var running errgroup.Group
	running.SetLimit(maxInstances)
	for _, instance := range instances {
		running.Go(func() error {
			j.runUntilFailure(ctx, queues[instance])
			return nil
		})
	}
	_ = running.Wait() // a failure is in the check's Answer
}

// runUntilFailure runs each check of one instance once, without its `tries`. It stops at a failure, because the later checks
// must run after the failed check has run again. It also stops before a check that failed in the previous run: that check
// will probably fail again, and a second timeout would delay the fix.
func (j *Judge) runUntilFailure(ctx context.Context, queue []*Answer) {
	for _, a := range queue {
		if passed, isKnown := j.last[a.ID]; isKnown && !passed {
			return
		}
		j.await(a.ID, func() { a.ask(ctx) })
		if a.Status() != model.CheckPassed {
			return
		}
	}
}

// skips reports whether c is not run: while it depends on an unread fact, with --no-guards, or if the selection leaves it out.
func (j *Judge) skips(c model.Check) bool {
	return c.Spec == nil || j.run.SkipGuards || j.run.LeavesOut(&c)
}
