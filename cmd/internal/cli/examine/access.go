package examine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources"
)

// accessInterval is how long a passed login test is cached. The test takes seconds.
const accessInterval = time.Hour

// accessTest repeats the login test for the `access` section that the last apply accepted.
type accessTest struct {
	memory tested.Memory
	now    time.Time
	passed time.Time // when it last passed; zero if it must run again
}

// newAccessTest returns a login test that reuses the pass at time passed, if that is recent and later than changed, the
// last change by an apply.
func newAccessTest(store journal.Store, passed, changed, now time.Time) *accessTest {
	t := &accessTest{memory: tested.DecodeMemory(store.ReadAccess()), now: now}
	if age := now.Sub(passed); age >= 0 && age < accessInterval && passed.After(changed) {
		t.passed = passed
	}
	return t
}

func (t *accessTest) count() int {
	if t.memory.List == nil {
		return 0
	}
	return 1
}

// ask runs the login test unless a pass is cached, and returns the failures by check id. An unknown result is not a
// failure.
func (t *accessTest) ask(ctx context.Context, w resources.World) map[string]error {
	if t.memory.List == nil || !t.passed.IsZero() {
		return nil
	}
	found := make(chan map[string]error, 1)
	err := runWithTimeout(ctx, func(ctx context.Context) error {
		found <- t.test(ctx, w)
		return ctx.Err()
	})
	if err != nil {
		return map[string]error{model.CheckAccess: err}
	}
	failures := <-found
	if len(failures) == 0 {
		t.passed = t.now
	}
	return failures
}

func (t *accessTest) test(ctx context.Context, w resources.World) map[string]error {
	list := *t.memory.List
	list.Login = false // an hourly real login would flood the logs and hide real ones
	machine := lockout.NewMachine(w)
	rows := machine.TestAccess(ctx, &list)
	return judgeAccess(rows, machine.FindViolations(ctx, &list, t.memory))
}

// judgeAccess converts login test results to errors by check id. Each error gives only the first reason.
func judgeAccess(rows model.AccessRows, violations model.Openings) map[string]error {
	reasons := map[string][]string{}
	for _, row := range rows {
		if row.Result == model.AccessNo && rows.ShutsOut(row.Admin) {
			reasons[model.CheckAccess] = append(reasons[model.CheckAccess], row.Admin+" is locked out from "+row.From+": "+row.Reason)
		}
	}
	for _, v := range violations.Filter(model.Opening.IsOpen) {
		id := model.CheckOthers
		if v.From != "" {
			id = model.CheckOnlyFrom
		}
		reasons[id] = append(reasons[id], v.Reason)
	}
	failures := map[string]error{}
	for id := range reasons {
		failures[id] = errors.New(reasons[id][0])
		if more := len(reasons[id]) - 1; more > 0 {
			failures[id] = fmt.Errorf("%s; settle access shows %d more", reasons[id][0], more)
		}
	}
	return failures
}
