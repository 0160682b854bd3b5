package main

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// flagSubjects groups the flags of apply and plan by topic in --help. kong's group tags cannot do this: other commands
// share the flag structs, and the "ssh" group already decides which flags are forwarded to hosts.
var flagSubjects = []struct{ title, names string }{
	{"Plans:", "confirm plan out no-guards ask-helpers"},
	{"Resources:", "only tags skip-tags refresh"},
	{"Values and secrets:", "var var-file fact facts-file identity vault-password-file vault-id ask-vault-pass"},
	{"Pruning and undo:", "prune prune-now undo again"},
	{"Execution:", "parallel fail-fast run-timeout grace clean-env"},
	{"Reports and exit codes:", "output stream report ci label strict detailed-exitcode"},
	{"State:", "state-dir no-state lock-timeout on-missing-state adopt keep"},
	{"Hosts:", "ssh hosts limit list-hosts sudo ask-sudo local as next-login older follow allow-relative"},
	{"Rollouts:", "order batch max-failures unreachable before after reboot-timeout"},
}

// groupFlags sorts flags into the help groups of flagSubjects. A flag that is not listed there keeps its group.
func groupFlags(flags []*kong.Flag) []*kong.Flag {
	var grouped []*kong.Flag
	rest := slices.Clone(flags)
	for _, subject := range flagSubjects {
		for name := range strings.FieldsSeq(subject.names) {
			if i := indexFlag(rest, name); i >= 0 {
				rest[i].Group = &kong.Group{Key: subject.title, Title: subject.title}
				grouped = append(grouped, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
	}
	return append(grouped, rest...)
}

func indexFlag(flags []*kong.Flag, name string) int {
	return slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == name })
}
