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

// Batches configures the order of hosts, how many run at a time, and when the rollout stops.
type Batches struct {
	Stages      map[string]int       // stage number by host id; Run.Hosts is sorted by it
	Sizes       []project.BatchSize  // batch sizes within a stage; if empty, a stage is one batch
	MaxFailures project.FailureLimit // per batch
	Unreachable string               // skip, stop, or "" if such a host counts as failed
}

// each calls do for the host indexes in some, stage by stage. The other hosts already have an outcome from planning. They
// count toward their stage's size and failures, and are in no batch unless they count as failed for being unreachable.
// Such a host keeps its place, so that it stops the batches after its own. Hosts without changes take no place, so the
// batches can differ from those of a rollout without a plan.
func (r *Run) each(ctx context.Context, some []int, b Batches, do step) {
	r.Show.Begin(len(some))
	defer r.Show.End()
	r.stopped.Store(nil)
	r.unreachable = b.Unreachable
	for n := 0; n < len(r.Hosts); {
		var due, ended []int
		for stage := b.Stages[r.Hosts[n].ID]; n < len(r.Hosts) && b.Stages[r.Hosts[n].ID] == stage; n++ {
			_, isDue := slices.BinarySearch(some, n)
			if !isDue {
				r.stopAfter(n)
			}
			if isDue || r.isDown(n) {
				due = append(due, n)
			} else {
				ended = append(ended, n)
			}
		}
		r.runStage(ctx, due, len(due)+len(ended), b, do)
		r.countFailures(ended, b.MaxFailures.Of(len(due)+len(ended)))
	}
}

// runStage runs the batches of one stage. If a batch changes no host, it did not work as a canary, so the next batch has
// the same size.
func (r *Run) runStage(ctx context.Context, due []int, total int, b Batches, do step) {
	for sizes := b.Sizes; len(due) > 0; {
		size, most := len(due), atOnce
		if len(sizes) > 0 {
			size = min(sizes[0].Of(total), len(due))
			most = size
		}
		batch := due[:size]
		due = due[size:]
		r.together(ctx, slices.DeleteFunc(slices.Clone(batch), r.isDown), most, do)
		r.countFailures(batch, b.MaxFailures.Of(size))
		if len(sizes) > 1 && slices.ContainsFunc(batch, r.wasTried) {
			sizes = sizes[1:]
		}
	}
}

// StopsBeforeFirst reports whether Confirm would start no host, because of `unreachable: stop` and a host that was unreachable
// in the plan.
func (r *Run) StopsBeforeFirst(b Batches) bool {
	waiting := r.Waiting()
	down := slices.IndexFunc(r.Outcomes, func(o runinfo.HostRun) bool { return o.Connection == runinfo.Unreachable })
	return b.Unreachable == "stop" && down >= 0 && len(waiting) > 0 && b.Stages[r.Hosts[down].ID] <= b.Stages[r.Hosts[waiting[0]].ID]
}

// isDown reports whether host n was unreachable, and counts as failed for that.
func (r *Run) isDown(n int) bool {
	return r.Outcomes[n].Connection == runinfo.Unreachable && r.unreachable != "skip"
}

// wasTried reports whether host n served as a canary: it was changed, or it completed a command other than apply.
func (r *Run) wasTried(n int) bool {
	o := &r.Outcomes[n]
	isChange := func(c model.ResourceReport) bool { return c.Status == model.Changed && c.Type != runinfo.HookType }
	return slices.ContainsFunc(o.Resources, isChange) || mode.Parse(o.Mode) != mode.Apply && o.Error == ""
}

func (r *Run) countFailures(batch []int, allowed int) {
	failed := slices.DeleteFunc(slices.Clone(batch), func(n int) bool {
		staysDrained := r.drains[n].stays && r.drains[n].earlier == nil // counts as failed, or the rollout could drain every host
		return !hasFailed(&r.Outcomes[n]) && !staysDrained && !r.isDown(n)
	})
	switch count := model.CountNoun(len(failed), "host"); {
	case len(failed) <= allowed:
	case slices.ContainsFunc(failed, r.isDown):
		r.stop(fmt.Errorf("%s of an earlier batch failed or did not answer; to continue past an unreachable host, use --unreachable skip", count))
	default:
		r.stop(fmt.Errorf("%s of an earlier batch failed", count))
	}
}

// stopAfter stops the rollout if host n was rolled back, or is unreachable with `unreachable: stop`.
func (r *Run) stopAfter(n int) {
	switch o := &r.Outcomes[n]; {
	case o.IsUndone():
		r.stop(errors.New("the run was undone on " + o.Host))
	case o.Connection == runinfo.Unreachable && r.unreachable == "stop":
		r.stop(errors.New(o.Host + " is unreachable"))
	}
}

func (r *Run) stop(why error) { r.stopped.CompareAndSwap(nil, &why) }
