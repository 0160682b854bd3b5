package inputs

import "sync"

// decodedList is the latest stored list that a query has recalled. Commands with the same inputs have equal lists.
type decodedList struct {
	stored, quickSums string
	get               func() list
}

// decodeLater returns a function that decodes a stored list on first use. Queries share the result, and must not modify it.
func (m *Memory) decodeLater(stored, quickSums string) func() list {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d := &m.decoded; d.get == nil || d.stored != stored || d.quickSums != quickSums {
		*d = decodedList{stored, quickSums, sync.OnceValue(func() list {
			l, _ := decodeList(stored) // a damaged list counts as empty
			l.decodeQuickSums(quickSums)
			return l
		})}
	}
	return m.decoded.get
}
