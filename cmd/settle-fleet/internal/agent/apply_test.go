package agent

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

func TestFailuresThatAreNotListedAreCounted(t *testing.T) {
	t.Parallel()
	var r status.Release
	new(Agent).note(&r, 1, &runner.Report{Resources: slices.Repeat([]runner.Outcome{{Status: "failed"}}, 150)})
	short := (&status.Status{Releases: map[string]status.Release{"web": r}}).Short().Releases["web"]
	if len(r.Failure) != 5 || r.More != 145 || short.More != 149 {
		t.Errorf("%+v, and in short %+v", r, short)
	}
}
