package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/model"
)

// exitHalted is the code of a rollout that halted.
const exitHalted = exitFailed

// driver is a controller in the foreground. It holds nothing that the signed
// rollout and the statuses do not say.
type driver struct {
	a        *app
	conn     *bus.Conn
	sign     *signFlags
	rollout  *release.Rollout
	revision uint64
	opened   time.Time
	said     string
	lost     time.Time // since when the server does not answer
	unsure   []byte    // the text of a write that the server has not answered
	roll     rollCall
	reruns   reruns
}

// pollEvery is how often a controller looks at the statuses.
const pollEvery = time.Second

// drive opens wave after wave until the rollout ends or ctx does.
func (d *driver) drive(ctx context.Context) error {
	if err := d.conn.Control(d.rollout.Name); err != nil {
		return exitWith(exitUnreadable, fmt.Errorf("drive rollout: %w", err))
	}
	d.reruns = reruns{}
	for {
		machines, now, err := d.look(ctx)
		var next *release.Rollout
		var why string
		if err == nil {
			next, why = rollout.Advance(d.rollout, machines, d.opened, now)
		} else {
			err = fmt.Errorf("%w: %w", errNoAnswer, err)
		}
		if next != nil {
			err = d.write(ctx, next)
		}
		if errors.Is(err, errNoAnswer) {
			if err := d.outlast(ctx, err); err != nil {
				return err
			}
			continue
		}
		if err != nil {
			return err
		}
		d.lost = time.Time{}
		if why != d.said {
			d.said = why
			d.a.log.Info(why, "release", d.name())
		}
		if next != nil && d.rollout.State != release.Running {
			return d.end(machines)
		}
		if next == nil {
			if err := d.lookForOther(ctx); err != nil {
				return err
			}
			if model.Sleep(ctx, pollEvery) != nil {
				return d.ended(130, "the controller was interrupted")
			}
		}
	}
}

// look returns the machines on which the next decision rests, and the time of that decision.
// Nothing opens without a roll call just before it.
func (d *driver) look(ctx context.Context) ([]rollout.Machine, time.Time, error) {
	machines, err := d.machines(ctx)
	if err != nil {
		return nil, time.Time{}, err
	}
	marked, now := d.roll.mark(machines), time.Now()
	wave := rollout.Look(d.rollout, marked, d.opened, now)
	next, _ := rollout.Advance(d.rollout, marked, d.opened, now)
	switch {
	case next != nil && next.State == release.Halted:
		return marked, now, nil
	case next != nil, d.roll.last.IsZero(), len(wave.Tally[rollout.Stopped]) > 0 && now.Sub(d.roll.last) >= askAgain:
		if err = d.roll.call(ctx, d.conn, d.rollout, machines); err == nil {
			machines, err = d.machines(ctx) // a roll call may take seconds
		}
		marked, now = d.roll.mark(machines), time.Now()
	}
	if err == nil {
		err = d.reruns.ask(d.conn, wave.Due)
	}
	return marked, now, err
}

// errNoAnswer is returned when the server does not answer.
var errNoAnswer = errors.New("the server does not answer")

// outlast waits a moment for the server. It returns an error when the server has not answered for
// as long as a wave may take.
func (d *driver) outlast(ctx context.Context, err error) error {
	if d.lost.IsZero() && ctx.Err() == nil {
		d.lost = time.Now()
		d.a.log.Warn("no further wave opens until the server answers", "release", d.name(), "err", err)
	}
	wait, _ := model.ParseDuration(d.rollout.Wait) // Check has seen it
	switch {
	case model.Sleep(ctx, pollEvery) != nil:
		return d.ended(130, "the controller was interrupted")
	case time.Since(d.lost) >= wait:
		return d.ended(exitUnreadable, err.Error())
	}
	return nil
}

// ended returns the error of a controller that ends before its rollout.
func (d *driver) ended(code int, why string) error {
	return exitWith(code, fmt.Errorf("%s: %s in wave %d; no further wave opens; continue with settle-fleet rollout resume %s", d.name(), why, d.rollout.Wave, d.rollout.Name))
}

// name returns the release of the rollout, as users write it.
func (d *driver) name() string { return fmt.Sprintf("%s@%d", d.rollout.Name, d.rollout.Version) }

// write signs the next rollout and puts it in the place of the one that this controller
// knows. The server compares the revision: of two controllers that open the same wave at
// once, one fails here and opens nothing.
func (d *driver) write(ctx context.Context, next *release.Rollout) error {
	signed, err := d.sign.sign(ctx, release.RolloutNamespace, next.Encode())
	if err != nil {
		return err
	}
	if d.unsure != nil {
		// The write before may have arrived although its answer was lost.
		current, revision, err := readRollout(ctx, d.conn, next.Name)
		if err != nil {
			return fmt.Errorf("%w: %w", errNoAnswer, err)
		}
		if current != nil && bytes.Equal(current.Encode(), d.unsure) {
			d.rollout, d.revision, d.opened, d.unsure = current, revision, time.Now(), nil
			return nil
		}
	}
	revision, err := d.conn.PutRollout(ctx, next.Name, signed, d.revision)
	if errors.Is(err, bus.ErrRevision) {
		return d.other(ctx)
	}
	if err != nil {
		d.unsure = next.Encode()
		return exitWith(exitUnreadable, fmt.Errorf("%w: %w", errNoAnswer, err))
	}
	d.unsure = nil
	d.rollout, d.revision, d.opened = next, revision, time.Now()
	return nil
}

// lookForOther ends this controller when another one, or an operator, has
// written the rollout.
func (d *driver) lookForOther(ctx context.Context) error {
	_, revision, err := readRollout(ctx, d.conn, d.rollout.Name)
	if err != nil || revision <= d.revision || ctx.Err() != nil {
		return nil // a replica may lag, or the network be down for a while: nothing opens meanwhile
	}
	return d.other(ctx)
}

// other returns the error for a rollout that another controller or an operator has
// written. It names who, so that a person can ask.
func (d *driver) other(ctx context.Context) error {
	current, _, err := readRollout(ctx, d.conn, d.rollout.Name)
	if err != nil || current == nil {
		return exitWith(exitLater, fmt.Errorf("%s: %w", d.name(), bus.ErrRevision))
	}
	return exitWith(exitLater, fmt.Errorf("%s: another command has changed the rollout: it is %s, by %s", d.name(), current.State, current.By))
}

// machines reads where every machine stands. A controller keeps nothing of it between two
// looks.
func (d *driver) machines(ctx context.Context) ([]rollout.Machine, error) {
	all, _, err := readMachineStatuses(ctx, d.conn)
	return rolloutMachines(all, d.rollout.Name), err
}

// rolloutMachines returns the machines that follow a release name.
func rolloutMachines(all []machineStatus, name string) []rollout.Machine {
	var machines []rollout.Machine
	for _, m := range all {
		if r, ok := m.Releases[name]; ok {
			machines = append(machines, rollout.Machine{Name: m.Machine, Labels: m.Labels, Plans: m.Mode == "plan", Listens: m.Listens, Silent: m.Silent, Status: r, Seen: m.Seen, Told: m.Told})
		}
	}
	return machines
}

// end prints how the rollout ended.
func (d *driver) end(machines []rollout.Machine) error {
	r := d.rollout
	t := rollout.Count(r, machines, d.opened, time.Now())
	if err := d.a.printf("%s: %s\n", d.name(), tallyText(r, t)); err != nil {
		return err
	}
	if r.State == release.Done {
		return d.reportUnmet(machines)
	}
	if err := d.a.printf("%s", explainTally(r, t, machines)); err != nil {
		return err
	}
	text := fmt.Sprintf("%s: halted: %s; no more machines get this release", d.name(), r.Halted)
	if r.Revert {
		text += fmt.Sprintf("; updated machines go back to %s@%d and apply its manifest; other changes are not undone", r.Name, r.Before)
	}
	return exitWith(exitHalted, errors.New(text+"\n"+nextStep(r, t)))
}

// reportUnmet prints the unmet differences of a finished rollout's machines, and returns an error if there are any.
func (d *driver) reportUnmet(machines []rollout.Machine) error {
	unmet := slices.DeleteFunc(slices.Clone(machines), func(m rollout.Machine) bool {
		return m.Status.Version != d.rollout.Version || !m.Status.IsOnlyUnmet()
	})
	if len(unmet) == 0 {
		return nil
	}
	if err := d.a.printf("%s", explainTally(d.rollout, nil, unmet)); err != nil {
		return err
	}
	return exitWith(exitFailed, fmt.Errorf("%s: differences remain on %s", d.name(), model.CountNoun(len(unmet), "machine")))
}
