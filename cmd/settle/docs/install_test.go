//go:build unix

package docs

import (
	"strings"
	"testing"
)

func TestTheTimerIsAsItsPageSays(t *testing.T) {
	timer := readFile(t, top, ".packaging/settle.timer")
	for _, setting := range []string{"OnBootSec=", "OnCalendar=*:00/30\n", "RandomizedDelaySec=10min\n", "FixedRandomDelay=true\n"} {
		if !strings.Contains(timer, "\n"+setting) {
			t.Errorf("the timer lacks %q: correct servers/unattended.md", setting)
		}
	}
}
