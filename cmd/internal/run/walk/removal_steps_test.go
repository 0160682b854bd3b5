package walk_test

import (
	"testing"

	"github.com/settle-cm/settle/model"
)

// The manifest no longer has the `restart_on` that named the removed file. If the service fails, only the journal shows the
// next run that the pending refresh is a restart.
func TestARemovalRecordsItsRestarts(t *testing.T) {
	restarts := func(c *model.Creation) { c.Restarts = c.Subscribers }
	restarting := departed{id: "file#old", subscriber: "service#web", edit: restarts}
	broken := declared{id: "service#web", fails: true}
	pending := []string{"pending restart of service#web"}
	check(t, []situation{{
		name:     "the restart stays pending if the service fails",
		declared: []declared{broken}, departed: []departed{restarting},
		acts: "remove file#old; service#web fails", says: pending,
	}, {
		name:     "a successful restart clears it",
		declared: []declared{{id: "service#web"}}, departed: []departed{restarting},
		acts: "remove file#old; service#web", omits: pending,
	}, {
		name:     "a subscriber without restart_on is only refreshed",
		declared: []declared{broken}, departed: []departed{{id: "file#old", subscriber: "service#web"}},
		acts: "remove file#old; service#web fails", omits: pending,
	}, {
		name:     "a failed removal records no restart",
		declared: []declared{broken}, departed: []departed{{id: "file#old", subscriber: "service#web", edit: restarts, fails: true}},
		omits: pending,
	}, {
		name: "an early purge records the restart for a file that it deletes",
		declared: []declared{
			purging,
			{id: "exec#test", about: model.About{Check: true}, failsWhile: stray},
			{id: "service#web", subscribes: "file#conf", requires: "exec#test", fails: true},
		},
		files:    []string{stray},
		departed: []departed{{id: "file#conf/stray", subscriber: "service#web", edit: restarts, isGone: true}},
		acts:     "exec#test fails; purge stray; exec#test; service#web fails", says: pending,
	}})
}
