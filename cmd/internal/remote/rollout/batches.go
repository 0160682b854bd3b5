package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// Batches say in which order the hosts run, how many at a time, and what stops the run.
type Batches struct {
	Stages             map[string]int       // by the id of a host; Run.Hosts is sorted by them
	Sizes              []project.BatchSize  // within a stage; without any, a stage is one batch
	MaxFailures        project.FailureLimit // in a batch
	StopsAtUnreachable bool
}

// each takes some hosts through a step, stage by stage. The other hosts have their outcomes
// already, from a plan. They take no place in a batch, but count for their stage.
func (r *Run) each(ctx context.Context, some []int, b Batches, do step) {
	r.Show.Begin(len(some))
	defer r.Show.End()
	r.stopped.Store(nil)
	r.stopsAtUnreachable = b.StopsAtUnreachable
	for n := 0; n < len(r.Hosts); {
		var due, ended []int
		for stage := b.Stages[r.Hosts[n].ID]; n < len(r.Hosts) && b.Stages[r.Hosts[n].ID] == stage; n++ {
			if _, isDue := slices.BinarySearch(some, n); isDue {
				due = append(due, n)
			} else {
				ended = append(ended, n)
				r.stopAfter(n)
			}
		}
		r.runStage(ctx, due, len(due)+len(ended), b, do)
		r.countFailures(ended, b.MaxFailures.Of(len(due)+len(ended)))
	}
}

// runStage runs the batches of one stage. A batch that has changed no host was no canary, so its size is used again.
func (r *Run) runStage(ctx context.Context, due []int, total int, b Batches, do step) {
	for sizes := b.Sizes; len(due) > 0; {
		size, most := len(due), atOnce
		if len(sizes) > 0 {
			size = min(sizes[0].Of(total), len(due))
			most = size
		}
		batch := due[:size]
		due = due[size:]
		r.together(ctx, batch, most, do)
		r.countFailures(batch, b.MaxFailures.Of(size))
		if len(sizes) > 1 && slices.ContainsFunc(batch, r.wasTried) {
			sizes = sizes[1:]
		}
	}
}

// wasTried reports whether a host has tested the run: it has changed, or has nothing that could change.
func (r *Run) wasTried(n int) bool {
	o := &r.Outcomes[n]
	isChange := func(c model.ResourceReport) bool { return c.Status == model.Changed && c.Type != runinfo.HookType }
	return slices.ContainsFunc(o.Resources, isChange) || mode.Parse(o.Mode) != mode.Apply && o.Error == ""
}

func (r *Run) countFailures(batch []int, allowed int) {
	failed := slices.DeleteFunc(slices.Clone(batch), func(n int) bool {
		staysDrained := r.drains[n].stays && r.drains[n].earlier == nil // else a rollout might drain all hosts
		return !hasFailed(&r.Outcomes[n]) && !staysDrained
	})
	if len(failed) > allowed {
		r.stop(fmt.Errorf("%s of an earlier batch failed", model.CountNoun(len(failed), "host")))
	}
}

// stopAfter keeps all further hosts from starting, if the outcome of a host calls for that.
func (r *Run) stopAfter(n int) {
	switch o := &r.Outcomes[n]; {
	case o.IsUndone():
		r.stop(errors.New("the run was undone on " + o.Host))
	case o.Connection == runinfo.Unreachable && r.stopsAtUnreachable:
		r.stop(errors.New(o.Host + " is unreachable"))
	}
}

func (r *Run) stop(why error) { r.stopped.CompareAndSwap(nil, &why) }
