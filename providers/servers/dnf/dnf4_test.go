package dnf

import (
	"errors"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestTheRefusalsOfDnf4AreExplained(t *testing.T) {
	for name, c := range map[string]struct {
		code                int
		reason              string // "" when the caller has better words
		isLocked, needsRoot bool
	}{
		"protected":    {code: 1, reason: "The operation would result in removing the following protected packages: tool"},
		"not-root":     {code: 1, needsRoot: true},
		"held-lock":    {code: 200, isLocked: true},
		"damaged-lock": {code: 200, isLocked: true, reason: "Malformed lock file found: /var/cache/dnf/metadata_lock.pid."},
	} {
		err := explain(model.Exit{Code: c.code, Output: recorded(t, "dnf4", name)})
		equal(t, name+" is a lock", c.isLocked, Manager{}.IsLocked(err))
		equal(t, name+" needs root", c.needsRoot, errors.Is(err, model.ErrNotPermitted))
		if c.reason != "" {
			equal(t, name, c.reason, err.Error())
		}
	}
}
