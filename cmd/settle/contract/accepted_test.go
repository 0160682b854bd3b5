//go:build linux

package contract_test

import (
	"maps"
	"slices"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a command fails if a guard skips it after a failed attempt", func(d difference) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(d.tree)), func(value string) bool {
			return strings.Contains(value, "and a guard now skips it")
		})
	}},
}
