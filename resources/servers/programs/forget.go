package programs

// forget discards the output of the type's scripts, and the predictions of a plan; see kit.Caches.
func (k *kind) forget() {
	k.declared.Clear()
	k.created.Clear()
	k.findAhead().due = nil
	k.misnumbers.Store(false)
	for _, r := range k.all {
		r.failed, r.wasSet, r.hasFound = false, false, false
		r.objects, r.foreign, r.onceSecret, r.storedItems = nil, nil, nil, nil
		r.keys = keyState{}
	}
}
