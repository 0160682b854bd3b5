package stall

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/watchdog"
	"github.com/settle-cm/settle/testdata/tier"
)

func TestWorkersAreReused(t *testing.T) {
	ctx, m := WithMonitor(t.Context(), time.Hour)
	func() {
		defer func() {
			if bug, _ := recover().(watchdog.Panic); bug.Value != "bug" {
				t.Errorf("recovered %v", bug.Value)
			}
		}()
		Await(ctx, func() { panic("bug") })
	}()
	calls := 0
	for range 5 {
		Await(ctx, func() { Await(ctx, func() { calls++ }) }) // a busy worker delays no other call
	}
	if calls != 5 || len(m.workers.idle) != 2 {
		t.Errorf("%d calls by %d workers", calls, len(m.workers.idle))
	}
}

func TestAWorkerOutlastsAbandonedWork(t *testing.T) {
	tier.RequireLong(t, "Await waits for seconds before it gives up")
	for _, how := range []string{"cancelled", "hurried", "cancelled before"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			ctx, m := WithMonitor(t.Context(), 0)
			child, cancel := context.WithCancel(ctx)
			defer cancel()
			if how == "cancelled before" {
				cancel()
				Await(child, runtime.Gosched)
			}
			unblock := make(chan struct{})
			if Await(child, func() {
				if how == "hurried" {
					m.Hurry(t.Context().Done(), func() {})
				} else {
					cancel()
				}
				<-unblock
			}) {
				t.Fatal("blocked work has returned")
			}
			for _, work := range []func(){func() { unblock <- struct{}{} }, runtime.Gosched, runtime.Gosched} {
				if !Await(ctx, work) {
					t.Error("later work was abandoned")
				}
			}
		})
	}
}

func TestWorkersEndWithTheContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	ctx, m := WithMonitor(ctx, time.Hour)
	Await(ctx, func() {})
	w := m.workers.idle[0]
	cancel()
	select {
	case <-w.quit:
	case <-time.After(time.Minute):
		t.Fatal("the worker has not ended")
	}
	if !Await(ctx, func() {}) || len(m.workers.idle) != 0 {
		t.Error("a later call has failed, or has left a worker")
	}
}
