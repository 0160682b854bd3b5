package task

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// This file keeps the order of the entries under `tasks` when a call runs without the lock; see concurrent.go.

// markListedEarlier marks each item that a group under `tasks` lists before an item which starts under the lock. A
// marked item cannot start after the lock is released. The result is by index of the resource.
func markListedEarlier(m *model.Manifest, mayBeLate func(*model.Resource) bool) []bool {
	isMarked, isEarly := make([]bool, len(m.Resources)), make([]bool, len(m.Resources))
	if !hasRecipes(m) {
		return isMarked
	}
	for _, n := range m.Order {
		r := &m.Resources[n]
		if !r.IsGroup() {
			isEarly[n] = r.Off == nil && !mayBeLate(r)
			continue
		}
		isHoisted := false // the item has run in an earlier selection; see required_lists.go
		for _, e := range slices.Backward(r.Upstream) {
			if e.By == model.ByRequire {
				isHoisted = isHoisted || hasSteps(&m.Resources[e.On])
				isMarked[e.On] = isMarked[e.On] || isEarly[n] && r.IsTask()
				isEarly[n] = isEarly[n] || isEarly[e.On] && !isHoisted
			}
		}
	}
	return isMarked
}

// FindAfterLockFree returns the id of a resource in m that needs the lock if it is due, and that runs after a lock-free
// task, or "". That task may make it due, as a generator does for a build.
func FindAfterLockFree(m *model.Manifest) string {
	hasLockFree := false
	for _, n := range m.Order {
		switch r := &m.Resources[n]; {
		case r.Off != nil, r.IsGroup(), r.IsConcurrent():
		case r.IsLockFree():
			hasLockFree = true
		case hasLockFree:
			return r.ID()
		}
	}
	return ""
}

// FindLockFreeAmongServers returns the id of a lock-free task in m that would start at the same time as concurrent
// commands if the call took no lock, or "".
func (c *Call) FindLockFreeAmongServers(m *model.Manifest) string {
	isLockFree := func(r model.Resource) bool { return r.IsLockFree() && r.Off == nil }
	if n := slices.IndexFunc(m.Resources, isLockFree); n >= 0 && c.MayStartTogether(m) {
		return m.Resources[n].ID()
	}
	return ""
}

func hasRecipes(m *model.Manifest) bool {
	return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.IsTask() })
}
