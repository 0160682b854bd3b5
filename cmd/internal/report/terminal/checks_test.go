package terminal

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheProgressNamesTheCheckThatAResourceWaitsFor(t *testing.T) {
	p := NewProgress(NewConsole(&bytes.Buffer{}, Options{Color: "never"}))
	p.Begin(2)
	p.End() // from here on the test is the clock
	p.Started(0, "file#site")
	describe := func() string {
		later := time.Now().Add(time.Minute)
		return strings.Join(append(p.statusLines(later, 80, 24), p.silentLines(later)...), "\n")
	}
	done := p.Await("check:site")
	if got := describe(); strings.Count(got, "check:site") != 2 || strings.Contains(got, "file#site") {
		t.Errorf("while the check runs:\n%s", got)
	}
	done()
	if got := describe(); strings.Count(got, "file#site") != 2 || strings.Contains(got, "check:site") {
		t.Errorf("after the check:\n%s", got)
	}
}

func TestOverlappingChecksAreSubtractedOnceFromAResourcesTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewProgress(NewConsole(&bytes.Buffer{}, Options{Color: "never"}))
		p.Begin(2)
		p.End()
		p.Started(0, "file#site")
		first, second := p.Await("check:first"), p.Await("check:second")
		time.Sleep(time.Minute) // advances the fake clock
		first()
		second()
		if got := time.Since(p.running[0].since); got != 0 {
			t.Errorf("the resource has run for %v, want 0s", got)
		}
	})
}
