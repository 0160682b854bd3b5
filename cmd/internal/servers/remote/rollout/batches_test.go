package rollout

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/model"
)

// endAs returns the result of a host that ends as a word says.
func endAs(word string) (client.Result, error) {
	report := newReport("apply", exit.OK)
	switch word {
	case "changed":
		report = newReport("apply", exit.OK, newResource("file#a", model.Changed))
	case "hooked":
		report = newReport("apply", exit.OK, newResource("hosts#after", model.Changed))
	case "planned":
		report.Mode = "plan"
	case "failed":
		report.ExitCode = exit.Failed
	case "paused":
		report.ExitCode = exit.Later
	case "undone":
		report.ExitCode = exit.Failed
		report.Undo = &model.UndoReport{Worse: []string{"check:web"}}
	case "unreachable":
		return client.Result{}, &client.Error{Stage: client.Unreachable}
	case "lost":
		return client.Result{}, &client.Error{Stage: client.Broken}
	}
	return client.Result{Report: report}, nil
}

// newRollout returns a run with a host for each word, and how each ends. A bar ends a group of the order.
func newRollout(t *testing.T, words, batch, maxFailures string) (r *Run, b Batches, ends []string) {
	t.Helper()
	b.Stages = map[string]int{}
	var names []string
	for stage, group := range strings.Split(words, "|") {
		for word := range strings.FieldsSeq(group) {
			name := fmt.Sprint("web", len(names)+1)
			b.Stages[name] = stage
			names = append(names, name)
			ends = append(ends, word)
		}
	}
	err := b.MaxFailures.UnmarshalText([]byte(cmp.Or(maxFailures, "0")))
	if err == nil && batch != "" {
		b.Sizes, err = project.ParseBatch(batch)
	}
	if err != nil {
		t.Fatal(err)
	}
	return newRun(t, names...), b, ends
}

func TestWhichHostsStart(t *testing.T) {
	const oneFailed = "1 host of an earlier batch failed"
	for _, c := range []struct {
		name, hosts        string
		batch, maxFailures string
		unreachable        string
		started            int
		why                string // the others do not start
	}{
		{name: "by default a group is one batch", hosts: "failed changed changed", started: 3},
		{name: "a group is finished before the next begins", hosts: "failed changed | changed", started: 2, why: oneFailed},
		{name: "a bad change fails on the canary", hosts: "failed changed changed", batch: "1,50%", started: 1, why: oneFailed},
		{name: "50% is half of the group", hosts: "changed failed changed changed", batch: "1,50%", started: 3, why: oneFailed},
		{name: "the last size repeats", hosts: "changed changed changed failed changed changed", batch: "1,2", started: 5, why: oneFailed},
		{name: "each group has its canary", hosts: "changed changed | failed changed", batch: "1,2", started: 3, why: oneFailed},
		{name: "a batch without a change has tested nothing", hosts: "stable failed changed", batch: "1,2", started: 2, why: oneFailed},
		{name: "an owed after is no change", hosts: "hooked failed changed", batch: "1,2", started: 2, why: oneFailed},
		{name: "a plan has nothing that could change", hosts: "planned failed planned planned", batch: "1,2", started: 3, why: oneFailed},
		{name: "max_failures holds for each batch", hosts: "failed changed failed changed changed", batch: "2", maxFailures: "1", started: 5},
		{name: "25% allows one failure among four hosts", hosts: "failed changed changed changed changed", batch: "4", maxFailures: "25%", started: 5},
		{name: "25% allows no failure among three", hosts: "failed changed changed changed", batch: "3", maxFailures: "25%", started: 3, why: oneFailed},
		{name: "a lost connection counts as a failure", hosts: "lost changed", batch: "1", started: 1, why: oneFailed},
		{name: "if a host undoes its run, the rollout always stops", hosts: "undone changed", batch: "1", maxFailures: "1", started: 1, why: "the run was undone on web1"},
		{name: "settle skips a host that is paused or busy", hosts: "paused changed", batch: "1", started: 2},
		{name: "an unreachable host counts as failed", hosts: "unreachable changed", batch: "1", started: 1, why: "1 host of an earlier batch failed or did not answer; to continue past an unreachable host, use --unreachable skip"},
		{name: "max_failures covers an unreachable host", hosts: "unreachable changed", batch: "1", maxFailures: "1", started: 2},
		{name: "without a batch, an unreachable host stops nothing", hosts: "unreachable changed", started: 2},
		{name: "unreachable: skip goes on", hosts: "unreachable changed", batch: "1", unreachable: "skip", started: 2},
		{name: "unreachable: stop ignores max_failures", hosts: "unreachable changed", batch: "1", maxFailures: "1", unreachable: "stop", started: 1, why: "web1 is unreachable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, b, ends := newRollout(t, c.hosts, c.batch, c.maxFailures)
			b.Unreachable = c.unreachable
			r.startAll(t.Context(), b, func(_ context.Context, n int) (client.Result, error) { return endAs(ends[n]) })
			for n, o := range r.Outcomes {
				why, isLeft := strings.CutPrefix(o.Error, "not started: ")
				if isLeft != (n >= c.started) || isLeft && why != c.why {
					t.Errorf("%s: got %q, want %d hosts started and then %q", o.Host, o.Error, c.started, c.why)
				}
			}
		})
	}
}

func TestAHostThatWasUnreachableInThePlanKeepsItsPlace(t *testing.T) {
	for _, c := range []struct{ batch, maxFailures, unreachable, started string }{
		{batch: "1", started: "[0]"},
		{batch: "2", started: "[0]"},
		{batch: "1", maxFailures: "1", started: "[0 2]"},
		{batch: "1", unreachable: "skip", started: "[0 2]"},
		{batch: "1", unreachable: "stop", started: "[]"},
	} {
		r, b, ends := newRollout(t, "changed unreachable changed", c.batch, c.maxFailures)
		b.Unreachable = c.unreachable
		r.Outcomes = []runinfo.HostRun{{}, {Connection: runinfo.Unreachable, ExitCode: exit.Later}, {}}
		var started []int
		r.each(t.Context(), []int{0, 2}, b, func(_ context.Context, n int) (client.Result, error) {
			started = append(started, n)
			return endAs(ends[n])
		})
		if got := fmt.Sprint(started); got != c.started {
			t.Errorf("%+v: the hosts %s have started", c, got)
		}
	}
}

// With --confirm, a host whose plan has failed or shows no change does not wait for the apply.
func TestHostsThatEndedWithTheirPlan(t *testing.T) {
	for _, c := range []struct {
		name, hosts string
		starts      bool
	}{
		{"a converged host stops nothing", "stable | changed", true},
		{"a failed plan counts for its group", "failed | changed", false},
		{"a failed plan takes no place in a batch", "failed changed", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, b, ends := newRollout(t, c.hosts, "1", "")
			plan, _ := endAs(ends[0])
			r.Outcomes = []runinfo.HostRun{{Report: plan.Report}, {}}
			var started []int
			r.each(t.Context(), []int{1}, b, func(_ context.Context, n int) (client.Result, error) {
				started = append(started, n)
				return endAs(ends[n])
			})
			if got := fmt.Sprint(started); got != map[bool]string{true: "[1]", false: "[]"}[c.starts] {
				t.Errorf("the hosts %s have started", got)
			}
		})
	}
}

func TestADeferredHostThatStaysOutOfServiceCountsAsFailed(t *testing.T) {
	r, b, ends := newRollout(t, "paused changed", "1", "")
	r.startAll(t.Context(), b, func(_ context.Context, n int) (client.Result, error) {
		r.drains[n].isBegun = true
		return endAs(ends[n])
	})
	if got := r.Outcomes[1].Error; got != "not started: 1 host of an earlier batch failed" {
		t.Errorf("got %q", got)
	}
}
