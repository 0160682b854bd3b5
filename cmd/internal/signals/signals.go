// Package signals ends a command at a signal or at its time limit. The first signal cancels
// the command's context, and the second one kills the processes that it has started.
package signals

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/stall"
	"github.com/settle-cm/settle/providers/proc"
)

// afterGrace is the time after the grace period within which every command has ended
// and its end is reported, if there is a reader.
const afterGrace = 4 * time.Second

// Handler lets the signals of this process end commands.
type Handler struct {
	// StopWaiting ends the waiting for readers of the output.
	StopWaiting func()
	// Exit ends the process if it is still blocked some time after the second signal. It may be nil.
	Exit func(by os.Signal)

	announce atomic.Pointer[func(by os.Signal) func()]
	current  atomic.Pointer[watch] // the latest call of Watch that is still active
}

// Announce sets the function that notes which resources run before an interrupt reaches them.
// The function that it returns reports them, once the interrupt was passed on. nil sets none.
func (h *Handler) Announce(prepare func(by os.Signal) (announce func())) {
	h.announce.Store(&prepare)
}

// Watch returns a context that the first INT, QUIT, TERM or HUP cancels, with that
// signal as its cause. A second signal kills every command. After the second signal,
// or when the grace period has passed, settle no longer waits for readers of its
// output, nor for a resource that is blocked (see package stall).
func (h *Handler) Watch(parent context.Context, grace time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(parent)
	ctx, monitor := stall.WithMonitor(ctx, grace)
	caught, release := claimSignals()
	done := make(chan struct{})
	w := &watch{ctx: ctx, cancel: cancel, grace: grace}
	outer := h.current.Swap(w)
	go func() {
		for {
			select {
			case <-done:
				return
			case s := <-caught:
				if w.hasSignal.CompareAndSwap(false, true) {
					announce := h.prepare(s)
					cancel(&proc.Signalled{Signal: s.(syscall.Signal)})
					go announce() // a reader that does not read must not delay the second signal
					time.AfterFunc(grace+afterGrace, h.StopWaiting)
				} else {
					proc.KillAll()
					h.StopWaiting()
					monitor.Hurry(done, func() { h.exit(s) })
				}
			}
		}
	}()
	return ctx, func() {
		release()
		h.current.Store(outer)
		close(done)
		cancel(nil)
	}
}

func (h *Handler) exit(by os.Signal) {
	if h.Exit != nil {
		h.Exit(by)
	}
}

func (h *Handler) prepare(by os.Signal) (announce func()) {
	if f := h.announce.Load(); f != nil && *f != nil {
		return (*f)(by)
	}
	return func() {}
}

// claims are the channels of the contexts that signals cancel.
var claims struct {
	sync.Mutex
	channels []chan os.Signal
	keys     *Keys // not nil while a command has the terminal
}

// claimSignals returns a channel that gets every signal from now on, until release is
// called. A signal without a claim ends settle, so none is lost in between.
func claimSignals() (caught chan os.Signal, release func()) {
	caught = make(chan os.Signal, 2)
	claims.Lock()
	defer claims.Unlock()
	claims.channels = append(claims.channels, caught)
	return caught, func() {
		claims.Lock()
		defer claims.Unlock()
		claims.channels = slices.DeleteFunc(claims.channels, func(c chan os.Signal) bool { return c == caught })
	}
}

// PassOn sends a signal to each channel of claimSignals. It returns false if nothing handles the signal.
//
// A duplicate is the copy of a signal that a wrapper such as npm run has forwarded. It counts as handled, but goes to no
// channel. Keys gets duplicates too, because it can see on the terminal whether the user has pressed Ctrl-C again.
func PassOn(by os.Signal, isDuplicate bool) bool {
	if by == syscall.SIGINT {
		hasSeenInterrupt.Store(true)
	}
	claims.Lock()
	defer claims.Unlock()
	if claims.keys.catch(by) || isDuplicate {
		return true
	}
	for _, caught := range claims.channels {
		select {
		case caught <- by:
		default: // two are waiting, and a third says nothing new
		}
	}
	return len(claims.channels) > 0
}

// tooLong is the cause that ends a run at its --run-timeout.
type tooLong struct{ limit time.Duration }

func (t tooLong) Error() string { return fmt.Sprintf("the run took longer than %s", t.limit) }

// Limit returns a context that ends after a time; 0 means no limit. When the
// grace period has passed as well, settle no longer waits for readers of its output.
func (h *Handler) Limit(ctx context.Context, limit, grace time.Duration) (context.Context, func()) {
	if limit <= 0 {
		return context.WithCancel(ctx)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, tooLong{limit})
	late := time.AfterFunc(limit+grace+afterGrace, h.StopWaiting)
	return ctx, func() {
		late.Stop()
		cancel()
	}
}
