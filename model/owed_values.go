package model

import (
	"maps"
	"slices"
	"strings"
)

// maxOwedValues limits Memory.OwedValues of a subscriber, because a tag that has failed usually never returns.
const maxOwedValues = 20

// addOwedValues adds a refresh to Memory.OwedValues, unless it has no ValueSum, or its subscriber has that sum already.
func (f *replayState) addOwedValues(refresh OwedRefresh) {
	list := f.owedValues[refresh.ID]
	if refresh.ValueSum != "" && !slices.ContainsFunc(list, func(o OwedRefresh) bool { return o.ValueSum == refresh.ValueSum }) {
		f.owedValues[refresh.ID] = slices.Concat(list[max(0, len(list)+1-maxOwedValues):], []OwedRefresh{refresh})
	}
}

// FindSubscriberSum returns the digest of the subscriber's own variables if ValueSum is from 0.12, and otherwise "". Such a
// ValueSum has three or four words, of which only the third can be compared with the values of a later run.
func (o OwedRefresh) FindSubscriberSum() string {
	if words := strings.Fields(o.ValueSum); len(words) > 2 {
		return words[2]
	}
	return ""
}

// dropOwedValues removes the refreshes that a record has delivered from Memory.OwedValues. A record of 0.12 lacks Delivers, and
// has delivered every refresh of that release.
func (f *replayState) dropOwedValues(record *Record) {
	isDelivered := func(o OwedRefresh) bool {
		return slices.Contains(record.Delivers, o.ValueSum) || record.Delivers == nil && o.FindSubscriberSum() != ""
	}
	for _, id := range []string{record.ID, record.Alias} {
		if rest := slices.DeleteFunc(slices.Clone(f.owedValues[id]), isDelivered); len(rest) > 0 {
			f.owedValues[id] = rest
		} else {
			delete(f.owedValues, id)
		}
	}
}

// recordOwedValues returns the records of m.OwedValues for a compacted journal.
func (m *Memory) recordOwedValues() (records []Record) {
	for _, id := range slices.Sorted(maps.Keys(m.OwedValues)) {
		for _, owed := range m.OwedValues[id] {
			records = append(records, Record{Kind: RecordLastState, ID: id, By: owed.By, Run: owed.Since, ValueSum: owed.ValueSum})
		}
	}
	return records
}
