package exec

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// describeEffects returns model.Exec.Effects. Call it after all properties are decoded.
func (c *command) describeEffects() model.ExecEffects {
	lacksUndo := c.undo == nil || c.undo.word == "skip"
	hasInputs := len(c.inputs.patterns) > 0
	isStateless := lacksUndo && !hasInputs && len(c.guards.Creates) == 0
	return model.ExecEffects{
		NeedsNoState:      c.surroundings.IsInteractive && isStateless && c.isCheck(),
		IsStandalone:      lacksUndo && !c.guards.RefreshOnly && !c.reboots,
		IsBoundToCheckout: hasInputs && !c.inputs.isRelocatable && c.runsInCheckout(),
	}
}

func (c *command) runsInCheckout() bool {
	return c.cwd == "" && c.user == "" || disk.IsWithin(c.cwd, c.base.Dir)
}
