package rollout

import (
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// Wave is the state of all machines that a rollout has reached so far.
type Wave struct {
	Tally Tally
	Due   []string // machines that must run again, because their --soak time is over or they are stuck

	rollout *release.Rollout
	over    bool     // the --wait time has expired
	overdue []string // machines whose run after --soak is more than --wait late
	gone    []string // machines that have been stopped for at least --wait
}

// Count groups the machines that a rollout has reached by their state.
func Count(r *release.Rollout, machines []Machine, opened, now time.Time) Tally {
	return Look(r, machines, opened, now).Tally
}

// Look returns the state of the machines in the current and all earlier waves.
func Look(r *release.Rollout, machines []Machine, opened, now time.Time) *Wave {
	soak, _ := model.ParseDuration(r.Soak) // Check has validated both durations
	wait, _ := model.ParseDuration(r.Wait)
	before := lastWave(r, machines)
	w := &Wave{Tally: Tally{}, rollout: r, over: now.Sub(opened) >= wait}
	for i := range machines {
		m := &machines[i]
		if !r.IsOpen(m.Name, m.Labels) {
			continue
		}
		since := opened
		if before.IsOpen(m.Name, m.Labels) {
			since = time.Time{} // an earlier wave's machine: its soak time does not restart
		}
		a := answer(r, m)
		if a == Done && soak > 0 && r.State != release.Done {
			a = w.soak(m, since, now, soak, wait)
		}
		if a == Waiting && isStuck(r, m) && (m.Told.Before(opened) || now.Sub(m.Told) >= retryAfter) {
			w.Due = append(w.Due, m.Name)
		}
		if a == Stopped && min(now.Sub(m.Told), now.Sub(m.Missed)) >= wait {
			w.gone = append(w.gone, m.Name)
		}
		if a != "" {
			w.Tally[a] = append(w.Tally[a], m.Name)
		}
	}
	return w
}

// retryAfter is how long to wait before retrying a stuck machine. The agent's own interval is usually longer than a wave.
const retryAfter = time.Minute

// isStuck reports whether a machine could not fetch or apply the release, and will not retry before its next interval.
func isStuck(r *release.Rollout, m *Machine) bool {
	if m.Status.Version != r.Version {
		return m.Status.News != ""
	}
	return slices.Contains([]string{status.Paused, status.Later, status.Blocked}, m.Status.State)
}

// soak returns Done if a machine with a successful run has succeeded again after the --soak time, and Soaking otherwise.
func (w *Wave) soak(m *Machine, opened, now time.Time, soak, wait time.Duration) Answer {
	// Clocks may be skewed, so never subtract the machine's time from the broker's.
	age := func(t time.Time) time.Duration { return m.Seen.Sub(t) + now.Sub(m.Told) }
	good := min(age(m.Status.Good), now.Sub(opened))
	if run := m.Status.Run; run != nil && good-age(run.Started) >= soak {
		return Done
	}
	if good >= soak {
		w.Due = append(w.Due, m.Name)
	}
	if good-wait >= soak {
		w.overdue = append(w.overdue, m.Name)
	}
	return Soaking
}

// lastWave reconstructs the rollout as of the previous wave, using the current machines.
func lastWave(r *release.Rollout, machines []Machine) *release.Rollout {
	before := *r
	before.State, before.Open, before.Wave = release.Running, 0, r.Wave-2
	if before.Wave < 0 {
		return &before
	}
	return OpenWave(&before, machines)
}

// Refuses reports whether a machine rejected the rollout's release, or the current revision (N) of the rollout. Ending a
// rollout increments N, so a rollout that is not running also counts a rejection of the previous revision.
func Refuses(r *release.Rollout, s *status.Release) bool {
	no := s.Refused
	return no != nil && (no.Version == r.Version || no.N == r.N || no.N > 0 && no.N == r.N-1 && r.State != release.Running)
}

// answer returns a machine's state in the rollout, ignoring --soak. It returns "" for a machine that will not apply the
// release, or has reverted it.
func answer(r *release.Rollout, m *Machine) Answer {
	s := &m.Status
	switch {
	case s.Version == r.Version && s.State == status.Failed && !s.Interrupted() && !s.IsOnlyUnmet():
		return Failed // even if the machine has since gone down
	case m.Plans && !Refuses(r, s):
		return ""
	case m.Silent && (m.Away || r.State == release.Done):
		return Absent
	case s.Version == r.Version:
		return answerWithRelease(m)
	case Refuses(r, s):
		return Failed
	case m.Silent:
		return Absent
	case r.State == release.Halted || r.State == release.Aborted:
		return ""
	}
	return Waiting
}

// answerWithRelease is answer for a machine that has accepted the release. A failed status here means an interrupted run, or
// unmet differences.
func answerWithRelease(m *Machine) Answer {
	switch s := &m.Status; {
	case s.State == status.Failed && !s.IsOnlyUnmet(), m.Silent:
		return Stopped
	case s.State != status.OK && !s.IsOnlyUnmet():
		return Waiting
	}
	return Done
}

// Advance returns the rollout's next state and the reason, or nil if there is nothing to do yet. opened is when the rollout
// was last written.
func Advance(r *release.Rollout, machines []Machine, opened, now time.Time) (*release.Rollout, string) {
	if r.State != release.Running {
		return nil, "it is " + r.State
	}
	if r.Wave == 0 {
		return OpenWave(r, machines), "wave 1 opens"
	}
	w := Look(r, machines, opened, now)
	if len(w.Tally) == 0 { // the wave is empty, because all machines were down when it opened
		if again := openAgain(r, machines); again.Open > r.Open {
			return again, fmt.Sprintf("wave %d opens to the machines that have returned", r.Wave)
		}
	}
	next := *r
	next.N++
	switch reason := w.whyHalt(); {
	case reason != "":
		next.State, next.Halted = release.Halted, reason
		return &next, reason
	case !w.isComplete():
		return nil, w.progress()
	case r.Wave < len(r.Waves):
		return OpenWave(r, machines), fmt.Sprintf("wave %d opens", r.Wave+1)
	case w.count(Done) == 0:
		next.State, next.Halted = release.Halted, "the release has succeeded on no machine: it failed on "+Names(append(w.Tally[Failed], w.Tally[Stopped]...))
		return &next, next.Halted
	}
	next.State, next.Open = release.Done, release.EverythingOpen
	return &next, "all waves are done"
}

// openAgain recomputes the current wave from the current machines.
func openAgain(r *release.Rollout, machines []Machine) *release.Rollout {
	before := *r
	before.Wave--
	return OpenWave(&before, machines)
}

func (w *Wave) count(answers ...Answer) (n int) {
	for _, a := range answers {
		n += len(w.Tally[a])
	}
	return n
}

// present counts the machines that the wave waits for.
func (w *Wave) present() int { return w.count(Done, Soaking, Failed, Stopped, Waiting) }

func (w *Wave) isFirst() bool { return w.rollout.Waves[w.rollout.Wave-1] == FirstWave }

// allows reports whether the rollout may continue with this many failures.
func (w *Wave) allows(failures int) bool {
	tooMany, _ := exceeds(w.rollout.MaxFailures, failures, w.count(Done, Soaking)+failures) // Check has validated MaxFailures
	return failures == 0 || !tooMany && !w.isFirst()
}

// whyHalt returns the reason why the rollout must halt, or "" if it may continue.
func (w *Wave) whyHalt() string {
	r, present, answers := w.rollout, w.present(), w.count(Done, Soaking, Failed)
	switch {
	case !w.allows(w.count(Failed)) && (w.over || w.isFirst() || answers >= min(r.MinAnswers, present)):
		return fmt.Sprintf("%d of %d machines failed: %s", w.count(Failed), answers, Names(w.Tally[Failed]))
	case !w.over && w.isFirst() && present == 0 && w.count(Absent) > 0:
		return "the machines of --first are down, and nothing else would test the release: " + Names(w.Tally[Absent])
	case !w.over:
		return ""
	}
	return w.whyTooLate()
}

// whyTooLate is the part of whyHalt that applies after --wait has expired.
func (w *Wave) whyTooLate() string {
	switch r, present := w.rollout, w.present(); {
	case present == 0 && w.count(Absent) == 0:
		return fmt.Sprintf("after %s no machine that follows %s has reported", r.Wait, r.Name)
	case present == 0:
		return fmt.Sprintf("after %s no machine of wave %d has answered: %s", r.Wait, r.Wave, Names(w.Tally[Absent]))
	case len(w.gone) > 0 && !w.allows(w.count(Failed, Stopped)):
		return fmt.Sprintf("%s stopped after taking the release, and did not return within %s", Names(w.gone), r.Wait)
	case (present-w.count(Waiting))*100 < enough*present:
		return fmt.Sprintf("after %s only %d of %d machines are done: waiting for %s", r.Wait, w.count(Done, Soaking), present, Names(w.Tally[Waiting]))
	case len(w.overdue) > 0:
		return fmt.Sprintf("%s did not run again within %s after the soak", Names(w.overdue), r.Wait)
	}
	return ""
}

// isComplete reports whether the wave has nothing left to wait for. It assumes that whyHalt returned "".
func (w *Wave) isComplete() bool {
	return w.present() > 0 && w.count(Soaking) == 0 && w.allows(w.count(Failed, Stopped)) &&
		(w.over || w.count(Waiting) == 0 && w.count(Stopped) == len(w.gone))
}

func (w *Wave) progress() string {
	text := fmt.Sprintf("wave %d: %d done, %d soaking, %d failed, %d waiting, %d absent", w.rollout.Wave, w.count(Done), w.count(Soaking), w.count(Failed), w.count(Waiting), w.count(Absent))
	if stopped := w.Tally[Stopped]; len(stopped) > 0 {
		text += fmt.Sprintf(", %d stopped (%s)", len(stopped), Names(stopped))
	}
	return text
}
