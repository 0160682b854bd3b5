package exec

import "slices"

// A cancelled build leaves outputs that differ from the last success: half a file, or a whole file with a new time stamp inside.
// settle cannot distinguish the two, so the next attempt backdates the outputs that were missing before the cancelled attempt,
// and a tool such as make writes them again.

// markCancelled adds the outputs that were missing before this attempt, except strays, to attributeRecord.Cancelled.
func (b *build) markCancelled() {
	last, isRecorded := readRecord(&b.before, b.lastSum)
	if !isRecorded || !b.hasList() {
		return
	}
	for _, name := range slices.DeleteFunc(b.before.ListGone(), b.isStray) {
		last.Cancelled = append(last.Cancelled, b.sumName(name))
	}
	slices.Sort(last.Cancelled)
	last.Cancelled = slices.Compact(last.Cancelled)
	saveRecord(&b.before, last)
}

// wasMissingBeforeCancel reports whether attributeRecord.Cancelled has the output.
func (b *build) wasMissingBeforeCancel(name string) bool {
	if len(b.last.Cancelled) == 0 {
		return false
	}
	_, isFound := slices.BinarySearch(b.last.Cancelled, b.sumName(name))
	return isFound
}
