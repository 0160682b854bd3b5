// Package watchdog gives up on a computation that takes too much time or memory. It is the
// last defence for loading a manifest: model/budget counts the work that we know of, but
// cannot see into the libraries that parse YAML, regular expressions and patterns.
package watchdog

import (
	"context"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Limits say how much a computation may take.
type Limits struct {
	// Time has to pass both on the clock and as CPU time, so that neither a busy machine nor
	// a collector on many processors ends the computation.
	Time   time.Duration
	Memory int64 // bytes by which the process may grow
}

// Panic is a panic of a computation, which Run repeats in the goroutine of its caller.
type Panic struct {
	Value any
	Stack []byte // of the computation
}

// String returns the text of the original value.
func (p Panic) String() string { return fmt.Sprint(p.Value) }

// interval is how often the limits are checked. A process grows by some 20 MB in this time.
const interval = 20 * time.Millisecond

// Run returns the result of compute, or an error when it exceeds a limit or ctx ends. Go
// cannot stop a goroutine, so after an error the caller must leave the data of compute
// alone, and end the program soon.
func Run[T any](ctx context.Context, limits Limits, compute func() T) (none T, err error) {
	start, cpu, memory := time.Now(), readCPUTime(), readMemory()
	done, panicked := make(chan T, 1), make(chan Panic, 1)
	go func() {
		defer func() {
			if p := recover(); p != nil {
				panicked <- Panic{p, debug.Stack()}
			}
		}()
		done <- compute()
	}()
	for ticks := time.Tick(interval); ; {
		select {
		case result := <-done:
			return result, nil
		case p := <-panicked:
			panic(p)
		case <-ticks:
		}
		switch {
		case ctx.Err() != nil:
			return none, context.Cause(ctx)
		case readMemory()-memory > limits.Memory:
			return none, fmt.Errorf("it takes more than %d MB", limits.Memory>>20)
		case min(time.Since(start), readCPUTime()-cpu) > limits.Time:
			return none, fmt.Errorf("it takes more than %s", limits.Time)
		}
	}
}

// readMemory returns the bytes that the runtime holds, as debug.SetMemoryLimit counts them.
func readMemory() int64 {
	s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(s)
	return int64(s[0].Value.Uint64() - s[1].Value.Uint64())
}
