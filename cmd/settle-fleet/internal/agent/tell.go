package agent

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/spool"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// Headers of a report on the bus.
const (
	HeaderInstance = "Settle-Instance"
	HeaderRelease  = "Settle-Release"
	headerID       = "Nats-Msg-Id"
	headerExpected = "Nats-Expected-Last-Subject-Sequence"
)

// tellLimit bounds how long telling waits for one answer.
const tellLimit = 10 * time.Second

// Bus tells over NATS.
type Bus struct{ Conn *bus.Conn }

// Tell sends every run that was not told yet, and then the status.
func (b *Bus) Tell(ctx context.Context, a *Agent, s *status.Status) {
	s.Unsent, s.Notes = 0, nil
	serial := s.Serial
	if err := b.lookForOther(ctx, a, s); err != nil {
		a.Log.Warn("cannot read the last status from the server", "err", err)
	}
	for _, r := range a.Config.Releases {
		left, err := b.tellRuns(ctx, a, s, r.Name)
		s.Unsent += left
		if err != nil {
			a.Log.Warn("cannot send reports; they are kept for the next round", "name", r.Name, "runs", left, "err", err)
		}
	}
	if s.Serial != serial && len(s.Notes) == 0 { // else the reports have shown it
		const note = "the server has a newer status of this instance: " + spool.Cloned
		a.Log.Warn(note)
		for _, r := range a.Config.Releases {
			s.Notes = append(s.Notes, r.Name+": "+note)
		}
	}
	if s.Other != "" {
		a.Log.Error("another machine reports under this name", "machine", s.Machine, "instance", s.Other, "next", "stop it, or run settle-fleet adopt here")
	}
	err := b.tellStatus(ctx, s)
	if a.unsent = err != nil; a.unsent {
		a.Log.Warn("cannot send the status", "err", err)
	}
	if err := a.State.WriteJSON(statusFile, s); err != nil {
		a.Log.Error(err)
	}
}

// Announce sends a status that uses up no serial. It leaves the status of another instance or of a
// clone in place, for Tell to find. Tell also reports a server that does not answer.
func (b *Bus) Announce(ctx context.Context, _ *Agent, s *status.Status) {
	ctx, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	m, err := b.Conn.LastStatus(ctx, s.Machine)
	var last status.Status
	if err != nil || m != nil && json.Unmarshal(m.Data, &last) == nil && (last.Instance != s.Instance || last.Serial >= s.Serial) {
		return
	}
	early := *s
	early.Serial--
	_ = b.tellStatus(ctx, &early) // the run must not depend on it
}

// lookForOther reads this machine's own last status: another instance in it
// means that two machines have one name. A serial that this state has not used yet
// is that of a copy. s then goes on behind it, so that the copy notices too.
func (b *Bus) lookForOther(ctx context.Context, a *Agent, s *status.Status) error {
	ctx, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	m, err := b.Conn.LastStatus(ctx, a.Config.Machine)
	if err != nil || m == nil {
		return err
	}
	var last status.Status
	if json.Unmarshal(m.Data, &last) != nil {
		return nil
	}
	if s.Other = ""; last.Instance != s.Instance && !a.Identity.Replaces(last.Instance) {
		s.Other = last.Instance
	}
	if last.Instance == s.Instance && s.Serial > 0 && last.Serial >= s.Serial {
		s.Serial = last.Serial + 1
	}
	return nil
}

// tellStatus puts the status in the place of the last one. It comes after the reports, so
// that a status never names a run that the operators cannot see yet.
func (b *Bus) tellStatus(ctx context.Context, s *status.Status) error {
	plain := *s
	plain.Asked = s.Asked.WithoutDiffs() // the request has bounded them
	text, err := json.Marshal(plain)
	if len(text) > status.MaxText { // long reasons, many labels: the short form still says where it stands
		text, err = json.Marshal(s.Short())
	} else if s.Asked != nil {
		text, err = json.Marshal(s)
	}
	if err != nil {
		return err
	}
	limit := tellLimit
	if s.Stopped { // the reports may have used up the time of an agent that ends
		ctx, limit = context.WithoutCancel(ctx), stopLimit
	}
	ctx, stop := context.WithTimeout(ctx, limit)
	defer stop()
	_, err = b.Conn.Publish(ctx, b.Conn.StatusSubject(s.Machine), nil, text)
	return err
}

// tellRuns tells the runs of one release name in the journal's order. It returns
// how many are left.
func (b *Bus) tellRuns(ctx context.Context, a *Agent, s *status.Status, name string) (int, error) {
	inForce, err := a.State.InForce(name)
	if err != nil || inForce == nil {
		return 0, err
	}
	m, err := a.manifest(inForce.Dir)
	if err != nil {
		return 0, err
	}
	t := teller{b, a, name, m, inForce.Release.String()}
	left := 0
	// A refused sequence means that the answer before was from a replica that
	// lags, or that another message arrived: look again.
	for range 3 {
		left, err = t.round(ctx, s)
		if !errors.Is(err, bus.ErrSequence) {
			break
		}
	}
	return left, err
}

// errReportsWait puts a release off. It says nothing against the release.
var errReportsWait = errors.New("the release changes the name of the manifest, and waits until all earlier reports are sent")

// leaveJournal tells all waiting runs if the bundle in dir renames the manifest. settle keeps a
// journal for each name, and the old one cannot be read through the new manifest.
func (a *Agent) leaveJournal(ctx context.Context, old *machine.InForce, dir string) error {
	if old == nil || a.Config.NATS == "" {
		return nil
	}
	from, fromErr := a.manifest(old.Dir)
	to, err := a.manifest(dir)
	if fromErr != nil || err != nil || a.Settle.JournalName(ctx, from) == a.Settle.JournalName(ctx, to) {
		return err // a damaged old release must not keep the new one out
	}
	if a.Conn == nil {
		return errors.Join(errReportsWait, bus.ErrOffline)
	}
	if left, err := (&Bus{a.Conn}).tellRuns(ctx, a, &status.Status{}, old.Release.Name); left > 0 {
		return errors.Join(errReportsWait, err)
	}
	return a.State.MarkTold(old.Release.Name)
}

// teller tells the runs of one release name.
type teller struct {
	*Bus
	a        *Agent
	name     string
	manifest runner.Manifest
	release  string
}

// round compares, decides and sends once.
func (t *teller) round(ctx context.Context, s *status.Status) (left int, err error) {
	told, err := t.a.State.Told(t.name)
	if err != nil {
		return 0, err
	}
	journal, err := t.journal(ctx, told.Run)
	whole := errors.Is(err, runner.ErrNoRun)
	if whole {
		journal, err = t.journal(ctx, "")
	}
	if err != nil {
		return 0, err
	}
	last, err := t.last(ctx)
	if err != nil {
		return len(journal), err
	}
	saved := told
	if last == nil && told.Sequence != 0 && !whole && t.hasExpired(ctx, told.Run) {
		told.Sequence = 0
	}
	if last == nil && told.Sequence != 0 || last != nil && last.Run != told.Run {
		if journal, err = t.journal(ctx, ""); err != nil { // the whole, to go back in it
			return 0, err
		}
		whole = true
	}
	if whole {
		marks, err := t.a.State.Marks(t.name)
		if err != nil {
			return len(journal), err
		}
		journal = spool.SkipMarked(journal, last, marks)
	}
	d := spool.Decide(told, last, spool.Machine{Instance: t.a.Identity.Instance, Adopted: t.a.Identity.Adopted}, journal, t.a.Now().Add(-bus.MaxAge))
	if d.Conflict != "" {
		s.Other = d.Conflict
		return len(journal), nil
	}
	if d.Note != "" {
		s.Notes = append(s.Notes, t.name+": "+d.Note)
		t.a.Log.Warn(d.Note, "name", t.name)
	}
	if d.Told != saved {
		if err := t.a.State.SaveTold(t.name, d.Told); err != nil {
			return len(d.Send), err
		}
	}
	return t.send(ctx, d)
}

// hasExpired reports whether the report of a run is older than the server keeps reports.
func (t *teller) hasExpired(ctx context.Context, run string) bool {
	if run == "" {
		return false
	}
	text, _, _ := t.report(ctx, run) // without it, the journal decides
	report, err := runner.ParseReport(text)
	return err == nil && report.Started.Before(t.a.Now().Add(-bus.MaxAge))
}

// send publishes runs one by one. What was acknowledged is saved before the next one: an
// agent that is killed here repeats one report at most, which the server knows by its
// identity.
func (t *teller) send(ctx context.Context, d spool.Decision) (left int, err error) {
	told := d.Told
	for i, run := range d.Send {
		text, going, err := t.report(ctx, run.ID)
		if err != nil || going {
			return len(d.Send) - i, err
		}
		sequence, err := t.publish(ctx, run.ID, told.Sequence, text)
		if err != nil {
			return len(d.Send) - i, err
		}
		told = spool.Told{Run: run.ID, Sequence: sequence}
		if err := t.a.State.SaveTold(t.name, told); err != nil {
			return len(d.Send) - i - 1, err
		}
	}
	return 0, nil
}

// publish sends one report with the sequence that it expects on this subject. Another
// instance, or an acknowledgement that was lost, makes the server refuse it.
func (t *teller) publish(ctx context.Context, run string, expected uint64, text []byte) (uint64, error) {
	ctx, stop := context.WithTimeout(ctx, tellLimit)
	defer stop()
	header := map[string]string{
		headerID:       spool.MessageID(t.a.Config.Machine, t.name, run),
		headerExpected: strconv.FormatUint(expected, 10),
		HeaderInstance: t.a.Identity.Instance,
		HeaderRelease:  t.release,
	}
	if release := labelOf(text); release != "" {
		header[HeaderRelease] = release
	}
	data, err := bus.Encode(text, t.Conn.MaxPayload(), header)
	if err != nil {
		return 0, err
	}
	subject := t.Conn.RunSubject(t.name, t.a.Config.Machine)
	sequence, err := t.Conn.Publish(ctx, subject, header, data)
	if errors.Is(err, bus.ErrDuplicate) {
		// The first message may have been purged. If it is there, the expected sequence refuses this one.
		header[headerID] = rand.Text() + "/" + header[headerID]
		return t.Conn.Publish(ctx, subject, header, data)
	}
	return sequence, err
}

// labelOf returns the release that a report belongs to.
func labelOf(report []byte) string {
	var r struct{ Labels map[string]string }
	_ = json.Unmarshal(report, &r) // an unreadable one has no label
	return r.Labels["release"]
}

// last returns the newest report that the server has of this machine, nil without one.
func (t *teller) last(ctx context.Context) (*spool.Last, error) {
	ctx, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	m, err := t.Conn.LastRun(ctx, t.name, t.a.Config.Machine)
	if err != nil || m == nil {
		return nil, err
	}
	return &spool.Last{Sequence: m.Sequence, Run: spool.RunOf(m.Get(headerID)), Instance: m.Get(HeaderInstance)}, nil
}

// journal returns the runs that are worth telling after the run since, oldest
// first. A converged run only touches the status.
func (t *teller) journal(ctx context.Context, since string) ([]spool.Run, error) {
	history, err := t.a.Settle.History(ctx, t.manifest, since)
	if err != nil {
		return nil, err
	}
	var runs []spool.Run
	for i := range history {
		if !history[i].Converged() {
			runs = append(runs, spool.Run{ID: history[i].Run, Started: history[i].Started})
		}
	}
	return runs, nil
}

// report returns the report of a run, or that the run has not ended yet. The report of the last run is
// a file here. settle has those of earlier ones.
func (t *teller) report(ctx context.Context, run string) (text []byte, going bool, err error) {
	if text, err = os.ReadFile(t.a.reportFile(t.name)); err == nil {
		if last, err := runner.ParseReport(text); err == nil && last.Run == run {
			return text, false, nil
		}
	}
	text, err = t.a.Settle.Show(ctx, t.manifest, run)
	if err != nil {
		return nil, false, err
	}
	report, err := runner.ParseReport(text)
	if err != nil {
		return nil, false, fmt.Errorf("run %s: %w", run, err)
	}
	return text, model.HasCause(report.Causes, model.CauseRunning), nil
}

// OtherInstances returns the instances that told last under the name of an
// agent's machine and that it does not replace yet.
func OtherInstances(ctx context.Context, a *Agent) ([]string, error) {
	var others []string
	add := func(instance string) {
		if instance != "" && instance != a.Identity.Instance && !a.Identity.Replaces(instance) && !slices.Contains(others, instance) {
			others = append(others, instance)
		}
	}
	ctx, stop := context.WithTimeout(ctx, tellLimit)
	defer stop()
	m, err := a.Conn.LastStatus(ctx, a.Config.Machine)
	if err != nil {
		return nil, err
	}
	var last status.Status
	if m != nil && json.Unmarshal(m.Data, &last) == nil {
		add(last.Instance)
	}
	for _, r := range a.Config.Releases {
		m, err := a.Conn.LastRun(ctx, r.Name, a.Config.Machine)
		if err != nil {
			return nil, err
		}
		if m != nil {
			add(m.Get(HeaderInstance))
		}
	}
	return others, nil
}
