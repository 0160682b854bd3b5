// Package rollout decides when the next wave of a rollout opens and when it
// halts. It is pure: a controller that was killed goes on from the signed text
// and the statuses of the machines alone.
package rollout

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// FirstWave is the wave of the machines that are named as the first ones.
const FirstWave = "first"

// enough is the share of a wave, in percent, that has to be done when the time
// to wait is over. Allowed failures count as done.
const enough = 90

// Pace is the time between two machines that fetch a bundle. All 10,000 machines of a fleet
// at once overran the server, while 200 a second leave it most of its time. A canary that is
// alone in its wave does not wait.
const Pace = 5 * time.Millisecond

// Machine is a machine as its last status shows it.
type Machine struct {
	Name   string
	Labels map[string]string
	Status status.Release

	Plans   bool      // it has mode: plan, so it neither tests a release nor holds it up
	Listens bool      // its agent answers a roll call
	Silent  bool      // by its status, or because it has missed a roll call
	Missed  time.Time // when it first missed a roll call; zero when it did not
	Away    bool      // it has been silent since before the rollout began

	Seen time.Time // the machine's clock
	Told time.Time // the broker's
}

// Answer is how a machine of an open wave stands.
type Answer string

// The answers.
const (
	Done    Answer = "done"
	Soaking Answer = "soaking"
	Failed  Answer = "failed"
	Waiting Answer = "waiting"
	Stopped Answer = "stopped" // after it took the release: it is waited for
	Absent  Answer = "absent"  // silent without the release: it is never waited for
)

// Tally is the answers of the machines that a rollout is open to, by name.
type Tally map[Answer][]string

// Check returns an error for settings that mean nothing.
func Check(r *release.Rollout) error {
	if err := checkWaves(r.Waves); err != nil {
		return err
	}
	if _, err := exceeds(r.MaxFailures, 0, 0); err != nil {
		return err
	}
	for _, text := range []string{r.Wait, r.Soak} {
		if _, err := model.ParseDuration(text); err != nil {
			return fmt.Errorf("%q is not a time such as 15m", text)
		}
	}
	return nil
}

// checkWaves refuses waves that do not grow to the whole fleet. After the last wave the release
// is open to every machine, and the rest of the fleet would take it without a wave that checks it.
func checkWaves(waves []string) error {
	largest := map[bool]int{} // by whether it is a percentage: only the fleet's size relates the two
	for _, wave := range waves {
		const many = 1 << 30
		size, err := waveSize(wave, many)
		if err != nil {
			return err
		}
		percent := strings.HasSuffix(wave, "%")
		if size < largest[percent] {
			return fmt.Errorf("waves %s: wave %s is smaller than one before it", strings.Join(waves, ","), wave)
		}
		largest[percent] = size
	}
	if len(waves) == 0 || waves[len(waves)-1] != "100%" {
		return fmt.Errorf("waves %s: the last one has to be 100%%; to release to some machines only, use --to", strings.Join(waves, ","))
	}
	return nil
}

// waveSize returns how many of total machines a wave opens to.
func waveSize(wave string, total int) (int, error) {
	if wave == FirstWave {
		return 0, nil
	}
	number, percent := strings.CutSuffix(wave, "%")
	n, err := strconv.Atoi(number)
	if err != nil || n < 1 || percent && n > 100 {
		return 0, fmt.Errorf("wave %q: write a number of machines, or a percentage such as 10%%", wave)
	}
	if percent {
		n = (total*n + 99) / 100
	}
	return min(n, total), nil
}

// exceeds reports whether failures are more than the text allows.
func exceeds(allowed string, failures, answers int) (bool, error) {
	number, percent := strings.CutSuffix(allowed, "%")
	n, err := strconv.Atoi(number)
	if err != nil || n < 0 || percent && n > 100 {
		return false, fmt.Errorf("max failures %q: write a number, or a percentage such as 5%%", allowed)
	}
	if percent {
		return failures*100 > n*answers, nil
	}
	return failures > n, nil
}

// SpreadOver returns the time over which so many machines fetch a bundle.
func SpreadOver(machines int) string { return (time.Duration(machines) * Pace).String() }

// OpenWave returns the rollout with its next wave open. Its size is counted in
// machines that are heard of now.
func OpenWave(r *release.Rollout, machines []Machine) *release.Rollout {
	next := *r
	next.N, next.Wave = r.N+1, r.Wave+1
	wave := r.Waves[r.Wave]
	var places []release.Place
	for _, m := range machines {
		if !m.Silent && !m.Plans && r.Selects(m.Name, m.Labels) && !r.IsFirst(m.Name, m.Labels) {
			places = append(places, release.PlaceOf(r.Salt, m.Name))
		}
	}
	slices.Sort(places)
	size, _ := waveSize(wave, len(places)) // Check has seen it
	switch {
	case wave == "100%":
		next.Open = release.EverythingOpen
	case size > 0:
		// New machines may have moved the ranks: open machines stay open.
		next.Open = max(places[size-1], r.Open)
	}
	more := 0
	for _, m := range machines {
		if !m.Silent && next.IsOpen(m.Name, m.Labels) && !r.IsOpen(m.Name, m.Labels) {
			more++
		}
	}
	next.Spread = SpreadOver(more)
	return &next
}

// DropEmptyWaves returns the waves without those that would add no machine to the wave before.
func DropEmptyWaves(r *release.Rollout, machines []Machine) (waves []string) {
	total, open := 0, 0
	for _, m := range machines {
		if !m.Plans && r.Selects(m.Name, m.Labels) && !r.IsFirst(m.Name, m.Labels) {
			total++
		}
	}
	for i, wave := range r.Waves {
		size, _ := waveSize(wave, total) // Check has seen it
		if size > open || i == 0 || i == len(r.Waves)-1 || len(machines) == 0 {
			waves, open = append(waves, wave), size
		}
	}
	return waves
}

// maxNames is how many machines a message names.
const maxNames = 5

// Names lists machines in a message. A line for 10,000 machines has to stay a line.
func Names(machines []string) string { return model.ListSome(machines, maxNames) }

// Group is machines that fail in the same way.
type Group struct {
	Reason   string   `json:"reason"`
	Machines []string `json:"machines"`
}

// GroupFailures returns the failures of machines, the most frequent first.
func GroupFailures(failures map[string][]string) []Group {
	by := map[string][]string{}
	for machine, reasons := range failures {
		for _, reason := range reasons {
			by[reason] = append(by[reason], machine)
		}
	}
	groups := make([]Group, 0, len(by))
	for reason, machines := range by {
		slices.Sort(machines)
		groups = append(groups, Group{reason, machines})
	}
	sort.Slice(groups, func(i, j int) bool {
		a, b := groups[i], groups[j]
		return len(a.Machines) > len(b.Machines) || len(a.Machines) == len(b.Machines) && a.Reason < b.Reason
	})
	return groups
}
