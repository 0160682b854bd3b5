package service

import (
	"testing"
	"time"

	"github.com/settle-cm/settle/model/units"
)

func TestWhichUnitsAreDown(t *testing.T) {
	for name, row := range map[string]struct {
		unit   units.Unit
		isDown bool
	}{
		"just started":          {units.Unit{Active: "active", Up: time.Second}, false},
		"restarted long ago":    {units.Unit{Active: "active", Restarts: 3, Up: time.Minute}, false},
		"between two crashes":   {units.Unit{Active: "active", Restarts: 3, Up: time.Second}, true},
		"about to be restarted": {units.Unit{Active: "activating", Sub: "auto-restart"}, true},
		"stopped":               {units.Unit{Active: "inactive", Load: "loaded"}, true},
		"idle behind a socket":  {units.Unit{Active: "inactive", Load: "loaded", IsTriggered: true}, false},
		"failed with a socket":  {units.Unit{Active: "failed", Load: "loaded", IsTriggered: true}, true},
	} {
		if err := explainDown(row.unit); (err != nil) != row.isDown {
			t.Errorf("%s: %v", name, err)
		}
	}
}
