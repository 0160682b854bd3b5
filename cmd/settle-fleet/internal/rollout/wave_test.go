package rollout

import (
	"fmt"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

func TestStuckMachinesAreAskedAgain(t *testing.T) {
	t.Parallel()
	machines := fleet(6)
	r := OpenWave(example("100%"), machines)
	for i, state := range []string{status.Paused, status.Later, status.Applying, status.OK} {
		machines[i].Status.Version, machines[i].Status.State = r.Version, state
	}
	machines[4].Status.News = "timeout"
	const stuck = "[web0 web1 web4]"
	for name, c := range map[string]struct {
		opened, now time.Duration // after their statuses
		want        string
	}{
		"they have just tried":    {-time.Second, time.Second, "[]"},
		"a minute later":          {-time.Second, time.Minute, stuck},
		"the rollout is repeated": {time.Second, time.Second, stuck},
	} {
		if due := Look(r, machines, start.Add(c.opened), start.Add(c.now)).Due; fmt.Sprint(due) != c.want {
			t.Errorf("%s: %v are asked", name, due)
		}
	}
}

func TestAMachineThatOnlyPlansIsNoCanaryAndIsNotAwaited(t *testing.T) {
	t.Parallel()
	for plans := range 2 {
		r, machines := example("1", "100%"), fleet(2)
		machines[plans].Plans = true
		for range 3 {
			if r, _ = Advance(r, machines, start, start); r == nil || !r.IsOpen(machines[1-plans].Name, nil) {
				t.Fatalf("when web%d plans: %+v", plans, r)
			}
			take(r, machines[plans:plans+1], status.Planned, start)
			take(r, machines, status.OK, start)
		}
		if r.State != "done" {
			t.Errorf("when web%d plans: %+v", plans, r)
		}
	}
}
