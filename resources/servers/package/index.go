package pkg

import (
	"fmt"
	"time"
)

// latestMaxAge is the maximum age of the package index for `ensure: latest` with `update: auto`.
const latestMaxAge = 24 * time.Hour

// staleness is the reason why the package index needs an update.
type staleness int

const (
	current        staleness = iota
	sourcesChanged           // changed since the last update, or about to be changed
	olderThanADay            // applies to `ensure: latest` with `update: auto`
	olderThanSet             // older than the duration in `update`
)

// indexState is the age of a package index, and whether it needs an update.
type indexState struct {
	time  time.Time // last successful update; zero if there is no index
	stale staleness
}

// describe returns the index's date, for messages.
func (s indexState) describe() string {
	if s.time.IsZero() {
		return "there is no index yet"
	}
	return "index of " + s.time.Format(time.DateOnly)
}

// announce returns a message that explains why the index will be updated. unknown is the error for a package or version
// that is missing from the index, or nil.
func (s indexState) announce(manager string, unknown error) string {
	switch {
	case s.time.IsZero():
		return manager + " has no index yet: apply updates it first"
	case s.stale == sourcesChanged:
		return manager + "'s sources have changed: apply updates the index first, and the result may differ"
	case unknown != nil:
		return fmt.Sprintf("%v (apply first updates the %s)", unknown, s.describe())
	}
	return fmt.Sprintf("%s's %s is old: apply updates it first, and the result may differ", manager, s.describe())
}

// updatePolicy is the decoded `update` property.
type updatePolicy struct {
	never  bool
	maxAge time.Duration // 0 for `update: auto`
}

// indexUse describes how a resource depends on the package index.
type indexUse struct {
	latest, installs, isDue bool
}

// judge returns whether and why an index of the given age needs an update. changed means that the index lacks some
// repositories; updated means that this run already updated it.
func (p updatePolicy) judge(use indexUse, age time.Duration, changed, updated bool) staleness {
	switch {
	case p.never:
	case changed && (use.latest || use.installs):
		return sourcesChanged
	case updated:
	case p.maxAge > 0 && age >= p.maxAge && (use.latest || use.isDue):
		return olderThanSet
	case p.maxAge == 0 && age >= latestMaxAge && use.latest:
		return olderThanADay
	}
	return current
}

// updates tracks the index updates of one run. Each cause triggers at most one update.
type updates struct {
	done    bool   // the index was updated, for any cause
	sources string // changed sources that the last update did not read
	unread  error  // why they were not read; nil if the package manager skipped them
	retried bool   // a failed download already triggered an update
}
