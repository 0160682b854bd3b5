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
	Silent bool
	Status status.Release
	Seen   time.Time // the machine's clock
	Told   time.Time // the broker's
}

// Answer is how a machine of an open wave stands.
type Answer string

// The answers.
const (
	Done    Answer = "done"
	Soaking Answer = "soaking"
	Failed  Answer = "failed"
	Waiting Answer = "waiting"
	Absent  Answer = "absent" // silent: it is never waited for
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
		if !m.Silent && r.Selects(m.Name, m.Labels) && !r.IsFirst(m.Name, m.Labels) {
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

// Count returns how the machines stand that a rollout is open to.
func Count(r *release.Rollout, machines []Machine, opened, now time.Time) Tally {
	soak, _ := model.ParseDuration(r.Soak) // Check has seen it
	if r.State == release.Done {
		soak = 0 // nothing waits for it any more
	}
	before := lastWave(r, machines)
	t := Tally{}
	for i := range machines {
		m := &machines[i]
		if !r.IsOpen(m.Name, m.Labels) {
			continue
		}
		since := opened
		if before.IsOpen(m.Name, m.Labels) {
			since = time.Time{} // it has soaked in its own wave
		}
		a := answer(r, m, soak, since, now)
		if a == Waiting && (r.State == release.Halted || r.State == release.Aborted) {
			continue // it does not take the version any more, or has gone back
		}
		t[a] = append(t[a], m.Name)
	}
	return t
}

// lastWave returns the rollout as it was in the wave before, worked out from the machines of now.
func lastWave(r *release.Rollout, machines []Machine) *release.Rollout {
	before := *r
	before.State, before.Open, before.Wave = release.Running, 0, r.Wave-2
	if before.Wave < 0 {
		return &before
	}
	return OpenWave(&before, machines)
}

// Refuses reports whether a machine refuses a rollout or its release. The refusal of an earlier
// rollout does not count, but the write that ends a rollout keeps those of its last wave.
func Refuses(r *release.Rollout, s *status.Release) bool {
	no := s.Refused
	return no != nil && (no.Version == r.Version || no.N == r.N || no.N > 0 && no.N == r.N-1 && r.State != release.Running)
}

func answer(r *release.Rollout, m *Machine, soak time.Duration, opened, now time.Time) Answer {
	s := &m.Status
	refused := Refuses(r, s)
	switch {
	case m.Silent:
		return Absent
	case s.Version == r.Version && s.State == status.Failed, refused && s.Version != r.Version:
		return Failed
	case s.Version != r.Version || s.State != status.OK:
		return Waiting
	}
	// Only differences of one clock count: a machine's own, and the broker's.
	good := min(m.Seen.Sub(s.Good)+now.Sub(m.Told), now.Sub(opened))
	if good < soak {
		return Soaking
	}
	return Done
}

// Advance returns the rollout as it should be next, and why; nil while it has
// to wait. opened is when the rollout was written last, by the broker's clock.
func Advance(r *release.Rollout, machines []Machine, opened, now time.Time) (*release.Rollout, string) {
	if r.State != release.Running {
		return nil, "it is " + r.State
	}
	if r.Wave == 0 {
		return OpenWave(r, machines), "wave 1 opens"
	}
	t := Count(r, machines, opened, now)
	wait, _ := model.ParseDuration(r.Wait) // Check has seen it
	ok, failed := len(t[Done])+len(t[Soaking]), len(t[Failed])
	present := ok + failed + len(t[Waiting])
	if reason := tooManyFailures(r, ok, failed, present); reason != "" {
		return halt(r, reason), reason
	}
	over := now.Sub(opened) >= wait
	finished := len(t[Done])
	if tooMany, _ := exceeds(r.MaxFailures, failed, ok+failed); !tooMany {
		finished += failed
	}
	switch {
	case over && present == 0:
		reason := fmt.Sprintf("after %s no machine of wave %d has answered", r.Wait, r.Wave)
		return halt(r, reason), reason
	case finished == present && present > 0:
	case over && finished*100 >= enough*present:
	case over && len(t[Waiting]) > 0:
		reason := fmt.Sprintf("after %s only %d of %d machines are done", r.Wait, len(t[Done]), present)
		return halt(r, reason), reason
	default:
		return nil, fmt.Sprintf("wave %d: %d done, %d soaking, %d failed, %d waiting, %d absent", r.Wave, len(t[Done]), len(t[Soaking]), failed, len(t[Waiting]), len(t[Absent]))
	}
	if r.Wave == len(r.Waves) {
		if ok == 0 {
			const reason = "the release has succeeded on no machine"
			return halt(r, reason), reason
		}
		next := *r
		next.N, next.State, next.Open = r.N+1, release.Done, release.EverythingOpen
		return &next, "all waves are done"
	}
	return OpenWave(r, machines), fmt.Sprintf("wave %d opens", r.Wave+1)
}

// tooManyFailures returns why a rollout has to halt, "" when it may go on.
func tooManyFailures(r *release.Rollout, ok, failed, present int) string {
	reason := fmt.Sprintf("%d of %d machines failed", failed, ok+failed)
	if failed > 0 && r.Waves[r.Wave-1] == FirstWave {
		return reason
	}
	tooMany, _ := exceeds(r.MaxFailures, failed, ok+failed) // Check has seen it
	if tooMany && ok+failed >= min(r.MinAnswers, present) {
		return reason
	}
	return ""
}

func halt(r *release.Rollout, reason string) *release.Rollout {
	next := *r
	next.N, next.State, next.Halted = r.N+1, release.Halted, reason
	return &next
}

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
