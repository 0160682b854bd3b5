//go:build linux

package contract_test

import (
	"maps"
	"slices"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a command fails if a guard skips it after a failed attempt", reportsInTree("and a guard now skips it")},
	{"settle undo needs --run after a rollback or a held run", reportsInTree("is already rolled back or was held")},
}

// reportsInTree accepts a difference if a report of this tree contains text.
func reportsInTree(text string) func(difference) bool {
	return func(d difference) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(d.tree)), func(value string) bool { return strings.Contains(value, text) })
	}
}
