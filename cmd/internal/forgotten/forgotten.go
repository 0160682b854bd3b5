// Package forgotten makes the record of settle forget, and says which state the record drops.
package forgotten

import (
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// MakeRecord returns the record that drops the state of a resource. ref is any
// of its names. known is false when the manifest does not have the resource, whose
// state may still exist.
func MakeRecord(ref string, m *model.Manifest) (record model.Record, known bool, err error) {
	record.Kind = model.RecordForget
	if ref == "" {
		return record, true, nil
	}
	if _, ok := model.ParseRef(ref); !ok {
		return record, false, fmt.Errorf("%q is not a reference; write type#name", ref)
	}
	record.ID = ref
	for i := range m.Resources {
		if r := &m.Resources[i]; ref == r.ID() || ref == r.AliasID() {
			record.ID, record.Alias = r.ID(), r.AliasID()
			return record, true, nil
		}
	}
	return record, false, nil
}

// List counts the entries that a record drops, with one text for each kind.
func List(m model.Memory, record model.Record) (kinds []string) {
	meant := func(id string) bool { return record.ID == "" || id == record.ID || id == record.Alias }
	add := func(n int, noun string) {
		if n > 0 {
			kinds = append(kinds, model.CountNoun(n, noun))
		}
	}
	refreshes := 0
	for _, owed := range m.Owed {
		if meant(owed.ID) {
			refreshes++
		}
	}
	add(refreshes, "owed refresh")
	add(countIDs(m.Unfinished, meant), "unfinished resource")
	add(countIDs(m.LastStates, meant), "file record")
	add(countIDs(m.Strays, func(id string) bool { return meant(id) && hasRemains(m.Strays[id]) }), "process record")
	creations := 0
	for _, c := range m.Creations {
		if meant(c.ID) && !c.IsBaseline() && m.LastStates[c.ID] == "" { // else it is a part of the file record
			creations++
		}
	}
	add(creations, "creation record")
	return kinds
}

// hasRemains reports whether a process of a killed run is alive that is not the recorded
// one. Only such a process can be forgotten: it may be a daemon.
func hasRemains(stray model.StrayProcess) bool {
	found, alive := proc.FindStray(stray)
	return alive && found != stray.Process
}

// countIDs counts the keys that a record concerns.
func countIDs[V any](byID map[string]V, meant func(id string) bool) (n int) {
	for id := range byID {
		if meant(id) {
			n++
		}
	}
	return n
}
