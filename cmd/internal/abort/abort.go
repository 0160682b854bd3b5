// Package abort makes a fatal error of the Go runtime end a program with SIGABRT. Without it
// the exit code is 2, which pipelines read as "changed". A program only has to import the
// package; abort.s explains how it works.
package abort
