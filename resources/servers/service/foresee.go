package service

import (
	"errors"
	"slices"
	"strconv"

	"github.com/settle-cm/settle/model"
)

// managerDirectories contain the files that determine which units exist and are enabled.
var managerDirectories = []string{
	"/etc/systemd", "/run/systemd", "/usr/lib/systemd", "/usr/local/lib/systemd", "/lib/systemd", "/etc/init.d", "/etc/runlevels", "/etc/containers/systemd",
}

// changesUnits reports whether an earlier resource in the plan writes a file that the service manager reads. No other file
// affects the state of a unit.
func changesUnits(ahead *model.PlannedState) bool {
	_, changesMounts := ahead.Of(model.PathObject("/etc/fstab"))
	return changesMounts || slices.ContainsFunc(managerDirectories, func(dir string) bool {
		_, isMade := ahead.Of(model.PathObject(dir))
		return isMade || ahead.ChangesBelow(dir)
	})
}

// await returns the plan's decision for a unit that does not exist yet. An earlier resource may install the unit.
func (d *declaration) await(ask model.Ask, m Manager, missing error) (model.Decision, error) {
	unit := model.UnitObject(d.unit)
	planned := model.Decision{
		Act: true, Action: model.ActionChange,
		Foreseen: !changesUnits(ask.Planned.State),
	}
	if d.ensure == "running" {
		planned.Action = model.ActionCreate
	}
	if d.enable != nil {
		planned.Causes = []model.Cause{{Kind: model.CauseInitial, Object: unit, Property: "enable", To: strconv.FormatBool(*d.enable)}}
	}
	// A unit that is listed but missing is a dangling symlink, whose target any resource could create.
	anyEdge := slices.Contains(m.Names(), m.nameFor(d.unit))
	switch suggested := suggestUnit(missing, m); {
	case ask.Planned.Early && d.ensure == "running":
		return planned, awaited{model.UnreadyError{Err: suggested, AnyEdge: anyEdge}, model.AwaitedError{Object: unit}}
	case ask.Planned.Early:
		return planned, model.UnreadyError{Err: missing, AnyEdge: anyEdge}
	case errors.Unwrap(suggested) != nil: // a similar unit exists, so a typo is more likely
		return model.Decision{}, suggested
	}
	return planned, model.UnreadyError{Err: missing}
}

// awaited is the error for a missing unit that a dependency, or any other earlier resource, may create.
type awaited struct {
	model.UnreadyError
	unit model.AwaitedError
}

// Unwrap returns both errors.
func (a awaited) Unwrap() []error { return []error{a.UnreadyError, a.unit} }
