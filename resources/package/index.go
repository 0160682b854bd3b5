package pkg

import (
	"fmt"
	"time"
)

// latestMaxAge is how old an index may be for latest with update: auto.
const latestMaxAge = 24 * time.Hour

// staleness is the cause of an update of the index.
type staleness int

const (
	current        staleness = iota
	sourcesChanged           // since the last successful update, or by a resource upstream
	olderThanADay            // for latest with update: auto
	olderThanSet             // than the duration of update
)

// indexState is the age of a package index, and whether that will do.
type indexState struct {
	time  time.Time // of the last successful update; zero without an index
	stale staleness
}

// describe names the index by its date.
func (s indexState) describe() string {
	if s.time.IsZero() {
		return "there is no index yet"
	}
	return "index of " + s.time.Format(time.DateOnly)
}

// announce returns why the index is going to be updated. unknown is about a name or version
// that it lacks, and may be nil.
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

// updatePolicy is the property update.
type updatePolicy struct {
	never  bool
	maxAge time.Duration // 0 for auto
}

// indexUse says how a resource depends on the index.
type indexUse struct {
	latest, installs, isDue bool
}

// judge returns whether an index of an age has to be updated for a use. changed says that it
// lacks sources, and updated that this run has updated it.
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

// updates records the updates of an index in one run. Each cause leads to one update at most.
type updates struct {
	done    bool   // for any cause
	sources string // the changed sources that the last one has left unread
	unread  error  // why it has, nil when the package manager chose to skip them
	retried bool   // one followed a failed download
}
