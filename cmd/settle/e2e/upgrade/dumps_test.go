//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

func TestTheDumpsOfDroppedDatabasesAreFound(t *testing.T) {
	const enter = "cd dropped/project && export SETTLE_STATE_DIR=/mnt/dropped/state && "
	eachReleaseWith(t, "dropped", func(s site) {
		run := strings.TrimSpace(s.run(0, "ls dropped/state/.backup"))
		s.wantMention(0, enter+"settle restore", run)
		dumps := strings.Fields(s.run(0, "ls /mnt/dropped/state/.backup/*/.settle-dumps/*"))
		if len(dumps) != 2 {
			s.Fatalf("the dumps are %q, want one for each database", dumps)
		}
		for _, dump := range dumps {
			s.wantMention(0, enter+"settle show "+run, dump)
		}
	})
}
