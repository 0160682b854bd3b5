package signals

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/settle-cm/settle/providers/proc"
)

// watch is one call of Handler.Watch.
type watch struct {
	ctx       context.Context
	cancel    context.CancelCauseFunc
	grace     time.Duration
	hasSignal atomic.Bool // the next signal counts as the second
}

// ownCopyTime limits the wait for settle's own copy of a signal that its process group has received.
const ownCopyTime = 5 * time.Second

// Keys leaves Ctrl-C and Ctrl-\ to a command that has the terminal. The terminal sends their signals to settle too, but a
// REPL has to survive them. A signal that is sent to settle alone has its usual effect.
type Keys struct {
	handler   *Handler
	watch     *watch
	findKey   func() syscall.Signal // see proc.WatchKeys
	delivered chan struct{}         // closed when settle has handled its own copy of a key's signal
	deliver   func()
	takeBack  func() syscall.Signal // calls release once
}

// LendKeys starts to leave the keys to a command. It needs an active Watch, and TakeBack has to follow.
func (h *Handler) LendKeys() *Keys {
	k := &Keys{handler: h, watch: h.current.Load(), delivered: make(chan struct{})}
	k.deliver = sync.OnceFunc(func() { close(k.delivered) })
	k.takeBack = sync.OnceValue(k.release)
	claims.Lock()
	defer claims.Unlock()
	k.findKey, claims.keys = proc.WatchKeys(), k
	return k
}

// catch reports whether a signal comes from a key, and so is handled. k may be nil.
func (k *Keys) catch(by os.Signal) bool {
	isOfKey := by == syscall.SIGINT || by == syscall.SIGQUIT
	if k == nil || !isOfKey || k.findKey() == 0 {
		return false
	}
	if k.watch.hasSignal.Load() { // the run is interrupted already
		proc.KillAll()
		k.handler.StopWaiting()
	}
	k.deliver()
	return true
}

// TakeBack makes settle handle Ctrl-C and Ctrl-\ again, and returns the signal of the first key that was pressed, or 0.
// Later calls only return the same signal.
func (k *Keys) TakeBack() syscall.Signal { return k.takeBack() }

func (k *Keys) release() syscall.Signal {
	key := k.findKey()
	if key != 0 {
		select {
		case <-k.delivered: // otherwise it would count as a second signal, and kill a closer
		case <-time.After(ownCopyTime):
		}
	}
	claims.Lock()
	defer claims.Unlock()
	claims.keys = nil
	return key
}

// Interrupt cancels the context of Watch as a first signal does, but announces nothing, because the command has ended.
func (k *Keys) Interrupt(by *proc.Signalled) {
	if w := k.watch; w.hasSignal.CompareAndSwap(false, true) {
		w.cancel(by)
		time.AfterFunc(w.grace+afterGrace, k.handler.StopWaiting)
	}
}

// FollowsCtrlC reports whether an INT has interrupted the run.
func (k *Keys) FollowsCtrlC() bool {
	by, ok := errors.AsType[*proc.Signalled](context.Cause(k.watch.ctx))
	return ok && by.Signal == syscall.SIGINT
}
