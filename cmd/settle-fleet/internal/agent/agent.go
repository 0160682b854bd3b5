// Package agent is the machine's side of a fleet: it looks for releases, takes
// them up, has settle apply them, and tells how that went.
package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/source"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
)

// lookLimit is how long a round waits for news before it goes on without.
const lookLimit = 5 * time.Second

// statusFile keeps the last status in the state directory.
const statusFile = "status.json"

// Log receives the messages of a working agent for a person.
type Log interface {
	Info(message any, keyvals ...any)
	Warn(message any, keyvals ...any)
	Error(message any, keyvals ...any)
}

// Agent is one machine's agent.
type Agent struct {
	Config   *config.Config
	State    *machine.State
	Identity *machine.Identity
	Settle   Settle
	Sources  map[string]source.Source // by the source that a release names
	Labels   map[string]string        // those of the configuration and the machine's facts
	Version  string                   // of settle-fleet
	Log      Log
	Quiet    bool // settle prints only failures
	Teller   Teller
	Conn     *bus.Conn   // nil without NATS
	Refused  atomic.Bool // the NATS server has refused the key of this machine
	Now      func() time.Time
	Listens  bool // it keeps running between rounds

	// Replaced reports whether the program or the configuration of this agent has changed. The
	// error says why an agent would not start with them. It may be nil.
	Replaced func(ctx context.Context) (bool, error)

	desk   *Desk          // nil when it takes no requests
	round  *status.Status // of the round that goes on
	back   bool           // the operators last heard that this agent stopped
	unsent bool           // the last status has not reached the server
	asked  *status.Asked  // what the round that goes on was asked for
	again  bool           // that request lifts the hold after an undo
	settle string         // version of settle in its last report, "" without one
}

// Settle is the program settle, as runner.Settle runs it. It is an interface, because the
// simulator of a large fleet cannot start a process for each of 10,000 machines.
type Settle interface {
	Version(ctx context.Context) (string, error)
	Validate(ctx context.Context, m runner.Manifest) error
	JournalName(ctx context.Context, m runner.Manifest) string
	Walk(ctx context.Context, mode string, m runner.Manifest, reportFile string, flags ...string) (int, *runner.Report, error)
	History(ctx context.Context, m runner.Manifest, since string) ([]runner.Run, error)
	Show(ctx context.Context, m runner.Manifest, run string) ([]byte, error)
}

// Teller carries a status and reports to the operators. An agent without one
// only keeps its status in the state directory.
type Teller interface {
	Tell(ctx context.Context, a *Agent, s *status.Status)
	// Announce sends a status before the end of its round.
	Announce(ctx context.Context, a *Agent, s *status.Status)
}

// Round looks, picks, takes up, applies and tells, once for each release name.
// It returns the exit code that stands for all of it. A cancelled context ends
// the round after settle has ended in its orderly way.
func (a *Agent) Round(ctx context.Context) int {
	if identity, err := a.State.Identity(); err == nil { // else the state is lost, and this one still holds
		a.Identity = identity
	}
	s := a.newStatus()
	a.round = s
	code := 0
	for _, r := range a.Config.Releases {
		if ctx.Err() != nil {
			break
		}
		before := s.Releases[r.Name]
		now, exit := a.roundOf(ctx, r, before)
		s.Releases[r.Name] = now
		if now.State != status.Later && now.State != status.Applying { // else the settle of an ended agent may still write its report
			a.State.RemoveLeftovers(r.Name)
		}
		code = worse(code, exit)
	}
	code = worse(code, a.noteReplacement(ctx, s))
	if a.asked != nil {
		a.asked.Exit = code
		s.Asked, a.asked = a.asked, nil
	}
	a.openDesk(s, code)
	if err := a.finish(ctx, s); err != nil {
		a.Log.Error(err)
		code = worse(code, runner.ExitBlocked)
	}
	return code
}

// finish completes a status, stores it and tells it. Without a report settle is asked for its version
// here and not at the beginning: a run must not wait for what only the status needs.
func (a *Agent) finish(ctx context.Context, s *status.Status) error {
	stopping := ctx.Err() != nil
	if stopping { // the operators have to learn how the run ended
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(context.WithoutCancel(ctx), stopLimit)
		defer stop()
	}
	s.Stopped = stopping && a.Listens
	s.Settle, s.Seen = a.settle, a.Now().UTC().Truncate(time.Second)
	if s.Settle == "" {
		version, err := a.Settle.Version(ctx)
		if err != nil {
			a.Log.Error(err)
		}
		s.Settle = version
	}
	err := a.State.WriteJSON(statusFile, s)
	if err != nil {
		s.Serial = 0 // the next round would repeat the number, as a clone does
	}
	if a.Teller != nil {
		a.Teller.Tell(ctx, a, s)
	}
	return err
}

// LastStatus returns the status of the last round.
func LastStatus(state *machine.State) (*status.Status, error) {
	s := &status.Status{}
	var text json.RawMessage
	if err := state.ReadJSON(statusFile, &text); err != nil {
		return s, err
	}
	return s, told.Unmarshal(text, s)
}

// newStatus begins a status with what the last round left.
func (a *Agent) newStatus() *status.Status {
	last, err := LastStatus(a.State)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		a.Log.Warn("cannot read the last status", "err", err)
	}
	s := &status.Status{
		Schema: status.Schema, Fleet: a.Config.Fleet, Machine: a.Config.Machine, Instance: a.Identity.Instance,
		Labels: a.Labels, Agent: a.Version, BootID: bootID(), Interval: int64(a.Config.Interval / time.Second),
		Mode: a.Config.Mode, Releases: map[string]status.Release{}, Other: last.Other, Unsent: last.Unsent, Asked: last.Asked.WithoutDiffs(),
		Serial: last.Serial + 1, Listens: a.Listens, Settle: last.Settle,
	}
	a.back = last.Stopped
	for _, r := range a.Config.Releases {
		s.Releases[r.Name] = last.Releases[r.Name]
	}
	return s
}

// bootID tells a machine that was restarted from one that was only silent.
func bootID() string {
	text, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "" // not Linux
	}
	return strings.TrimSpace(string(text))
}

// roundOf does a round for one release name.
func (a *Agent) roundOf(ctx context.Context, r config.Release, s status.Release) (status.Release, int) {
	s.News, s.Refused = "", nil
	exit := 0
	if err := a.update(ctx, r, &s); err != nil && ctx.Err() == nil {
		exit = a.explain(r.Name, &s, err)
	}
	inForce, err := a.State.InForce(r.Name)
	if err != nil {
		a.Log.Error(err)
		s.State, s.Why = status.Blocked, err.Error()
		return s, runner.ExitBlocked
	}
	if inForce == nil {
		s = status.Release{State: status.Nothing, Why: "no release was opened to this machine yet", Refused: s.Refused, News: s.News, N: s.N}
		if s.News != "" {
			exit = exitNoNews
		}
		if s.News == "" && s.Refused == nil {
			a.Log.Info(s.Why, "name", r.Name)
		} else {
			s.Why = "no release is installed"
		}
		return s, exit
	}
	exit = worse(exit, a.apply(ctx, inForce, &s))
	return s, exit
}

// exitNoNews is the code of a round that finds no source and has nothing to apply.
const exitNoNews = 66

// explain puts an error of looking or taking up into the status and the log.
func (a *Agent) explain(name string, s *status.Release, err error) int {
	if refused, ok := errors.AsType[*refusal](err); ok {
		s.Refused = &status.Refused{Version: refused.version, N: refused.n, Why: shorten(err.Error())}
		a.Log.Error("refused", "name", name, "err", err)
		return runner.ExitInvalid
	}
	s.News = shorten(err.Error())
	a.Log.Warn("cannot check for a new release", "name", name, "err", err)
	return 0
}

// update looks for news and takes up the version that this machine should have.
func (a *Agent) update(ctx context.Context, r config.Release, s *status.Release) error {
	src := a.Sources[r.From]
	if src == nil {
		return bus.ErrOffline // the connection could not be made
	}
	looking, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	news, err := src.Look(looking, r.Name)
	if err != nil {
		return err
	}
	inForce, err := a.State.InForce(r.Name)
	if err != nil {
		return err
	}
	c, err := a.choose(looking, r, src, news, inForce, s)
	if err != nil || c == nil {
		return err
	}
	a.prepare(ctx, src, c)
	c.Leave = func(dir string) error { return a.leaveJournal(ctx, inForce, dir) }
	err = a.State.TakeUp(ctx, *c)
	if errors.Is(err, machine.ErrUnreachable) || errors.Is(err, errReportsWait) || err != nil && ctx.Err() != nil {
		return err // a signal says nothing against the release
	}
	if err != nil {
		return &refusal{version: c.Release.Version, err: err}
	}
	a.Log.Info("accepted", "release", c.Release.String(), "signer", c.Signer)
	return nil
}

// prepare tells a candidate where its bundle comes from and who checks it.
func (a *Agent) prepare(ctx context.Context, src source.Source, c *machine.Candidate) {
	c.Machine = a.Config.Machine
	c.Fetch = func(ctx context.Context, w io.Writer) error { return src.Fetch(ctx, c.Release, w) }
	c.Check = func(dir string) error { return a.check(ctx, dir, c.Release) }
}

// check asks settle whether it accepts an unpacked bundle.
func (a *Agent) check(ctx context.Context, dir string, r *release.Release) error {
	version, err := a.Settle.Version(ctx)
	if err != nil {
		return err
	}
	if needed := r.NeededSettle(); !release.SatisfiesSettle(version, needed) {
		return fmt.Errorf("%s needs settle %s, and this is settle %s: update settle first", r, needed, version)
	}
	m, err := a.manifest(dir)
	if err != nil {
		return err
	}
	if err := a.Settle.Validate(ctx, m); err != nil {
		return errors.New(strings.ReplaceAll(err.Error(), dir+"/", ""))
	}
	return nil
}

// manifest returns the manifest of an unpacked bundle with the values for this machine.
func (a *Agent) manifest(dir string) (runner.Manifest, error) {
	return ManifestOf(dir, a.Config.Machine, a.Labels)
}

// ManifestOf returns the manifest of an unpacked bundle with its files of values
// for a machine.
func ManifestOf(dir, machine string, labels map[string]string) (runner.Manifest, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return runner.Manifest{}, fmt.Errorf("open bundle: %w", err)
	}
	defer root.Close()
	name, err := bundle.FindManifest(root)
	if err != nil {
		return runner.Manifest{}, fmt.Errorf("open bundle: %w", err)
	}
	m := runner.Manifest{Path: filepath.Join(bundle.Entrance(dir), name), Machine: machine}
	for label, value := range labels {
		if !strings.HasPrefix(label, "host.") { // a manifest reads the facts by itself
			m.Groups = append(m.Groups, label+"="+value)
		}
	}
	slices.Sort(m.Groups)
	for _, file := range bundle.ValueFiles(root, machine, labels) {
		m.Values = append(m.Values, filepath.Join(dir, file))
	}
	return m, nil
}

// worse returns the exit code that says more: a signal, then any refusal, then
// a failure, then "try again later".
func worse(a, b int) int {
	rank := func(code int) int {
		switch {
		case code > 128:
			return 5
		case code == 70:
			return 4
		case code == runner.ExitLater:
			return 1
		case code == 1:
			return 2
		case code > 1:
			return 3
		}
		return 0
	}
	if rank(b) > rank(a) || rank(a) == rank(b) && b < a && b != 0 {
		return b
	}
	return a
}

// Splay returns when a machine's rounds begin within each interval. It is fixed
// for a machine, and spread over a fleet.
func Splay(machine string, interval time.Duration) time.Duration {
	if interval <= 0 {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(machine)) // never fails
	// FNV's high bits hardly change with the last letter; multiplying mixes them.
	return time.Duration((h.Sum64() * 0x9e3779b97f4a7c15 >> 11) % uint64(interval))
}

// NextRound returns the first beginning of a round after now.
func NextRound(now time.Time, machine string, interval time.Duration) time.Time {
	next := now.Truncate(interval).Add(Splay(machine, interval))
	for !next.After(now) {
		next = next.Add(interval)
	}
	return next
}

// shorten keeps a text small enough for a status.
func shorten(text string) string {
	const most = 300
	text = strings.ReplaceAll(text, "\n", "; ")
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "…"
	}
	return text
}
