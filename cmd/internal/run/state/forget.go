package state

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// Forget returns the records that drop the state of a resource or of an instance. ref is any
// of its names, and "" for all resources. known is false when the manifest does not have it, whose
// state may still exist.
func Forget(ref string, m *model.Manifest, memory model.Memory) (records []model.Record, known bool) {
	declared, add := map[string]bool{}, func(id, alias string) {
		records = append(records, model.Record{Kind: model.RecordForget, ID: id, Alias: alias})
	}
	isOwn := findOwn(ref, m)
	for i := range m.Resources {
		r := &m.Resources[i]
		declared[r.ID()], declared[r.AliasID()] = true, true
		if ref != "" && (ref == r.ID() || ref == r.AliasID()) || isOwn(r) {
			add(r.ID(), r.AliasID())
		}
		known = known || slices.Contains(r.Instances, ref)
	}
	if known = known || len(records) > 0 || ref == ""; len(records) == 0 {
		add(ref, "")
	}
	for _, c := range memory.Creations {
		if !declared[c.ID] && slices.Contains(c.Instances, ref) {
			declared[c.ID] = true
			add(c.ID, "")
		}
	}
	return records, known
}

// findOwn returns the test for the resources of an instance. It leaves out those that another instance
// shares, because that one may have caused their refreshes.
func findOwn(instance string, m *model.Manifest) func(*model.Resource) bool {
	all, common := map[string]int{}, map[string]int{} // by instance: its resources, and those that are in the given one too
	for i := range m.Resources {
		isInside := slices.Contains(m.Resources[i].Instances, instance)
		for _, id := range m.Resources[i].Instances {
			if all[id]++; isInside {
				common[id]++
			}
		}
	}
	isBeside := func(id string) bool { return common[id] < all[id] && common[id] < all[instance] } // neither within it nor around it
	return func(r *model.Resource) bool {
		return slices.Contains(r.Instances, instance) && !slices.ContainsFunc(r.Instances, isBeside)
	}
}

// ListForgotten counts the entries that records drop, with one text for each kind.
func ListForgotten(m model.Memory, records []model.Record) (kinds []string) {
	meant := func(id string) bool {
		return slices.ContainsFunc(records, func(r model.Record) bool { return r.ID == "" || id == r.ID || id == r.Alias })
	}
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
