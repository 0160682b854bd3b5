package decode

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// markUnusedByGuards sets model.ValueUse.IsUnusedByGuards. A guard may depend on any property except `command`, whereas `creates`
// depends only on its paths, and on `cwd` and `user`, which determine where a relative path starts.
func markUnusedByGuards(body *model.Body, uses []model.ValueUse) {
	hasGuard := body.Has("onlyif") || body.Has("unless")
	if !body.Has("command") || !hasGuard && !body.Has("creates") {
		return
	}
	for i := range uses {
		isAt := func(v model.Value) bool { return v.Pos == uses[i].Pos }
		isIn := func(property string) bool {
			v, isSet := body.Values[property]
			return isSet && (isAt(v) || slices.ContainsFunc(v.Items, isAt))
		}
		if hasGuard {
			uses[i].IsUnusedByGuards = isIn("command")
		} else {
			uses[i].IsUnusedByGuards = !slices.ContainsFunc([]string{"creates", "cwd", "user"}, isIn)
		}
	}
}
