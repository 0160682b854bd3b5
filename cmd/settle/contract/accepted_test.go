//go:build linux

package contract_test

import (
	"regexp"
	"slices"
	"strings"
)

// acceptedKinds lists the repairs since the last release. A release empties it.
var acceptedKinds = []acceptedKind{
	{"the second walk does not repeat a command without a guard", difference.skipsRepeatedCommands},
}

// skipsRepeatedCommands reports whether the tree only leaves out second runs of commands without a guard.
func (d difference) skipsRepeatedCommands() bool {
	explained := []string{"apply order"}
	former := strings.Split(d.release["apply order"], ", ")
	left := strings.Split(d.tree["apply order"], ", ")
	for i, act := range former {
		if len(left) > 0 && left[0] == act {
			left = left[1:]
			continue
		}
		name := d.findUnguarded(act)
		if name == "" || !slices.Contains(former[:i], act) {
			return false
		}
		explained = append(explained, "file ran/"+strings.ReplaceAll(name, " ", "-"))
	}
	isUnexplained := func(key string) bool { return !slices.Contains(explained, key) }
	return len(left) == 0 && !slices.ContainsFunc(d.listKeys(), isUnexplained)
}

var (
	declaredCommand = regexp.MustCompile(`(?m)^- exec: \["(.*?)": (.*)`)
	guardProperty   = regexp.MustCompile(`\b(onlyif|unless|creates|refreshonly):`)
)

// findUnguarded returns the name in an act such as "exec#backup failed", if that command has no guard.
func (s step) findUnguarded(act string) string {
	for _, match := range declaredCommand.FindAllStringSubmatch(s.Manifest, -1) {
		if strings.HasPrefix(act, "exec#"+match[1]+" ") && !guardProperty.MatchString(match[2]) {
			return match[1]
		}
	}
	return ""
}
