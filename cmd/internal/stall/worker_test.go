package stall

import (
	"context"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/watchdog"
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

func TestWorkersEndWithTheContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	ctx, m := WithMonitor(ctx, time.Hour)
	Await(ctx, func() {})
	w := m.workers.idle[0]
	cancel()
	select {
	case <-w.work:
	case <-time.After(time.Minute):
		t.Fatal("the worker has not ended")
	}
	if !Await(ctx, func() {}) || len(m.workers.idle) != 0 {
		t.Error("a later call has failed, or has left a worker")
	}
}
