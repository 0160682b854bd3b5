package exec

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// groupRefuses are the properties that would have no effect on a group, because it never runs and never changes.
var groupRefuses = []string{
	"closes", "creates", "generates", "inputs", "interactive", "notify", "onlyif", "pins", "reboots", "refreshonly", "subscribe", "undo", "unless",
}

// group is an exec with `command: []`. It only gives a name to the resources under `require`.
type group struct{}

// isGroup reports whether b declares a group. An expression that gives an empty list is a mistake, and no group.
func isGroup(b *model.Body) bool {
	v := b.Values["command"]
	return v.Shape == model.List && len(v.Items) == 0 && v.Placeholders == nil && !b.CCM && b.Has("require")
}

func decodeGroup(b *model.Body) model.Spec {
	b.Footprint.IsGroup = true
	for _, property := range groupRefuses {
		if v, isSet := b.Values[property]; isSet && !v.Default {
			b.Refuse(property, "a group runs nothing itself, so it cannot have "+property, "move it to the commands under require")
		}
	}
	return group{}
}

// Check implements model.Spec.
func (group) Check(context.Context, model.Ask) (model.Decision, error) {
	return model.Decision{Reason: "it is a group"}, nil
}

// Run implements model.Spec.
func (group) Run(context.Context, model.Stage) (model.Effect, error) {
	return model.Effect{Unchanged: true}, nil
}

// About implements model.Spec.
func (group) About() model.About { return model.About{} }
