package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// tallyText summarizes a rollout in one line. It lists absent machines by name, because no wave waits for them.
func tallyText(r *release.Rollout, t rollout.Tally) string {
	text := r.State
	if len(r.Waves) > 0 { // `settle-fleet open` creates a rollout without waves
		text += fmt.Sprintf(", wave %d of %d", r.Wave, len(r.Waves))
	}
	for _, answer := range []rollout.Answer{rollout.Done, rollout.Soaking, rollout.Failed, rollout.Stopped, rollout.Waiting, rollout.Absent} {
		word := string(answer)
		if answer == rollout.Waiting && r.State == release.Done {
			word = "still to apply it"
		}
		if n := len(t[answer]); n > 0 {
			text += fmt.Sprintf(", %d %s", n, word)
		}
	}
	if absent := t[rollout.Absent]; len(absent) > 0 {
		text += " (" + rollout.Names(absent) + ")"
	}
	return text
}

// describeRollout formats a rollout's progress, who runs it, why it halted, and how to resume it if its controller process
// has exited.
func describeRollout(conn *bus.Conn, r *release.Rollout, t rollout.Tally) string {
	text := fmt.Sprintf("%s@%d: %s, by %s", r.Name, r.Version, tallyText(r, t), r.By)
	if r.State == release.Halted {
		text += ": " + r.Halted
	}
	if r.State == release.Running && !conn.Controlled(r.Name) {
		text += "; its controller has ended: continue with settle-fleet rollout resume " + r.Name
	}
	return text
}

// explainTally returns a line for each cause of a failure or a delay, with its machines.
func explainTally(r *release.Rollout, t rollout.Tally, machines []rollout.Machine) string {
	var text strings.Builder
	for _, group := range append(failuresOf(r, machines), delaysOf(r, t, machines)...) {
		fmt.Fprintf(&text, "%s: %s\n", rollout.Names(group.Machines), group.Reason)
	}
	return text.String()
}

// failuresOf groups a rollout's failed machines by cause.
func failuresOf(r *release.Rollout, machines []rollout.Machine) []rollout.Group {
	failures := map[string][]string{}
	for _, m := range machines {
		s := &m.Status
		switch {
		case !r.IsOpen(m.Name, m.Labels):
		case rollout.Refuses(r, s):
			failures[m.Name] = []string{"refused: " + s.Refused.Why}
		case s.Version == r.Version && isFailed(s) && len(s.Failure) > 0:
			failures[m.Name] = s.FailureLines()
		case s.Version == r.Version && isFailed(s):
			failures[m.Name] = []string{s.Why}
		}
	}
	return rollout.GroupFailures(failures)
}

// delaysOf groups the machines that a rollout waits for, by cause.
func delaysOf(r *release.Rollout, t rollout.Tally, machines []rollout.Machine) []rollout.Group {
	answers := map[string]rollout.Answer{}
	for _, answer := range []rollout.Answer{rollout.Failed, rollout.Stopped, rollout.Waiting} {
		for _, name := range t[answer] {
			answers[name] = answer
		}
	}
	delays := map[string][]string{}
	for _, m := range machines {
		switch s := &m.Status; {
		case answers[m.Name] == rollout.Failed && m.Silent && r.State != release.Done:
			delays[m.Name] = []string{"is down, and its failure counts until it runs again, or until settle-fleet retire"}
		case answers[m.Name] == "" || answers[m.Name] == rollout.Failed || s.State == status.Blocked: // failuresOf reports failed and blocked machines
		case answers[m.Name] == rollout.Stopped:
			delays[m.Name] = []string{"stopped after it took the release"}
		case s.Version != r.Version && s.News != "":
			delays[m.Name] = []string{"cannot get the release: " + s.News}
		case s.Version != r.Version:
			delays[m.Name] = []string{"has not taken the release yet"}
		default:
			delays[m.Name] = []string{cmp.Or(s.Why, s.State)}
		}
	}
	return rollout.GroupFailures(delays)
}

// nextStep returns advice for the user after a rollout has halted.
func nextStep(r *release.Rollout, t rollout.Tally) string {
	again := fmt.Sprintf("settle-fleet rollout %s@%d", r.Name, r.Version)
	text := "Next: settle-fleet machines shows where each machine stands; then repeat " + again
	if failed := t[rollout.Failed]; len(failed) > 0 {
		text = fmt.Sprintf("Next: publish a fixed release; or repair the machine, use settle-fleet run %s, and repeat %s", failed[0], again)
	} else if late := slices.Concat(t[rollout.Stopped], t[rollout.Waiting], t[rollout.Soaking], t[rollout.Absent]); len(late) > 0 {
		text = fmt.Sprintf("Next: check %s (journalctl -u settle-fleet there); then repeat %s", rollout.Names(late), again)
	}
	reached := len(t[rollout.Done]) + len(t[rollout.Soaking]) + len(t[rollout.Failed]) + len(t[rollout.Stopped]) + len(t[rollout.Waiting])
	if r.Before > 0 && !r.Revert && reached > 0 {
		text += fmt.Sprintf("\nTo go back: settle-fleet publish --renew %s@%d, and roll that out", r.Name, r.Before)
	}
	return text
}
