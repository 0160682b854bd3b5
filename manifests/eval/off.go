package eval

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// envWord matches a reference to the environment in a condition, including CCM's Environ. It also matches inside quotes, to
// cover the argument of lookup.
var envWord = model.Pattern(`(?i)(^|[^.\w])env(iron)?\b`)

// turnOff returns the "skipped" reason for a resource or include that a condition disables, and records the cause for
// OffCause.
func (e *Env) turnOff(property string, v model.Value) string {
	condition := strings.Join(strings.Fields(v.Text), " ")
	reason := fmt.Sprintf("skipped (%s): %s", property, condition)
	if _, isKnown := e.offCauses[reason]; !isKnown {
		cause := model.OffCause{Property: property, Condition: condition, NamesEnv: envWord().MatchString(condition)}
		e.offCauses = entry.Put(e.offCauses, reason, cause)
	}
	return reason
}

// OffCause returns the condition behind a skip reason from Decide or SkipReason. Includes and instances pass their skip
// reason on to their resources.
func (e *Env) OffCause(reason string) model.OffCause { return e.offCauses[reason] }

// markUndecided records that the condition behind a skip reason has an unknown value.
func (e *Env) markUndecided(reason string) {
	cause := e.offCauses[reason]
	cause.IsUndecided = true
	e.offCauses[reason] = cause
}
