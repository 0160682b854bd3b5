package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// stepSize is the size of a group with `steps` after settle task has replaced the groups in it by their steps.
type stepSize struct {
	commands int
	depth    int // 0 for a command
}

// limitSteps refuses the first group whose steps exceed entry.MaxSteps or entry.MaxStepDepth. Forty groups that each
// name the previous group twice would otherwise expand to 2^40 commands. order has each group after its steps.
func limitSteps(in entry.Entries, order []int, sink *entry.Sink) {
	if !slices.ContainsFunc(in.Resources, hasSteps) {
		return
	}
	sizes := map[string]stepSize{} // by the id of the group
	for _, n := range order {
		r := &in.Resources[n]
		if !hasSteps(*r) {
			continue
		}
		size := measureSteps(r.Steps(), sizes)
		sizes[in.IDs[n]] = size
		subject := entry.Subject{ID: in.IDs[n], Property: "steps"}
		switch {
		case size.commands > entry.MaxSteps:
			sink.Refuse(subject.Problem(r.Pos,
				"more than 50,000 commands, including the steps of the groups that it names",
				"name each group once, or repeat the command in a script"))
			return
		case size.depth > entry.MaxStepDepth:
			sink.Refuse(subject.Problem(r.Pos, "more than 100 levels of groups with steps",
				"list the commands in one group"))
			return
		}
	}
}

// measureSteps returns the size of a group. groups has the sizes of the groups that its steps name.
func measureSteps(steps []model.Step, groups map[string]stepSize) stepSize {
	size := stepSize{depth: 1}
	for _, step := range steps {
		commands := 0
		for _, id := range step.IDs {
			commands = min(commands+max(groups[id].commands, 1), entry.MaxSteps+1) // min prevents an overflow
			size.depth = max(size.depth, groups[id].depth+1)
		}
		size.commands = min(size.commands+max(commands, 1), entry.MaxSteps+1)
	}
	return size
}
