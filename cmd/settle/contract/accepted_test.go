//go:build linux

package contract_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a command fails if a guard skips it after a failed attempt", reportsInTree("and a guard now skips it")},
	{"settle undo needs --run after a rollback or a held run", reportsInTree("is already rolled back or was held")},
	{"settle undo needs --only to restore access", reportsInTree("changes of access are rolled back only with --only")},
	{"access that the release has applied is unmet once it leaves the manifest", reportsInTree("only if 0.12 or later")},
	{"after a failed check, an edit of another file of a reload retries a held file", retriesNeighbour},
}

// retriesNeighbour accepts a difference if this tree changes a resource with `notify` that the release holds after a failed check.
func retriesNeighbour(d difference) bool {
	for key, id := range d.release {
		if !strings.HasPrefix(key, "apply.held.resources[") || d.release["apply.held.worse"] == "" {
			continue
		}
		id = strings.Trim(id, `"`)
		kind, name, _ := strings.Cut(id, "#")
		notifies := regexp.MustCompile(regexp.QuoteMeta(fmt.Sprintf("- %s: [%q:", kind, name)) + ".*notify:")
		if strings.Contains(d.tree["apply order"], id+" changed") && notifies.MatchString(d.Manifest) {
			return true
		}
	}
	return false
}

// reportsInTree accepts a difference if a report of this tree contains text.
func reportsInTree(text string) func(difference) bool {
	return func(d difference) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(d.tree)), func(value string) bool { return strings.Contains(value, text) })
	}
}
