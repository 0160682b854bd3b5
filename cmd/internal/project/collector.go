package project

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// firstCollection is the target at which Go collects for the first time at a heap of 40 MB.
const firstCollection = 1000

var hasLoaded atomic.Bool

// tuneCollector prepares the garbage collector for loading a manifest of a size, until end is called.
// Loading keeps most of what it allocates, so early collections take a tenth of its time and free little.
func tuneCollector(size int) (end func()) {
	switch {
	case os.Getenv("GOGC") != "":
	case size > largeManifest:
		debug.SetGCPercent(100) // memory counts from here on
	case !hasLoaded.Swap(true) && !hasCollected():
		usual := debug.SetGCPercent(firstCollection)
		end = sync.OnceFunc(func() { debug.SetGCPercent(usual) })
		runtime.AddCleanup(new(*int), func(f func()) { f() }, end) // after the first collection
		return end
	}
	return func() {}
}

func hasCollected() bool {
	var stats debug.GCStats
	debug.ReadGCStats(&stats)
	return stats.NumGC > 0
}
