package exec

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// DescribeReach returns how a run of spec affects another checkout that shares the state. isStandalone is set for a command
// that needs no refresh, has no undo and does not reboot.
// isBound is set if the digest of its `inputs` includes the path of the checkout, so
// that a success in one checkout makes it due in the other checkout.
func DescribeReach(spec model.Spec) (isStandalone, isBound bool) {
	c, ok := spec.(*command)
	if !ok {
		return false, false
	}
	isInCheckout := c.cwd == "" && c.user == "" || disk.IsWithin(c.cwd, c.base.Dir)
	lacksUndo := c.undo == nil || c.undo.word == "skip"
	isStandalone = lacksUndo && !c.guards.RefreshOnly && !c.reboots
	return isStandalone, len(c.inputs.patterns) > 0 && !c.inputs.isRelocatable && isInCheckout
}
