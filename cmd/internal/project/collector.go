package project

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// firstCollection is the GC percentage that delays the first garbage collection until the heap reaches 40 MB.
const firstCollection = 1000

var hasLoaded atomic.Bool

// tuneCollector adjusts the garbage collector for loading a manifest of size bytes. Call end afterwards. Loading retains
// most of its allocations, so early collections cost a tenth of the time and free little.
func tuneCollector(size int) (end func()) {
	switch {
	case os.Getenv("GOGC") != "":
	case size > largeManifest:
		debug.SetGCPercent(100) // at this size, memory matters more than speed
	case !hasLoaded.Swap(true) && !hasCollected():
		usual := debug.SetGCPercent(firstCollection)
		end = sync.OnceFunc(func() { debug.SetGCPercent(usual) })
		runtime.AddCleanup(new(*int), func(f func()) { f() }, end) // calls end after the first collection
		return end
	}
	return func() {}
}

func hasCollected() bool {
	var stats debug.GCStats
	debug.ReadGCStats(&stats)
	return stats.NumGC > 0
}
