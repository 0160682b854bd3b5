//go:build linux

package contract_test

import (
	"maps"
	"slices"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a line or block is removed without prune", reportsInTree("goes without prune")},
}

// reportsInTree accepts a difference if a report of this tree contains text.
func reportsInTree(text string) func(difference) bool {
	return func(d difference) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(d.tree)), func(value string) bool { return strings.Contains(value, text) })
	}
}
