package model

import "slices"

// Adopt merges the state stored under a manifest's previous name into m: its ownership records and pending refreshes. It
// returns the journal records to append. If both states have an object, the previous record wins only if it created an
// object that m merely found.
func (m *Memory) Adopt(former Memory) (records []Record) {
	at := map[CreationKey]int{}
	m.Creations = slices.Clone(m.Creations)
	for n, c := range m.Creations {
		at[c.Key()] = n
	}
	for _, c := range former.Creations {
		switch n, isKnown := at[c.Key()]; {
		case !isKnown:
			m.Creations = append(m.Creations, c)
		case m.Creations[n].IsForeign() && !c.Found:
			m.Creations[n] = c
		default:
			continue
		}
		records = append(records, c.Record())
	}
	var owed []Record
	for _, o := range former.Owed {
		owed = append(owed, Record{Kind: RecordOwed, Run: o.Since, ID: o.ID, By: o.By, ValueSum: o.ValueSum})
	}
	m.Owe(owed)
	return append(records, owed...)
}
