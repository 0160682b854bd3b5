package main

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// sumFlags belong to the commands that print a sum over machines.
type sumFlags struct {
	Output           string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json."`
	DetailedExitcode bool   `help:"Exit 2 when a plan found something to do."`
}

// sum is the outcome of a request over all machines.
type sum struct {
	Machines int                  `json:"machines"`
	Done     int                  `json:"done"`
	Failed   int                  `json:"failed"`
	Later    int                  `json:"silent_or_not_done"`
	Kinds    map[string]kindCount `json:"kinds"` // of a plan: by kind of change
	Groups   []rollout.Group      `json:"groups"`
	Diffs    []*diffGroup         `json:"diffs,omitempty"` // of a plan

	diffs map[string]*diffGroup // by change and diff
	later map[string]bool       // the lines of machines that are silent or not done
}

// diffGroup is machines on which a change has the same diff.
type diffGroup struct {
	Reason   string   `json:"reason"` // of the group that it belongs to
	Diff     []string `json:"diff"`
	Machines []string `json:"machines"`
}

// addDiffs adds the diffs of one machine.
func (s *sum) addDiffs(machine string, asked *status.Asked) {
	for _, name := range sortedKeys(asked.Plans) {
		for _, change := range asked.Plans[name].Changes {
			if len(change.Diff) == 0 {
				continue
			}
			key := change.String() + "\n" + strings.Join(change.Diff, "\n")
			if s.diffs[key] == nil {
				s.diffs[key] = &diffGroup{Reason: change.String(), Diff: change.Diff}
				s.Diffs = append(s.Diffs, s.diffs[key])
			}
			s.diffs[key].Machines = append(s.diffs[key].Machines, machine)
		}
	}
}

// maxDiffs is how many different diffs of one change the text has.
const maxDiffs = 3

// diffText returns the most frequent diffs of a group. A diff that not all of its machines have names them.
func (s *sum) diffText(group rollout.Group) string {
	diffs := slices.DeleteFunc(slices.Clone(s.Diffs), func(d *diffGroup) bool { return d.Reason != group.Reason })
	slices.SortStableFunc(diffs, func(a, b *diffGroup) int { return len(b.Machines) - len(a.Machines) })
	text := ""
	for _, d := range diffs[:min(len(diffs), maxDiffs)] {
		if len(d.Machines) < len(group.Machines) {
			text += "  on " + rollout.Names(d.Machines) + ":\n"
		}
		text += "    " + strings.Join(d.Diff, "\n    ") + "\n"
	}
	if more := len(diffs) - maxDiffs; more > 0 {
		text += "  " + model.CountNoun(more, "more diff") + ": -o json has all\n"
	}
	return text
}

// machineCount names a machine that is alone in its group, and counts others: a line for
// 10,000 machines has to stay a line.
func machineCount(machines []string) string {
	if len(machines) == 1 {
		return machines[0]
	}
	return model.CountNoun(len(machines), "machine")
}

// kindCount counts the changes of one kind.
type kindCount struct {
	Resources int `json:"resources"`
	Machines  int `json:"machines"`
}

// kindOrder is the order in which kinds of change are printed.
var kindOrder = []string{"create", "change", "remove", "run", "refresh", "may run", "failed"}

// addKinds adds the changes of one machine. A machine with several releases counts once
// for each kind.
func (s *sum) addKinds(asked *status.Asked) {
	machine := map[string]int{}
	for _, plan := range asked.Plans {
		for kind, resources := range plan.Kinds {
			machine[kind] += resources
		}
	}
	for kind, resources := range machine {
		count := s.Kinds[kind]
		s.Kinds[kind] = kindCount{count.Resources + resources, count.Machines + 1}
	}
}

// print prints the sum and returns the error of the exit code: 1 when a machine failed, 75
// when one is silent or is not done.
func (f *sumFlags) print(a *app, s *sum) error {
	var err error
	if f.Output == "json" {
		err = printJSON(a.out, s)
	} else {
		err = s.printText(a)
	}
	switch {
	case err != nil:
		return err
	case s.Failed > 0:
		return &exit{code: exitFailed}
	case s.Later > 0:
		return &exit{code: exitLater}
	case f.DetailedExitcode && len(s.Kinds) > 0:
		return &exit{code: exitChanges}
	}
	return nil
}

// printText prints the kinds of change, then equal lines of machines together, and the sum
// last.
func (s *sum) printText(a *app) error {
	for _, kind := range kindOrder {
		if count, ok := s.Kinds[kind]; ok {
			if err := a.printf("%s: %s on %s\n", kind, model.CountNoun(count.Resources, "resource"), model.CountNoun(count.Machines, "machine")); err != nil {
				return err
			}
		}
	}
	for _, group := range s.Groups {
		who := machineCount(group.Machines)
		if s.later[group.Reason] {
			who = strings.Join(group.Machines, ", ") // these are looked after one by one
		}
		if err := a.printf("%s: %s\n%s", who, group.Reason, s.diffText(group)); err != nil {
			return err
		}
	}
	return a.printf("%s: %d done, %d failed, %d silent or not done\n", model.CountNoun(s.Machines, "machine"), s.Done, s.Failed, s.Later)
}
