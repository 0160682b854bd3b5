package programs

// ResetWatches discards the recorded health of all objects, so that a test starts like a new process.
func ResetWatches() {
	watches.mu.Lock()
	defer watches.mu.Unlock()
	clear(watches.byObject)
}
