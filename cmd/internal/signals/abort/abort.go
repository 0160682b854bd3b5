// Package abort makes a fatal error of the Go runtime end a program with SIGABRT. Without it
// the exit code is 2, which pipelines read as "changed". A program only has to import the
// package. It depends on little, so it is initialised before nearly all others; a crash
// before that point exits 2.
package abort

import "runtime/debug"

func init() { debug.SetTraceback("crash") }
