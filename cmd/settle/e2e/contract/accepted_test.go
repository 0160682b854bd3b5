//go:build linux

package contract_test

import (
	"regexp"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"a line or block is removed without prune", releaseLeavesLine},
}

var idOfLineOrBlock = regexp.MustCompile(`^"(line|block)#`)

// releaseLeavesLine accepts a difference if the release leaves a line or block behind only because pruning is off.
func releaseLeavesLine(d difference) bool {
	for key, id := range d.release {
		entry, isID := strings.CutSuffix(key, ".id")
		if !isID || !strings.Contains(entry, ".left_behind[") {
			continue
		}
		if idOfLineOrBlock.MatchString(id) && d.release[entry+".kept"]+d.release[entry+".waits_for"] == "" {
			return true
		}
	}
	return false
}
