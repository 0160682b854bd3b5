package pkg

// forget discards what the resources have left for each other, and the answers of the package managers; see kit.Caches.
func (m *machine) forget() {
	m.doneBy.Clear()
	m.checked.Clear()
	m.leaving.Clear()
	m.markedAhead.Clear()
	m.batches = batches{}
	m.detect = detectOnce(m.Detect)
	for _, d := range m.databases {
		d.forget()
	}
}

// forget keeps only the installed packages and their marks. The next read compares the stamps of their files, which is much
// faster than running the package manager.
func (d *database) forget() {
	wantsGroups := d.wantsGroups.Load()
	*d = database{
		manager: d.manager, common: &common{}, seenAt: unknown,
		table: d.table, stamp: d.stamp, hasGroups: d.hasGroups, marks: d.marks, marksStamp: d.marksStamp,
	}
	d.wantsGroups.Store(wantsGroups)
}
