package model

import "slices"

// Creates gives access to the paths under `creates` of a command.
type Creates interface {
	// List returns the clean absolute paths. It omits a path in the home directory of a user who does not exist yet.
	List() []string
	// IsMissing reports whether path is known not to exist.
	IsMissing(path string) bool
	// Sum returns the HMAC that identifies path in the journal, which must not contain a secret. With makesKey, it creates
	// the state directory's key if needed. It returns "" without a key.
	Sum(path string, makesKey bool) string
}

// markUnfinished records that an attempt did not succeed, if one of its `creates` paths was missing at its start.
// stillAbsent is Record.Absent of its end, or nil if the run was killed.
func (f *replayState) markUnfinished(began Record, stillAbsent []string) {
	if !began.Missing {
		return
	}
	f.unfinished[began.ID] = began.Run
	if began.Absent != nil {
		f.setLeftPaths(began.ID, without(slices.Concat(f.leftPaths[began.ID], began.Absent), stillAbsent))
	}
}

func (f *replayState) setLeftPaths(id string, sums []string) {
	if sums == nil {
		return
	}
	if f.leftPaths == nil {
		f.leftPaths = map[string][]string{}
	}
	f.leftPaths[id] = sums
}

// dropLeftPaths forgets that failed attempts left these paths. A later attempt has found them missing, so any file there
// from now on has another origin.
func (f *replayState) dropLeftPaths(absent []string) {
	if len(absent) == 0 {
		return
	}
	for id, sums := range f.leftPaths {
		f.leftPaths[id] = without(sums, absent)
	}
}

// without returns a copy of list without the dropped strings. The result is nil only if list is nil.
func without(list, dropped []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(text string) bool { return slices.Contains(dropped, text) })
}
