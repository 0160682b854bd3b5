package watchdog

import (
	"context"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

var generous = Limits{Time: time.Minute, Memory: 1 << 40}

func TestRunReturnsTheResult(t *testing.T) {
	if got, err := Run(t.Context(), generous, func() int { return 7 }); got != 7 || err != nil {
		t.Errorf("got %d, %v", got, err)
	}
}

func TestRunGivesUp(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for want, tt := range map[string]struct {
		ctx    context.Context
		limits Limits
		bytes  int
	}{
		"it takes more than 1ms":  {t.Context(), Limits{time.Millisecond, generous.Memory}, 0},
		"it takes more than 8 MB": {t.Context(), Limits{generous.Time, 8 << 20}, 64 << 20},
		"context canceled":        {cancelled, generous, 0},
	} {
		t.Run(want, func(t *testing.T) {
			debug.FreeOSMemory()
			running := t.Context()
			_, err := Run(tt.ctx, tt.limits, func() []byte {
				held := make([]byte, tt.bytes)
				for running.Err() == nil {
					runtime.Gosched()
				}
				return held
			})
			if err == nil || err.Error() != want {
				t.Errorf("got %v", err)
			}
		})
	}
}

func explode() int { panic("boom") }

func TestAPanicReachesTheCallerWithItsStack(t *testing.T) {
	defer func() {
		if p, _ := recover().(Panic); p.String() != "boom" || !strings.Contains(string(p.Stack), "explode") {
			t.Errorf("got %v\n%s", p, p.Stack)
		}
	}()
	_, _ = Run(t.Context(), generous, explode)
}
