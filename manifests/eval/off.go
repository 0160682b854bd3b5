package eval

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// envWord matches the name of the environment in a condition, also in that of CCM. It matches inside
// quotes too, where lookup has its argument.
var envWord = model.Pattern(`(?i)(^|[^.\w])env(iron)?\b`)

// turnOff returns the reason for a subject that a condition turns off, and notes the cause for OffCause.
func (e *Env) turnOff(property string, v model.Value) string {
	condition := strings.Join(strings.Fields(v.Text), " ")
	reason := fmt.Sprintf("skipped (%s): %s", property, condition)
	if _, isKnown := e.offCauses[reason]; !isKnown {
		cause := model.OffCause{Property: property, Condition: condition, NamesEnv: envWord().MatchString(condition)}
		e.offCauses = entry.Put(e.offCauses, reason, cause)
	}
	return reason
}

// OffCause returns the cause behind a reason that Decide or SkipReason has returned. Includes and
// instances pass such a reason on to their resources.
func (e *Env) OffCause(reason string) model.OffCause { return e.offCauses[reason] }
